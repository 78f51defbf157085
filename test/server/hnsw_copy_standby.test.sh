#!/usr/bin/env bash
# hnsw_copy_standby.test.sh: a standby's packed copy follows replay. Searches use it only while it has every
# replayed change, and whatever it cannot follow drops it.
# shellcheck disable=SC2119 # the arguments of copy.sh are optional
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
# shellcheck source=test/server/hnsw/copy.sh
. "$hnsw_dir/copy.sh"
# shellcheck source=test/server/hnsw/pauses.sh
. "$hnsw_dir/pauses.sh"

behind="pages (copy behind replay)"
# Threads would build another graph each time, and a checkpoint would swell the WAL of a few changes.
settings=(fsync=off jit=off shared_buffers=64MB wal_sender_timeout=0 wal_receiver_timeout=0 max_standby_streaming_delay=-1
	wal_retrieve_retry_interval=100ms max_logical_replication_workers=0 max_parallel_maintenance_workers=0
	checkpoint_timeout=1d)
# The keeper takes the only worker slot, so at first no follower runs.
server_start primary "${settings[@]}" max_worker_processes=1 wal_keep_size=256MB
hnsw_prepare
server_standby standby primary "${settings[@]}" max_worker_processes=1
upstream=primary downstream=standby

# replayed COMMAND...: runs it upstream, and turns to the standby once that has replayed it.
replayed() {
	use $upstream
	"$@"
	sql "SELECT pg_logical_emit_message(true, 'flush', '')" >/dev/null
	wait_for_replay $upstream $downstream
}
finds() { sql "SET enable_sort = off; SELECT $1 = ANY ((nearest($2, 3)).ids)"; }
errors() { sql "SELECT message FROM hnsw_check('items_v') WHERE level = 'error' LIMIT 3" 2>&1; }
followers() { sql "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'vecext copy follower'"; }
# copy_has_followed NAME: searches come back to the copy, which equals the pages.
copy_has_followed() {
	eventually "$([[ $1 != *heap* ]] || echo "lean ")copy" graph_way "$1: searches use the copy"
	is "$(errors):$(missed_rows)" :0 "$1: it equals the pages, and each row is found"
}
# New rows take the slots of freed nodes, and the row ids of their rows. The last ones join a node.
replace_rows() {
	sql "DELETE FROM items WHERE id > 60"
	sql "VACUUM items"
	insert "$1" $(($1 + 100))
	sql "INSERT INTO items SELECT id + 1, 0, seed, v FROM items WHERE id = $1 + 100"
	merge
}

# ---- without a follower ----

layout rounded
replayed hnsw_table 200 "pending_limit = 0"
is "$(graph_way)" "pages (copy not built)" "a standby begins without a copy"
prewarm
is "$(copy_state)" ready "hnsw_prewarm builds one"
# Any WAL record can send one search to pages, if the keeper is just reading it.
eventually copy graph_way "searches use it"

# The keeper stands still, so only searches read the WAL.
reload vecext_test.keeper_skips_wal 1
replayed insert 201 201
# This session stays, as in a pool. It attaches the copy both to read the WAL and to search.
exec 8> >(psql -XAtq >"$tap_work/pooled" 2>&1)
echo "SET enable_sort = off; SELECT 201 = ANY ((nearest(201, 3)).ids);" >&8
eventually t "cat '$tap_work/pooled'" "the first search finds a row that entered the graph directly"
copy_has_followed "a search applies a few changes itself"
replayed sql "INSERT INTO items VALUES (202, 0, 7, new_value(7))"
is "$(finds 202 7)" t "the first search finds a row that joined a node"
copy_has_followed "a row joined a node"
replayed sql "CREATE TABLE other AS SELECT generate_series(1, 20000) AS id"
is "$(graph_way)" "$behind" "a search does not read much WAL"
reload vecext_test.keeper_skips_wal 0
eventually copy graph_way "the keeper reads it, and other tables change nothing"

sql "SELECT pg_wal_replay_pause()" >/dev/null
eventually paused "sql 'SELECT pg_get_wal_replay_pause_state()'" "replay is paused"
(use primary && insert 203 203)
eventually copy graph_way "the copy serves while replay is paused"
is "$(finds 203 203)" f "without the new row"
sql "SELECT pg_wal_replay_resume()" >/dev/null
replayed true
is "$(finds 203 203)" t "and the row is found after it"

PGAPPNAME=holder sql "BEGIN; LOCK other IN ACCESS SHARE MODE; SELECT pg_sleep(600)" >/dev/null 2>&1 &
wait_for_query "SELECT count(*) FROM pg_locks WHERE relation = 'other'::regclass"
(use primary && sql "DROP TABLE other")
wait_for_query "SELECT count(*) FROM pg_locks WHERE NOT granted"
eventually copy graph_way "the copy serves while replay waits for a lock"
sql "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'holder'" >/dev/null
wait $!

replayed insert 1001 1900
is "$(graph_way):$(missed_rows)" "$behind:0" "after many changes searches read pages, and miss no row"

