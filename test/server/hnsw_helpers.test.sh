#!/usr/bin/env bash
# hnsw_helpers.test.sh: the helpers that search ahead of a large merge. The graph is as good as
# without them, they keep to the settings, and neither side suffers when the other ends.
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
. "$repo/test/server/hnsw/copy.sh"

[ "$(getconf _NPROCESSORS_ONLN)" -gt 1 ] || skip_all "a merge has no helpers on one processor"
# The graphs are so small that these backlogs would be merged in bulk, which needs no helpers.
settings=(fsync=off jit=off restart_after_crash=off vecext_test.fewest_planned_rows=100000)
server_start helpers "${settings[@]}"
hnsw_prepare

helpers="FROM pg_stat_activity WHERE backend_type = 'vecext merge helper'"
helpers_work() { eventually t "sql \"SELECT count(*) > 0 $helpers AND state = 'active'\"" "$1"; }
helpers_end() { eventually 0 "sql \"SELECT count(*) $helpers\"" "$1"; }

# shortlisted STATEMENTS: how many rows they merged by shortlists, or "none" if they called no helpers.
shortlisted() {
	sql "SET client_min_messages = debug1; $1" 2>&1 |
		awk '/by shortlists/ { turns++; rows += $5 } /ERROR/ { print } END { print turns ? rows : "none" }'
}
by_hand="SELECT hnsw_merge('items_v')"
recall() {
	sql "SET hnsw.ef_search = 20; SELECT count(compare_searches(100000 + i, 10)) FROM generate_series(1, 60) i" >/dev/null
	sql "SELECT recall_so_far()"
}

# ---- the graph ----

# Rows come cluster by cluster, so their nearest neighbours are often in the same window. Every tenth
# repeats the value of the row before it, and a few of the last repeat those of the first.
fill() {
	hnsw_table 0 "pending_limit = 100000"
	sql "INSERT INTO items (id, seed, v) SELECT id, seed, new_value(seed) FROM (
			SELECT id, CASE WHEN id >= 5500 THEN id - 5500 ELSE id END - (id % 10 = 9)::int AS n
			FROM generate_series(0, 5599) id) numbers, LATERAL (SELECT n % 275 * 20 + n / 275 AS seed) seeds
		ORDER BY id"
}

names="coded compact rounded"
! in_long_run "further layouts" || names+=" plain product lone apart scalar half bits sparse"
for name in $names; do
	layout "$name"
	fill
	is "$(shortlisted "SET max_parallel_maintenance_workers = 0; $by_hand")" none "$name: a merge without helpers"
	recall_alone=$(recall)
	nodes_alone=$(sql "SELECT nodes FROM hnsw_stats('items_v')")
	fill
	at_least "$(shortlisted "$by_hand")" 1 "$name: a merge uses the shortlists of helpers"
	is "$(sql "SELECT rows, pending_rows FROM hnsw_stats('items_v')")" "5600|0" "$name: every row is in the graph"
	at_most "$(sql "SELECT nodes FROM hnsw_stats('items_v')")" $((nodes_alone + 25)) "$name: equal values share nodes"
	at_least "$(recall)" "$(sql "SELECT $recall_alone - 0.04")" "$name: recall is as without helpers"
	hnsw_clean "$name"
done
helpers_end "helpers end with their merge"

# ---- who gets helpers ----

layout plain
backlog() { # ROWS [OPTIONS]
	hnsw_table 0 "pending_limit = 100000, ${2:-ef_construction = 32}"
	insert 1 "$1"
}
backlog 4096
is "$(shortlisted "$by_hand")" none "a merge of the default pending_limit has no helpers"
for setting in "maintenance_work_mem = '8MB'" "max_parallel_workers = 0"; do
	backlog 5000
	is "$(shortlisted "SET $setting; $by_hand")" none "no helpers with $setting"
done
is "$(shortlisted "TRUNCATE items; INSERT INTO items (id, seed, v) SELECT i, i, new_value(i) FROM generate_series(1, 5000) i;
	$by_hand")" none "no helpers in the transaction that emptied the index"
backlog 6000
sql "DELETE FROM items WHERE id % 3 = 0"
like "$(PGOPTIONS="-c client_min_messages=debug1" sql "VACUUM (INDEX_CLEANUP on) items" 2>&1)" "by shortlists" \
	"VACUUM calls helpers"
is "$(sql "SELECT rows, pending_rows FROM hnsw_stats('items_v')")" "4000|0" "it merges the rows between dead entries"
hnsw_clean "after VACUUM"

# ---- one side ends ----

# Merging these takes far longer than the cases below.
layout rounded
backlog 7000 "m = 100, ef_construction = 1000"
# Enough for helpers, whatever was merged so far. One of 250 rows asks for a worker where that is due.
top_up() {
	local last pending
	last=$(sql "SELECT max(id) FROM items")
	pending=$(sql "SELECT hnsw_pending_rows('items_v')")
	insert $((last + 1)) $((last + 250 + (pending < 7000 ? 7000 - pending : 0)))
}
merger="FROM pg_stat_activity WHERE application_name = 'merger'"
PGAPPNAME=merger psql -Xq -c "$by_hand" -c "SELECT pg_sleep(600)" >/dev/null 2>&1 &
session=$!
helpers_work "a long merge has helpers"
# A helper has a snapshot while it connects and opens the index.
eventually "t|0" "sql \"SELECT bool_or(state = 'active'), count(backend_xmin) $helpers\"" "they hold back no VACUUM"
sql "SELECT pg_cancel_backend(pid) $merger" >/dev/null
helpers_end "helpers end when the merge is cancelled"
is "$(sql "SELECT count(*) $merger")" 1 "while its session goes on"
sql "SELECT pg_terminate_backend(pid) $merger" >/dev/null
wait "$session"

top_up
PGAPPNAME=merger psql -Xq -c "$by_hand" >/dev/null 2>&1 &
session=$!
helpers_work "the next merge has helpers again"
eventually 0 "sql \"SELECT count(pg_terminate_backend(pid)) $helpers\"" "they are terminated"
pending=$(sql "SELECT hnsw_pending_rows('items_v')")
eventually t "sql \"SELECT hnsw_pending_rows('items_v') < $pending\"" "the merge goes on without them"
sql "SELECT pg_terminate_backend(pid) $merger" >/dev/null
wait "$session"

sql "ALTER INDEX items_v SET (pending_limit = 1000)"
top_up
helpers_work "the merge worker has helpers"
kill_server helpers
server_start helpers "${settings[@]}"
hnsw_sound "after a crash beside helpers"
is "$(sql "SELECT id FROM items ORDER BY v $operator new_value(77) LIMIT 1")" 77 "a merged row is found"
top_up
helpers_work "they work again"
ok "the index is dropped beside them" sql "DROP INDEX items_v"
helpers_end "and they end"

# ---- worker slots ----

server_stop helpers
server_start helpers "${settings[@]}" max_worker_processes=2
layout plain
backlog 5000
is "$(shortlisted "$by_hand")" none "helpers do not take the last two worker slots"
is "$(grep -cE 'PANIC|TRAP|ERROR: .*(hnsw|shared memory)|signal [0-9]+' "$(server_log helpers)")" 0 "no process failed"
done_testing
