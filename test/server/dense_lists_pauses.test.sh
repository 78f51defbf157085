#!/usr/bin/env bash
# dense_lists_pauses.test.sh: stops sessions inside searches and merges of an inverted index of dense vectors.
# Meanwhile others do what could hurt, or the server crashes.
value_type=vector refill_rows=16000
# shellcheck source=test/server/inverted/pauses.sh
. "$(dirname "$0")/inverted/pauses.sh"

for point in inverted_pending:2 inverted_read:2 inverted_read:25; do
	for reader in "compare(30, 10)" "verify()"; do
		segment_and_pending
		stop_at $point "SELECT $reader"
		reuse_pages
		resume "$reader is right when its pages are reused at $point"
	done
done

segment_and_pending
must "DELETE FROM items WHERE id % 10 = 0"
stop_at inverted_read:25 "SET vecext.filter_strategy = lazy; SELECT compare(30, 5000)" # else so many rows come from the table
must -c "VACUUM items" "CALL add_rows(100)"
resume "a search is right when the table reuses the places of its rows"

new_table 0
must "CALL add_rows(300)"
for point in inverted_write:0 inverted_publish; do
	stop_at $point "$merge_all"
	crash
	exact "crash at $point before there is a centre"
done
stop_at inverted_publish "$merge_all"
must "CALL add_rows(100)"
resume "the first flush ends beside an insertion"
must "CALL add_rows(100)"
exact "with pending floats and codes"

segment_and_pending
for point in inverted_write:20 inverted_publish; do
	stop_at $point "$merge_all"
	crash
	exact "crash at $point"
done
must "VACUUM items"
is "$(stats unlisted_pages)" 0 "VACUUM recovers the pages of those merges"

PGAPPNAME=writer load 1000000 1 "CALL churn(:client_id); SELECT pg_sleep(0.01)" >"$tap_work/writers" 2>&1 &
ok "writers begin" eventually "max(id) > 2400 FROM items"
must "REINDEX INDEX CONCURRENTLY items_v"
exact "REINDEX CONCURRENTLY"
is "$(sql "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = 'writer'")" 4 \
	"no writer failed meanwhile"
wait

# Removed rows ask for a compaction. Its first pause comes while rows are clustered.
crash max_worker_processes=0
new_table 20000 30
must -c "DELETE FROM items WHERE id % 10 = 0" "VACUUM items"
stop_at inverted_compact "$merge_all"
must "SELECT pg_cancel_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"
wait "$stopped"
release
like "$(cat "$tap_work/stopped")" "canceling statement" "a compaction can be cancelled"
stop_at inverted_compact "$merge_all"
must "CALL add_rows(30)"
resume "the next one goes on beside an insertion"
is "$(stats "rows, pending_rows")" "18030|0" "it flushed the rows that came meanwhile"
exact "after that compaction"
done_testing
