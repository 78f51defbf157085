# shellcheck shell=bash
# pauses.sh: stops a session at a point of src/pg/injection.h. Sourced after tap.sh.

# hold: a session that has the advisory lock for which others stop.
hold() {
	PGAPPNAME=holder psql -Xq -c "SELECT pg_advisory_lock(1)" -c "SELECT pg_sleep(600)" >/dev/null 2>&1 &
	holder=$!
	wait_for_query "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND granted"
}
# wait_for_query QUERY: until it says 1; false after minutes, or when job $2 ended.
wait_for_query() {
	local said
	wait_until 300 says_one_or_ended "$@" && [ "$said" = 1 ]
}
says_one_or_ended() {
	said=$(sql "$1")
	[ "$said" = 1 ] || ! kill -0 "${2:-$$}" 2>/dev/null
}

# stop_at POINT NAME STATEMENT: runs it in the background and returns when it stands
# at the point.
stop_at() {
	stopped_name="$2 stopped at $1"
	hold
	psql -XAtq -v ON_ERROR_STOP=1 -c "SET vecext_test.pause_at = '$1'; SET client_min_messages = warning; ${4:-}" -c "$3" >"${tap_work:?}/stopped" 2>&1 &
	stopped=$!
	wait_for_query "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted" "$stopped" ||
		tap_case fail "$stopped_name: it comes there" || diag "$(head -3 "$tap_work/stopped")"
}
# resume: lets it go on; a case that passes when it ends without an error.
resume() {
	sql "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'holder'" >/dev/null
	wait "$holder" 2>/dev/null
	ended_well "$stopped" "$stopped_name: it goes on to its end"
}
ended_well() { if wait "$1"; then tap_case pass "$2"; else tap_case fail "$2"; diag "$(head -3 "$tap_work/stopped")"; fi; }
