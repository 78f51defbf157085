#!/usr/bin/env bash
# multivec_check.test.sh: inverted_check finds damage in an index of multivectors, and damage never crashes the server.
value_type=multivec
. "$(dirname "$0")/inverted/lib.sh"

settings=(fsync=off ignore_checksum_failure=on)
export PGOPTIONS="-c client_min_messages=error"
server_start main "${settings[@]}"
prepare
new_table 600
check_damages "magic 16 0 00 block 0 is not a metapage
metric 16 12 01 another operator class
piece 17 20 01 malformed row
size 17 24 ffffff7f malformed row
pending 17 32 7f7f no valid vector
header 6 0 01 the header contradicts
radius 6 64 0000c07f the header contradicts
extent 7 16 ffffffff out of range
member 8 0 ffff malformed set
sum 9 4 7f7f malformed codes
scale 9 0 0000803f has another value
nan 9 0 0000c07f malformed codes
centroid 10 0 0000807f a centroid has malformed
branch 5 4 09 a branch
flag 4 5 40 wrong flag
removed 4 4 0000 of the table is not in the index" "${settings[@]}"
done_testing
