# shellcheck shell=bash
# old_version.sh: builds an earlier commit for a long suite. Source it after tap.sh.

# build_old_version COMMIT: sets old_vecextd and old_stage_bin, or ends the suite. The build stays in
# build/released, and uses CMAKE_FLAGS and JOBS if they are set.
# shellcheck disable=SC2034 # the suite reads both variables
build_old_version() {
	local tree=${repo:?}/build/released/$1 log=${tap_work:?}/build.log
	git -C "$repo" cat-file -e "$1^{commit}" 2>/dev/null || skip_all "the git history lacks $1"
	mkdir -p "$tree"
	if ! { git -C "$repo" archive "$1" | tar -x -C "$tree" && make -s -C "$tree" all cluster; } >"$log" 2>&1; then
		tail -n 40 "$log"
		bail_out "$1 does not build"
	fi
	old_vecextd=$tree/build/cluster/vecextd
	old_stage_bin=$("$tree/test/harness/stage.sh" "$tree/build/pg") || bail_out "$1 cannot be staged"
}
