# other_postgresql.sh: the extension in another version of PostgreSQL, as a Debian
# release has it. In a chroot with that system it is built, installed, and tested by the
# SQL regression tests, pgTAP where there are files for it, and the suites of
# test/server that say most about planner, storage and recovery, which changed since 15.
# Part of `make check-long` only: it downloads a Debian and needs root. Sourced by
# test/server/postgresql_VERSION.test.sh, which calls
#
#     test_in_postgresql VERSION SUITE    SUITE: the release that has it
#     run_in_tree SCRIPT                  another of our suites there, after that
. "$harness/debian.sh"

suites="alias filtered_scan filtered_scan_recheck hnsw_build hnsw_concurrently hnsw_crash hnsw_reads hnsw_standby hnsw_update inverted_churn inverted_recovery multivec_recovery payload_facet vecquery"

in_tree() { within VECEXT_TEST_SCALE=1 sh -c "cd /vecext && $1"; }
run_in_tree() { in_tree "STAGE_BIN=$stage $1"; }

test_in_postgresql() { # VERSION SUITE
	local version=$1 release=$2 suite
	debian_start "$release" make g++ cmake libxsimd-dev libicu-dev libstemmer-dev libmurmurhash-dev python3 procps \
		"postgresql-$version" "postgresql-server-dev-$version" "postgresql-$version-pgtap"
	like "$(within pg_config --version)" "^PostgreSQL $version\\." "the system has PostgreSQL $version"

	debian_sources /vecext
	if ! in_tree 'make all install' >"$tap_work/make.log" 2>&1; then
		grep -m 20 -A 3 'error:' "$tap_work/make.log"
		bail_out "it does not build"
	fi
	is "$(grep -c 'warning:' "$tap_work/make.log")" 0 "it builds without a warning"

	stage=$(in_tree 'test/harness/stage.sh build/pg')
	adopt regress run_in_tree test/harness/suite/regress.sh
	adopt pgtap run_in_tree test/harness/suite/pgtap.sh
	for suite in $suites; do
		adopt "$suite" run_in_tree "test/server/$suite.test.sh"
	done
}
