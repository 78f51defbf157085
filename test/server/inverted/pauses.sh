# pauses.sh: starts a server whose sessions can be stopped at the points of src/pg/injection.h. It sources lib.sh.
# shellcheck shell=bash
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
# shellcheck source=test/server/inverted/lib.sh
. "$(dirname "$0")/inverted/lib.sh"

settings=(fsync=off wal_keep_size=1GB)
server_start primary "${settings[@]}"
prepare

await_lock() { eventually "count(*) = 1 FROM pg_locks WHERE $1" || bail_out "no lock where $1"; }
hold() {
	PGAPPNAME=holder sql -c "SELECT pg_advisory_lock(1)" "SELECT pg_sleep(600)" >/dev/null 2>&1 &
	holder=$!
	await_lock "locktype = 'advisory'"
}
release() {
	must "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'holder'"
	wait "$holder"
}
# stop_at POINT STATEMENT: returns when the statement waits at the point.
stop_at() {
	hold
	sql -c "SET vecext_test.pause_at = '$1'" "$2" >"$tap_work/stopped" 2>&1 &
	stopped=$!
	await_lock "locktype = 'advisory' AND NOT granted"
}
resume() {
	release
	ends_well "$stopped" "$tap_work/stopped" "$1"
}
# The commit flushes the WAL of the stopped session too.
crash() {
	must "UPDATE pool SET seed = seed WHERE seed = 0"
	server_crash primary
	wait
	server_start primary "${settings[@]}" "$@"
}
merge_all="SELECT inverted_merge('items_v', true)"
segment_and_pending() {
	new_table 1500
	must "CALL add_rows(800)"
}
# Pending rows take every page that the index had.
reuse_pages() {
	must "$merge_all; CALL add_rows(1); SELECT inverted_merge('items_v'); CALL add_rows(${refill_rows:-4000})"
	[ "$(stats free_pages)" = 0 ] || bail_out "pages were not reused"
}
