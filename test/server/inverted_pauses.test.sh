#!/usr/bin/env bash
# inverted_pauses.test.sh: stops sessions inside scans, merges, builds and VACUUM of an inverted
# index (src/pg/injection.h). Meanwhile others do what could hurt, or the server crashes.
. "$(dirname "$0")/inverted/pauses.sh"

for point in inverted_pending:2 inverted_read:1 inverted_read:25; do
	for reader in "compare(30, 5000)" "compare_matches(30)" "verify()"; do
		segment_and_pending
		stop_at $point "SELECT $reader"
		reuse_pages
		resume "$reader is right when its pages are reused at $point"
	done
done

for reader in "compare(30, 5000)" "verify()"; do
	segment_and_pending
	must "DELETE FROM items WHERE id % 10 = 0"
	stop_at inverted_pending:10 "SELECT $reader"
	must -c "VACUUM items" "CALL add_rows(100)"
	resume "$reader is right when the table reuses the places of its rows"
done

# The second VACUUM also replaces the segment.
for deleted in 100 500; do
	must -c "CREATE TABLE said WITH (vacuum_truncate = off) AS SELECT id, 'word' AS body FROM generate_series(1, 1000) id;
		CREATE INDEX ON said USING inverted (body)" -c "VACUUM ANALYZE said" "DELETE FROM said WHERE id <= $deleted"
	stop_at inverted_count "SELECT count(*) FROM said WHERE body @@ plain_textquery('word')"
	must "VACUUM said"
	resume "a count ends beside VACUUM"
	is "$(cat "$tap_work/stopped")" $((1000 - deleted)) "without the $deleted rows whose pages have become visible meanwhile"
	must "DROP TABLE said"
done

segment_and_pending
must "DELETE FROM items WHERE id % 10 = 0"
stop_at inverted_publish "$merge_all"
must "CALL add_rows(50)"
exact "beside a merge"
sql "VACUUM items" >"$tap_work/vacuum" 2>&1 &
vacuum=$!
await_lock "locktype = 'page' AND NOT granted"
resume "the merge ends"
ends_well $vacuum "$tap_work/vacuum" "the VACUUM that waited for it ends"
exact "after both"

new_table 1500 0
must "DELETE FROM items WHERE id % 10 = 0"
stop_at inverted_vacuum:1 "VACUUM items"
ok "insertions do not wait for VACUUM" sql "SET statement_timeout = '60s'; CALL add_rows(50)"
resume "that VACUUM ends"
is "$(stats pending_rows)" 0 "and merges their rows"

# The long run crashes at every page that the merge writes.
segment_and_pending
step=$(($(scaled 1) == 1 ? 15 : 1))
for point in $(seq -f inverted_write:%g 0 $step $(($(stats segment_pages) - 1))) inverted_publish; do
	stop_at "$point" "$merge_all"
	crash
	exact "crash at $point"
done
must "DELETE FROM items WHERE id % 10 = 0"
stop_at inverted_read:2 "VACUUM items"
crash
is "$(stats "dead_rows BETWEEN 1 AND 149")" t "VACUUM crashed between two pages of a row map"
exact "crash in VACUUM"
at_least "$(stats unlisted_pages)" 1 "the crashes left pages behind"
must "VACUUM items"
is "$(stats unlisted_pages)" 0 "VACUUM recovers them"
stop_at inverted_build:5 "REINDEX INDEX items_v"
crash
exact "crash in a build"

server_standby standby primary fsync=off
for point in inverted_pending:2 inverted_read:25; do
	use primary
	segment_and_pending
	wait_for_replay primary standby
	stop_at $point "SELECT compare(30, 5000)"
	use primary
	reuse_pages
	wait_for_replay primary standby
	resume "a standby's scan is right when its pages are reused at $point"
done

# The table's pages have room, so the primary does not prune them, which would cancel the scan.
use primary
new_table 0
must "ALTER TABLE items SET (fillfactor = 50); CALL add_rows(200); $merge_all; CALL add_rows(100);
	ALTER TABLE items RESET (fillfactor)"
wait_for_replay primary standby
stop_at inverted_read "SELECT compare(30, 5000), compare(12, 5000)"
use primary
must -c "DELETE FROM items" -c "SELECT compare(30, 5000)" -c "$merge_all" "CALL add_rows(1)"
wait_for_replay primary standby
resume "a merge keeps rows that only a standby still sees"
server_stop standby

# No key occurs twice here, which makes a segment too large for a flush to take.
use primary
new_table 0
must "INSERT INTO items SELECT -id, (SELECT '{' || string_agg(id * 16000 + i || ':1', ',') || '}/1000000'
	FROM generate_series(1, 16000) i)::sparsevec FROM generate_series(1, 40) id; REINDEX INDEX items_v"
crash
exact "crash after a large build"
must "ALTER INDEX items_v SET (pending_limit = 30)"
hold
must "ALTER DATABASE postgres SET vecext_test.pause_at = 'inverted_compact'"
must "CALL add_rows(30)"
await_lock "locktype = 'advisory' AND NOT granted"
must "ALTER DATABASE postgres RESET vecext_test.pause_at"
sql "BEGIN; TRUNCATE items; ROLLBACK" >"$tap_work/stopped" 2>&1 &
stopped=$!
await_lock "locktype = 'relation' AND NOT granted"
resume "TRUNCATE gets its lock from a worker"
is "$(stats "segments, unlisted_pages > 0")" "2|t" "the worker gave up its compaction for it"

crash max_worker_processes=0
stop_at inverted_compact "$merge_all"
must "CALL add_rows(30)"
resume "a compaction goes on"
is "$(stats "rows, pending_rows")" "100|0" "it flushed the rows that came meanwhile"
is "$(stats unlisted_pages)" 0 "and recovered the worker's pages"
exact "after a flush inside a compaction"

new_table 0 10
must "CALL add_rows(5)"
stop_at inverted_publish "$merge_all"
PGAPPNAME=writer sql "CALL add_rows(200)" >"$tap_work/writer" 2>&1 &
writer=$!
ok "an insertion waits for a slow merge" eventually \
	"count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'Extension' AND application_name = 'writer'"
is "$(stats pending_rows)" 80 "at eight times the limit"
resume "that merge ends"
ends_well $writer "$tap_work/writer" "and so does the insertion"
done_testing
