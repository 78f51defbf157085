#!/usr/bin/env bash
# hnsw_bulk_merge.test.sh: a large backlog is merged by a plan. The graph is as good as an ordinary merge makes
# it, no row is missed on the way, and neither inserts nor DDL wait for the whole merge. Beside searches, inserts
# keep the backlog small.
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

layout halves
hnsw_table 0 "copy = keep, pending_limit = 100000"
insert 1 600
sql -c "SET vecext_test.fewest_planned_rows = 8192" "VACUUM items"
is "$(copy_state)" ready "a long merge builds the copy that it lacks"
hnsw_clean "after that merge"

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

# A worker that stands gets no CPU. A second holder queues behind it, so its successor stands at the same point.
standing="FROM pg_locks JOIN pg_stat_activity USING (pid)
	WHERE locktype = 'advisory' AND NOT granted AND backend_type = 'vecext merge worker'"
niceness() { ps -o ni= -p "$1"; }
for preloaded in "" vecext; do
	server_stop bulk
	server_start bulk "${settings[@]}" "shared_preload_libraries=$preloaded"
	backlog_for_worker
	starved=$(sql "SELECT pid $standing")
	sql "SET vecext.merge_min_free_space = '1000TB'; $by_hand" >/dev/null & # it waits, and then merges nothing
	PGAPPNAME=holder psql -Xq -c "SELECT pg_advisory_lock(1), pg_sleep(600)" >/dev/null 2>&1 &
	wait_for_query "SELECT count(*) / 3 FROM pg_locks WHERE NOT granted AND now() - waitstart > '1s'"
	sql "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND granted" >/dev/null
	wait_for_query "SELECT count(*) $standing AND pid <> $starved" || bail_out "no successor plans"
	is "$(niceness "$(sql "SELECT pid $standing")")" "$(niceness $$)" \
		"${preloaded:+preloaded: }a starved worker that is waited for gets a successor with normal priority"
	release
	wait
	eventually t 'stats "pending_rows < 32"' "which merges the rows"
done
reload vecext_test.pause_at none

# ---- the merge of a load waits for more rows ----

server_stop bulk
server_start bulk "${settings[@]}" shared_preload_libraries=vecext autovacuum=on autovacuum_naptime=1
layout rounded
long_pause="-c vecext_test.pause_of_load=60000"
hnsw_table 0 "ef_construction = 32"
PGOPTIONS=$long_pause insert 1 4200
becomes t "the first rows of a load are merged, which fixes the centre" stats "pending_rows < 4096"
sql "$by_hand" >/dev/null
PGOPTIONS=$long_pause insert 4201 9400
sleep 1 # nothing shows that no worker comes
is "$(stats pending_rows)" 5200 "later ones stay pending beyond the limit"
sql "ALTER TABLE items SET (autovacuum_enabled = on)"
wait_for_query "SELECT least(pg_stat_get_autovacuum_count('items'::regclass), 1)" || bail_out "no autovacuum comes"
sql "ALTER TABLE items SET (autovacuum_enabled = off)"
is "$(stats pending_rows)" 5200 "autovacuum leaves them pending too"
sql "SET enable_sort = off; SELECT id FROM items ORDER BY v <-> new_value(1) LIMIT 10" >/dev/null
becomes t "until a search meets them" stats "pending_rows < 4096"
sql "$by_hand" >/dev/null
insert 9401 13600
becomes t "or the load pauses" stats "pending_rows < 4096"
sql "$by_hand" >/dev/null
PGOPTIONS="$long_pause -c maintenance_work_mem=4MB" insert 13601 17800
becomes t "or a plan could hold no more" stats "pending_rows < 4096"
hnsw_clean "after a load"

# ---- searches beside a backlog, and the pace of inserts ----

layout half
hnsw_table 1000 "pending_limit = 100000, ef_construction = 32"
prewarm
insert 1001 5100
for k in 10 300; do
	at_least "$(sql "SELECT avg(compare_searches(q, $k)) / $k FROM generate_series(9001, 9010) q")" 0.98 \
		"the nearest $k are found among pending rows"
done
filtered="SELECT id FROM items WHERE id % 7 = 0 ORDER BY v <=> new_value(9001) LIMIT 10"
is "$(sql "SET enable_sort = off; $filtered")" \
	"$(sql "SET enable_indexscan = off; SET vecext.enable_filtered_scan = off; $filtered")" "and under a filter"
at_most "$(sql "SET enable_sort = off; SET vecext.filter_strategy = lazy; EXPLAIN ANALYZE $filtered" |
	sed -n 's/^ *Distances Computed: //p')" 1000 "most of them are not measured"

# pace [SETTINGS]: whether an insert sleeps. It fails at that point, because another session stands.
eager="SET vecext_test.undelayed_rows = 100; SET vecext_test.searched_seconds = 3600"
some_rows="INSERT INTO items SELECT -nextval('item_ids'), note, seed, v FROM items LIMIT 20"
pace() {
	sql "$eager; SET vecext_test.pause_at = delay; SET lock_timeout = 50; ${1:-}; $some_rows; SELECT 'free'" 2>&1 |
		sed 's/.*lock timeout/delayed/'
}
cancel() {
	sql "SELECT pg_terminate_backend(pid, 60000) FROM pg_locks WHERE locktype = 'advisory' ORDER BY granted" >/dev/null
	wait
}
stop_at placed merge "$by_hand"
is "$(pace)" free "inserts are not delayed if pending_limit is set"
cancel
sql "ALTER INDEX items_v RESET (pending_limit); DELETE FROM items WHERE id = 1"
stop_at "rows removed" VACUUM "VACUUM (INDEX_CLEANUP on) items"
is "$(pace)" free "nor beside a VACUUM that merges nothing"
cancel
stop_at placed merge "$by_hand"
is "$(pace "RESET vecext_test.undelayed_rows")" free "nor by a small backlog"
eventually free 'pace "RESET vecext_test.searched_seconds"' "nor once the searches have ended"
sleep 2 # the count of those searches runs out
sql "SET enable_sort = off; $filtered" >/dev/null
is "$(pace "RESET vecext_test.searched_seconds")" free "nor by a rare search"
is "$(pace)" delayed "otherwise they are"
ok "but they end although the merge stands" sql "$eager; $some_rows"
cancel
server_stop bulk
server_start bulk "${settings[@]}" max_worker_processes=1 max_logical_replication_workers=0
prewarm
is "$(graph_way)" copy "the copy's keeper leaves no slot for a merge worker"
nodes=$(stats nodes)
# On a busy machine, one statement's delay may suffice only for rows that the cancelled merges have placed.
inserts_add_nodes() { sql "$eager; $some_rows" && stats "nodes > $nodes"; }
eventually t inserts_add_nodes "so inserts spend their delay on merging"
hnsw_sound "after delayed inserts"
done_testing
