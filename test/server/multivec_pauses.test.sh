#!/usr/bin/env bash
# multivec_pauses.test.sh: stops sessions inside searches and merges of an index of multivectors.
# Meanwhile others do what could hurt, or the server crashes.
value_type=multivec
. "$(dirname "$0")/inverted/pauses.sh"

for point in inverted_pending:2 inverted_read:1 inverted_read:25; do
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

# The flush finds only the first piece of the long row on the last page that it knows.
new_table 0
must "CALL add_rows(3)"
stop_at inverted_pending "$merge_all"
must "INSERT INTO items VALUES (0, pooled(7))"
resume "a flush ends before a row that goes on beyond its pages"
is "$(stats "rows, pending_rows")" "3|1" "that row stays pending"
exact "after that flush"

segment_and_pending
for point in inverted_write:0 inverted_write:20 inverted_publish; do
	stop_at $point "$merge_all"
	crash
	exact "crash at $point"
done
must "VACUUM items"
is "$(stats unlisted_pages)" 0 "VACUUM recovers the pages of those merges"

# A flush leaves a segment alone that has more than twice its rows. Removed rows then ask for a compaction.
crash max_worker_processes=0
new_table 3000 30
must -c "DELETE FROM items WHERE id % 10 = 0" "VACUUM items"
stop_at inverted_compact "$merge_all"
is "$(stats unlisted_pages)" 0 "a compaction pauses before it has written a page"
must "CALL add_rows(30)"
resume "it goes on"
is "$(stats "rows, pending_rows")" "2730|0" "it flushed the rows that came while it learned centroids"
exact "after that compaction"
done_testing
