#!/usr/bin/env bash
# hnsw_bulk_merge.test.sh: a large backlog is merged by a plan. The graph is as good as an ordinary merge makes
# it, no row is missed on the way, and neither inserts nor DDL wait for the whole merge.
# shellcheck disable=SC2119 # the arguments of copy.sh are optional
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
# shellcheck source=test/server/hnsw/copy.sh
. "$hnsw_dir/copy.sh"
# shellcheck source=test/server/hnsw/pauses.sh
. "$hnsw_dir/pauses.sh"

settings=(fsync=off jit=off vecext_test.fewest_planned_rows=500)
server_start bulk "${settings[@]}"
hnsw_prepare

by_hand="SELECT hnsw_merge('items_v')"
# planned [SETTINGS]: merges, and prints how many rows a plan placed.
planned() {
	sql "SET client_min_messages = debug1; ${1:-}; $by_hand" 2>&1 |
		awk '/rows by a plan/ { rows += $3 } /ERROR/ { print } END { print rows + 0 }'
}
stats() { sql "SELECT $1 FROM hnsw_stats('items_v')"; }
recall() { sql "SELECT hnsw_recall('items_v', 200, 10, 20)"; }
refill() { sql "TRUNCATE items; INSERT INTO items SELECT * FROM saved ORDER BY id"; }

# ---- the graph; rows come cluster by cluster, and every tenth repeats the one before it ----

for name in coded product rounded scalar half halves; do
	layout $name
	hnsw_table 0 "pending_limit = 100000"
	sql "CREATE TABLE saved AS SELECT id, 0 AS note, seed, new_value(seed) FROM generate_series(0, 2999) id,
		LATERAL (SELECT id - (id % 10 = 9)::int AS n) numbers, LATERAL (SELECT n % 150 * 20 + n / 150 AS seed) seeds"
	refill
	is "$(planned "SET vecext_test.fewest_planned_rows = 8192")" 0 "$name: a small backlog gets no plan"
	ordinary=$(recall) nodes=$(stats nodes)
	refill
	at_least "$(planned)" 2150 "$name: a large one does"
	is "$(stats "rows, pending_rows")" "3000|0" "$name: every row is in the graph"
	at_most "$(stats nodes)" $((nodes + 15)) "$name: equal values share nodes"
	at_least "$(recall)" "$(sql "SELECT $ordinary - 0.03")" "$name: recall is as after an ordinary merge"
	hnsw_clean "$name"
	sql "DROP TABLE saved"
done

sql "UPDATE items SET id = -id - 1"
is "$(planned):$(stats pending_rows)" 0:0 "rows that only join their nodes get no plan"
layout lone
hnsw_table 0 "pending_limit = 100000"
insert 1 1000
is "$(planned "SET maintenance_work_mem = '1MB'"):$(stats pending_rows)" 0:0 "nor do those that memory cannot hold"
insert 1001 1600
at_least "$(planned)" 500 "value pages become the planned nodes"
hnsw_clean lone

# ---- a merge stands, and goes on or is cut off by a crash ----

layout rounded
for point in plan placed:200 "back edges:5" "page dropped"; do
	hnsw_table 200 "pending_limit = 100000"
	prewarm
	insert 201 800
	stop_at "$point" merge "$by_hand"
	is "$(missed_rows)" 0 "a merge stands at $point: each row is found"
	resume
	is "$(missed_rows):$(stats pending_rows)" 0:0 "and after its end"
	hnsw_clean "$point"

	insert 801 1400
	stop_at "$point" merge "$by_hand"
	sql "DELETE FROM items WHERE id % 7 = 0" # its commit flushes the merge's WAL
	server_crash bulk
	wait
	server_start bulk "${settings[@]}"
	is "$(missed_rows)" 0 "after a crash at $point: each row is found"
	hnsw_sound "after that crash"
	sql "VACUUM items"
	is "$(missed_rows):$(stats "rows, pending_rows")" "0:1200|0" "and after VACUUM has finished the merge"
	hnsw_clean "after that VACUUM"
done

# ---- the background worker ----

layout rounded
backlog_for_worker() {
	hnsw_table 0 "pending_limit = 100000"
	insert 1 1000
	hold
	reload vecext_test.pause_at plan
	sql "ALTER INDEX items_v SET (pending_limit = 32)"
	insert 1001 1008
	wait_for_query "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted" || bail_out "no worker plans"
}
release() { sql "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'holder'" >/dev/null; }

backlog_for_worker
PGOPTIONS="-c statement_timeout=60s" insert 1009 1400
is "$(sql "SELECT count(*) FROM items")" 1400 "inserts go on beyond their cap while the worker plans"
release
eventually t 'stats "pending_rows < 32"' "the worker merges them all"
hnsw_clean "after the worker"

backlog_for_worker
sql "ALTER INDEX items_v SET TABLESPACE pg_default; SELECT pending_rows FROM hnsw_stats('items_v')" >"$tap_work/pending" &
wait_for_query "SELECT count(*) FROM pg_locks WHERE locktype = 'relation' AND NOT granted AND now() - waitstart > '300ms'"
release
wait
at_least "$(cat "$tap_work/pending")" 800 "the worker gives way to DDL"
merge
is "$(missed_rows)" 0 "and the rest is merged later"
done_testing
