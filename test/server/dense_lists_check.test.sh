#!/usr/bin/env bash
# dense_lists_check.test.sh: inverted_check finds damage in an index of dense vectors, and damage never crashes the
# server. The option placement loads such an index without its fine codes.
value_type=vector
# shellcheck source=test/server/inverted/lib.sh
. "$(dirname "$0")/inverted/lib.sh"

settings=(fsync=off ignore_checksum_failure=on shared_buffers=8MB)
export PGOPTIONS="-c client_min_messages=error"
server_start main "${settings[@]}"
prepare
new_table 2000
check_damages "magic 16 0 00 block 0 is not a metapage
metric 16 12 01 does not fit
dimensions 16 16 ffff contradicts itself
centre 19 200 7f7f checksum
piece 17 18 01 malformed row
pending 17 160 0000c07f no valid vector
header 6 0 01 the header contradicts
head 10 316 ffff malformed head
bits 12 0 5555aaaa wrong code
document 12 1280 ffffffff does not match the row map
row 12 1408 ffff does not match the row map
scale 9 132 0000803f malformed code
levels 9 0 ffff0000 wrong code
branch 5 4 09 a branch
flag 4 5 40 wrong flag
removed 4 4 0000 of the table is not in the index" "${settings[@]}"

must "CREATE EXTENSION pg_prewarm; CREATE TABLE filler AS SELECT repeat('x', 1000) FROM generate_series(1, 14000);
	CALL add_rows(10000); SELECT inverted_merge('items_v', true); ALTER INDEX items_v SET (placement = pinned)"
hot=$(sql "SELECT inverted_prewarm('items_v')")
at_most "$hot" "$(stats "segment_pages * 2 / 3")" "the fine codes are not placed"
server_stop main
server_start main "${settings[@]}" shared_preload_libraries=vecext
loaded="placement_state = 'loaded' AND buffered_bytes / 8192 BETWEEN $hot AND $hot + 10 FROM relation_memory('items_v')"
ok "the rest is loaded after a restart" eventually "$loaded"
must "SELECT pg_prewarm('filler') FROM generate_series(1, 6)"
ok "and stays in shared buffers" eventually "$loaded"
done_testing