remove_wal() { sql -c "SELECT pg_switch_wal()" -c CHECKPOINT -c "SELECT pg_switch_wal()" CHECKPOINT >/dev/null; }
pid=$(keeper)
reload vecext_test.keeper_skips_wal 1
replayed remove_wal
sql CHECKPOINT
reload vecext_test.keeper_skips_wal 0
eventually "not built" copy_state "a restart point that removes unread WAL drops the copy"
# The next keeper needs the slot, which is free once the postmaster has reaped this one.
eventually "" "ps -o pid= -p $pid" "the keeper ends"
like "$(<"$(server_log standby)")" "The replayed WAL at [0-9A-F/]+ cannot be read" "the log says why"
eventually 0 "echo 'SELECT 1;' >&8; segments $pid" "a session that stays lets go of the dropped copy"
exec 8>&-
prewarm
replayed sql -c "SELECT pg_switch_wal()" -c "INSERT INTO items VALUES (401, 0, 401, new_value(401))" CHECKPOINT >/dev/null
copy_has_followed "in the next WAL file"

# ---- with a follower ----

pid=$(keeper)
kill_server standby
eventually 0 "segments $pid" "kill -9 leaves no segment"
server_start standby "${settings[@]}"
replayed sql "ALTER INDEX items_v SET (copy = keep)"
is "$(graph_way)" "pages (copy not built)" "after the crash searches read pages"
copy_has_followed "a search has the follower build the copy"

variants=("coded:exact = heap" lone rounded)
(($(scaled 1) == 1)) || variants+=(apart scalar "coded:pending_limit = 0")
for variant in "${variants[@]}"; do
	layout "${variant%%:*}"
	replayed hnsw_table 300 "$(sed -n 's/.*://p' <<<"$variant")"
	prewarm
	replayed replace_rows 1001
	is "$(missed_rows)" 0 "$variant: each row is found at once"
	copy_has_followed "$variant"
	replayed replace_rows 2001
	copy_has_followed "$variant, again"
done

# ---- replay goes on under a build, a refresh and a search ----

# Truncating the table would make replay wait for the session that stands.
refill() { sql "VACUUM (TRUNCATE off) items" && insert 1001 1200 && merge; }
for point in "copy step:30" "copy step:150"; do
	replayed hnsw_table 300
	replayed sql "DELETE FROM items WHERE id > 100"
	stop_at "$point" build "SELECT hnsw_prewarm('items_v')"
	replayed refill
	resume
	copy_has_followed "a build that stood at $point"
done

replayed hnsw_table 300 "pending_limit = 0"
replayed sql "DELETE FROM items WHERE id > 100"
prewarm
eventually 0 followers "an idle follower ends"
# The search must get to refresh the copy, so the keeper must not be reading the WAL just then.
reload vecext_test.keeper_skips_wal 1
replayed insert 301 301
nearest="SELECT id FROM items ORDER BY v <-> new_value(301) LIMIT 15"
expected=$(sql "SET enable_indexscan = off; SET vecext.enable_filtered_scan = off; $nearest")
stop_at "copy step" search "$nearest" "SET vecext.enable_filtered_scan = off; SET enable_sort = off"
reload vecext_test.keeper_skips_wal 0
replayed refill
resume
is "$(<"${tap_work:?}/stopped")" "$expected" "a search that stood in its refresh returns the nearest rows of its snapshot"
copy_has_followed "after that search"

# ---- under load ----

replayed hnsw_table 400 "pending_limit = 50, copy = keep"
prewarm
use primary
load_begin "$(scaled 2)" 2 insert@6 update@3 touch@3 delete@5 abort@1
load_begin "$(scaled 2)" 1 merge vacuum
use standby
load_begin "$(scaled 2)" 2 search_standby
load_end "no client has an error"
replayed merge # or a merge worker could change pages under the check
eventually copy graph_way "after the load searches use the copy"
is "$(errors)" "" "and it equals the pages"

# ---- new files ----

for statement in "REINDEX INDEX items_v" \
	"TRUNCATE items; INSERT INTO items SELECT i, 0, i, new_value(i) FROM generate_series(1, 600) AS i; SELECT hnsw_merge('items_v')"; do
	replayed sql "$statement" >/dev/null
	is "$(graph_way)" "pages (copy not built)" "${statement%%;*} leaves the copy behind"
	prewarm
	eventually copy graph_way "${statement%%;*}: the new file gets one"
	is "$(errors)" "" "${statement%%;*}: it equals the pages"
done
replayed sql "DROP TABLE items"
eventually 0 keepers "DROP frees all copies"
is "$(sql "SELECT sum(conflicts) FROM pg_stat_database")" 0 "replay has cancelled nobody"

# ---- a cascade with the library preloaded, and a promotion ----

replayed hnsw_table 200 "copy = keep"
server_standby cascade standby "${settings[@]}" shared_preload_libraries=vecext
wait_for_replay primary cascade
copy_has_followed "a cascading standby"
use standby
prewarm
replayed replace_rows 1001
use cascade
eventually t "finds 1101 1101" "it replays the changes"
server_stop primary
use standby
sql "SELECT pg_promote()" >/dev/null
insert 2001 2050
merge
is "$(missed_rows)" 0 "a promoted server finds its own new rows"
eventually ready searched_state "and gets a new copy"
copy_is_true promoted
upstream=standby downstream=cascade
replayed replace_rows 3001
is "$(missed_rows)" 0 "on the new timeline each row is found"
copy_has_followed "on the new timeline"
like "$(<"$(server_log cascade)")" "Replay has switched to timeline 2" "the old timeline's copy was dropped"
is "$(cat "$(server_log standby)" "$(server_log cascade)" | grep -cE 'PANIC|TRAP|signal [0-9]+')" 0 "no process died"
done_testing
