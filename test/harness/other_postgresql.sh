# other_postgresql.sh: the extension in other installations of PostgreSQL. Source it after tap.sh.
#
#     conda_postgresql VERSION     sets prefix to conda-forge's build of that major version
#     asserting_postgresql         sets prefix to Debian's version, built with assertions
#     test_in_postgresql SUITE...  runs suites against prefix, and makes their cases ours
#     test_sidecar_in_postgresql   afterwards, runs vecextd, alone and as a cluster, with that build
. "$harness/place.sh"

# Those that depend most on the planner, storage and recovery, which change between versions.
# SERVER_SUITES names others.
server_suites=(regress pgtap alias compare_postgres extension_upgrade filtered_scan filtered_scan_recheck name_clashes
	condition_property
	hnsw_build hnsw_concurrently hnsw_copy_pauses hnsw_crash hnsw_helpers hnsw_reads hnsw_standby hnsw_update
	inverted_churn inverted_pauses inverted_recovery multivec_recovery owner_rights payload_facet text_recovery text_search
	vecquery)
[ -z "${SERVER_SUITES:-}" ] || read -ra server_suites <<<"$SERVER_SUITES"
sidecar_suites=(compare_qdrant server_manual sidecar_backup sidecar_crash cluster_replicas cluster_sql cluster_sql_faults
	cluster_sql_commits attached_tables)

# cached_postgresql NAME KEY COMMAND...: like cached, where the server's user can read. Sets prefix.
cached_postgresql() {
	local readable
	readable=$(place "$test_cache/postgresql") || bail_out "no place for PostgreSQL"
	test_cache=$readable cached "$@" || skip_all "$missing"
	prefix=$cached_dir/usr
	add_pgtap || bail_out "pgTAP is not installed: make deps"
}

conda_postgresql() { # VERSION [PACKAGE...]
	has_tools micromamba || skip_all "$missing"
	CONDA_PKGS_DIRS=$test_cache/conda cached_postgresql "conda-$1" "$*" \
		micromamba create -y -p ./usr --override-channels -c conda-forge "postgresql=$1" "${@:2}"
}

asserting_postgresql() {
	local options=(--enable-cassert --with-lz4 --without-readline CFLAGS=-Og)
	has_tools apt-get bzip2 || skip_all "$missing"
	cached_postgresql assert "$(pg_config --version) ${options[*]}" build_postgresql "${options[@]}"
}

build_postgresql() { # OPTION...
	local target=$PWD/usr
	unset MAKEFLAGS MAKELEVEL # PostgreSQL generates its headers only in the outermost make
	"$harness/debian_unpack.sh" deb-src "$(. /etc/os-release && echo "$VERSION_CODENAME")" "postgresql-$(pg_config --bindir | tr -dc 0-9)" source &&
		(cd source && ./configure --prefix="$target" "$@" && make -s -j "${JOBS:-$(nproc)}" install-world-bin) &&
		rm -r source
}

# pgTAP is plain SQL, so the system's copy serves every version.
add_pgtap() {
	local folder
	folder=$("$prefix/bin/pg_config" --sharedir)/extension
	flock "$prefix" cp -u "$(pg_config --sharedir)"/extension/pgtap* "$folder/"
}

test_in_postgresql() {
	local copy=$repo/build/with/$tap_script suite
	note "$("$prefix/bin/pg_config" --version)"
	rm -f "$copy"/build/check/*.log
	# The slow variants and long soaks run against the system's PostgreSQL only.
	ok "the extension builds, and its suites pass" env -u VECEXT_TEST_LONG VECEXT_TEST_SCALE=1 \
		COPY="$tap_script" OPTIMIZE="${OPTIMIZE:--O1}" "$harness/run_with" "$prefix" "$@"
	for suite; do
		adopt "$suite" cat "$copy/build/check/$suite.log"
	done
}

# Another version may run the same suite meanwhile, so each has folders of its own.
test_sidecar_in_postgresql() {
	local copy=$repo/build/with/$tap_script programs suite
	programs=$(PG_CONFIG=$prefix/bin/pg_config "$copy/test/harness/stage.sh" "$copy/build/pg")
	for suite in "${sidecar_suites[@]}"; do
		adopt "$suite" env -C "$repo" -u VECEXT_TEST_LONG STAGE_BIN="$programs" TAP_WORK_SUFFIX="-${tap_script##*_}" \
			bash -c "$(python3 "$harness/suites.py" "$suite")"
	done
}
