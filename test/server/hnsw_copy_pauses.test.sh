#!/usr/bin/env bash
# hnsw_copy_pauses.test.sh: sessions are stopped inside a build, a refresh or a search of the packed copy, while
# others write, search or drop the copy. No committed row is missed, and none is returned twice.
# shellcheck disable=SC2119 # the arguments of copy.sh are optional
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
# shellcheck source=test/server/hnsw/copy.sh
. "$hnsw_dir/copy.sh"
# shellcheck source=test/server/hnsw/pauses.sh
. "$hnsw_dir/pauses.sh"

server_start pauses fsync=off jit=off
hnsw_prepare

cancel() {
	sql "SELECT pg_cancel_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted" >/dev/null
	wait "${stopped:?}"
	sql "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'holder'" >/dev/null
}

# ---- a merge stands, or is cancelled; rows with an odd id join the node of the even row before them ----

layout rounded
for point in placed:3 "copy step" "copy step:25" "copy step:200" "page done" "page marked"; do
	for ending in resume cancel; do
		hnsw_table 100 "pending_limit = 100000"
		prewarm
		sql "INSERT INTO items SELECT id, 0, id / 2 * 2, new_value(id / 2 * 2) FROM generate_series(102, 201) AS id"
		stop_at "$point" merge "SELECT hnsw_merge('items_v')"
		is "$(missed_rows):$(graph_way)" 0:copy "a merge stands at $point: each row is found"
		$ending
		is "$(missed_rows)" 0 "and after its $ending"
		hnsw_sound "$point, $ending"
		merge
		is "$(missed_rows)" 0 "and after the next merge"
	done
done
copy_is_true "after merges"

# ---- VACUUM stands, or is cancelled, and new rows take the freed slots ----

for point in "rows removed" repaired "page freed:5" "copy step:3"; do
	hnsw_table 300 "pending_limit = 100000"
	prewarm
	sql "DELETE FROM items WHERE id > 150"
	stop_at "$point" VACUUM "VACUUM items"
	is "$(missed_rows):$(graph_way)" 0:copy "VACUUM stands at $point: each row is found"
	cancel
	insert 1001 1150
	merge
	is "$(missed_rows)" 0 "and after its cancel and a merge"
	sql "VACUUM items"
	copy_is_true "VACUUM cancelled at $point"
done

# ---- a build is cancelled, the index changes, and another session goes on ----

for point in "copy step:30" "copy step:150" "copy step:300"; do
	hnsw_table 300 "pending_limit = 100000"
	stop_at "$point" build "SELECT hnsw_prewarm('items_v')"
	cancel
	is "$(copy_state)" building "a build cancelled at $point is kept"
	sql "DELETE FROM items WHERE id % 3 = 0"
	sql "VACUUM items"
	insert 301 500
	merge
	prewarm
	copy_is_true "a build that went on from $point"
done

hnsw_table 300 "pending_limit = 0"
stop_at "copy step:30" build "SELECT hnsw_prewarm('items_v')"
ok "direct inserts do not wait for a build" sql "SET lock_timeout = '5s'; INSERT INTO items VALUES (301, 0, 301, new_value(301))"
resume
is "$(missed_rows)" 0 "and their rows are found"

# ---- the copy's memory is released under a writer ----

hnsw_table 100 "pending_limit = 100000"
prewarm
insert 101 200
stop_at "copy step:10" merge "SELECT hnsw_merge('items_v')"
pkill -P "$(head -n 1 "$(server_data pauses)/postmaster.pid")" -f 'vecext launcher'
eventually "not built" copy_state "the copy is dropped under a merge"
resume
is "$(missed_rows)" 0 "each row is found on pages"

# ---- a writer is killed inside a refresh ----

is "$(grep -cE 'PANIC|TRAP|signal [0-9]+' "$(server_log pauses)")" 0 "no process has died so far"
hnsw_table 100 "pending_limit = 100000"
pid=$(prewarm && keeper)
insert 101 200
stop_at "copy step:200" merge "SELECT hnsw_merge('items_v')"
kill -KILL "$(sql "SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")"
wait "$stopped" "${holder:?}"
eventually "not built" "copy_state 2>/dev/null" "a half refreshed copy does not outlive kill -9 of its writer"
eventually 0 "segments $pid" "nor does its segment"
prewarm
is "$(missed_rows):$(graph_way)" 0:copy "the next copy finds each row"

# ---- a search stands after a walk, or between two rounds, and the copy changes or goes ----

for name in coded scalar rounded; do
	layout $name
	for point in "copy walked" "copy walked:1"; do
		for event in drop churn; do
			hnsw_table 450 "pending_limit = 100000"
			sql "DELETE FROM items WHERE id > 300"
			insert 501 540
			prewarm
			nearest="SELECT id FROM items ORDER BY v <-> new_value(9) LIMIT 15"
			expected=$(sql "SET enable_indexscan = off; SET vecext.enable_filtered_scan = off; $nearest")
			stop_at "$point" "$name, search" "$nearest" "SET vecext.enable_filtered_scan = off; SET enable_sort = off"
			if [ $event = drop ]; then
				pkill -P "$(head -n 1 "$(server_data pauses)/postmaster.pid")" -f 'vecext launcher'
				eventually "not built" copy_state "the copy is dropped under a search"
			else
				sql "VACUUM items"
				insert 1001 1200
				merge
			fi
			resume
			is "$(<"${tap_work:?}/stopped")" "$expected" "$name, $event at $point: the nearest rows of the snapshot"
		done
	done
done

# ---- a search has found a row dead, and a new row takes its places in the table and in the node ----

hnsw_table 50 "pending_limit = 0"
prewarm
twin="INSERT INTO items (id, seed, v) VALUES (51, 1, new_value(1)) RETURNING ctid"
nearest="SELECT sum(id) FROM (SELECT id FROM items ORDER BY v <-> new_value(1) LIMIT 2) q"
place=$(sql "BEGIN; $twin; ROLLBACK")
sql "VACUUM (INDEX_CLEANUP off) items"
stop_at "found dead" search "$nearest" "SET enable_sort = off"
sql "VACUUM (INDEX_CLEANUP on, TRUNCATE off) items"
is "$(sql "$twin")" "$place" "a new row has the id of the dead one"
resume
is "$(sql "SET enable_sort = off; $nearest")" 52 "and is not marked as dead"
is "$(grep -cE 'PANIC|TRAP|signal [0-9]+' "$(server_log pauses)")" 1 "no other process died"
done_testing
