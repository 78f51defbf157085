# shellcheck shell=bash
# old_version.sh: builds an earlier commit for a long suite. Source it after tap.sh.
. "${harness:?}/place.sh"

# build_old_version COMMIT: sets old_vecextd and old_stage_bin, or ends the suite.
# shellcheck disable=SC2034 # the suite reads both variables
build_old_version() {
	local folder
	cached_old_version "$1" || skip_all "${missing:?}"
	folder=$(place "${tap_work:?}/old")
	old_vecextd=$folder/vecextd
	install "${cached_dir:?}/vecextd" "$old_vecextd" || bail_out "$1 cannot be copied"
	old_stage_bin=$("$cached_dir/test/harness/stage.sh" "$folder/pg") || bail_out "$1 cannot be staged"
}

# offer_older_peer COMMIT: in the long run, exports that vecextd as VECEXTD_BEFORE, unless it is set.
offer_older_peer() {
	[ -z "${VECEXTD_BEFORE:-}" ] && in_long_run "a peer of an older version" || return 0
	build_old_version "$1"
	export VECEXTD_BEFORE=$old_vecextd
}

cached_old_version() {
	git -C "${repo:?}" cat-file -e "$1^{commit}" 2>/dev/null || lacks "the git history lacks $1" || return 1
	cached "vecext-$1" "$(pg_config --version; c++ --version; uname -m)" compile_commit "$1"
}

# Only the core is optimized. Not every commit has an option for that.
compile_commit() {
	unset MAKEFLAGS CMAKE_FLAGS OPTIMIZE
	git -C "$repo" archive "$1" | tar -x &&
		sed -i 's/-O[12]\b/-O0/' cluster/CMakeLists.txt extension.mk &&
		make -s -j "${JOBS:-$(nproc)}" all &&
		make -s cluster &&
		strip -o vecextd build/cluster/vecextd &&
		rm -r build src cluster
}
