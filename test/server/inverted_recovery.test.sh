#!/usr/bin/env bash
# inverted_recovery.test.sh: inverted indexes on a standby, after crashes, and without WAL.
. "$(dirname "$0")/inverted/lib.sh"

settings=(fsync=off shared_buffers=4MB wal_consistency_checking=generic wal_keep_size=1GB deadlock_timeout=100ms
	"${background_work[@]}")
restart() {
	server_crash primary
	server_start primary "${settings[@]}" "$@"
}
server_start primary "${settings[@]}"
prepare
server_standby standby primary fsync=off max_standby_streaming_delay=-1

use primary
new_table 1000 20
wait_for_replay primary standby
exact "a build on the standby"
load "$(scaled 40)" 4 "SELECT compare((random() * 500)::int, 20)" 1 "SELECT verify()" >"$tap_work/readers" 2>&1 &
readers=$!
use primary
ok "the primary is right beside writers" mixed_load "$(scaled 30)"
ends_well $readers "$tap_work/readers" "the standby is right beside replay"

# Only sessions without the consistency check mark dead rows.
new_table 500
must "CALL add_rows(100); DELETE FROM items WHERE id % 10 = 0"
must "SET wal_consistency_checking = ''; SELECT compare(12, 1000)"
must -c "CALL add_rows(1)" -c "VACUUM items" "CALL add_rows(1)"
wait_for_replay primary standby
exact "replay after marks that were not logged"
is "$(sqlstate "SELECT inverted_merge('items_v')")" 55000 "a standby refuses to merge"

for round in $(seq "$(scaled 2)"); do
	use primary
	new_table 500 20
	mixed_load 1000000 >"$tap_work/writers" 2>&1 &
	ok "crash $round: writers make progress" eventually "max(id) > 1200 FROM items"
	restart
	wait
	is "$(grep ERROR "$tap_work/writers")" "" "crash $round: no writer failed before"
	exact "crash $round"
	must "VACUUM items"
	becomes 0 "crash $round: VACUUM finds all pages" stats unlisted_pages
done

must "CALL add_rows(1)"
wait_for_replay primary standby
must "SELECT pg_promote()"
ok "the promoted standby takes writes" mixed_load 10
must -c "ALTER INDEX items_v SET (pending_limit = 1000000)" "VACUUM items"
exact "after promotion"
is "$(stats unlisted_pages)" 0 "VACUUM rebuilds its free space map"
server_stop standby

# The crash comes before a checkpoint has written the free space map.
use primary
new_table 1000
rewrite() { must -c "CALL add_rows(1)" "SELECT inverted_merge('items_v', all_segments => true)"; }
must "ALTER TABLE items SET (autovacuum_enabled = off)"
rewrite
rewrite
must -c "CALL add_rows(1)" "SELECT inverted_merge('items_v')"
restart
before=$(sql "SELECT pg_relation_size('items_v')")
rewrite
at_most "$(sql "SELECT pg_relation_size('items_v')::float8 / $before")" 1.2 "a compaction finds the pages that were free before a crash"

new_table 500 20 UNLOGGED
must "CALL add_rows(100)"
restart wal_level=minimal max_wal_senders=0 wal_skip_threshold=0
is "$(stats "rows, pending_rows")" "0|0" "a crash empties an unlogged index"
must "CALL add_rows(300)"
exact "unlogged"

must "BEGIN; ALTER TABLE items SET LOGGED; CALL add_rows(310); COMMIT"
restart wal_level=minimal max_wal_senders=0
is "$(stats "rows + pending_rows")" "${entries_of_610_rows:-610}" "an index that was built without WAL survives a crash"
exact "wal_level minimal"
done_testing
