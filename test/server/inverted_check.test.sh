#!/usr/bin/env bash
# inverted_check.test.sh: inverted_check finds damage, and damage never crashes the server.
. "$(dirname "$0")/inverted/lib.sh"

settings=(fsync=off ignore_checksum_failure=on)
export PGOPTIONS="-c client_min_messages=error"
server_start main "${settings[@]}"
prepare
new_table 400
# A key that is frequent enough for a column.
must "INSERT INTO items SELECT id, '{1:1}/1000000' FROM generate_series(1001, 4000) id"

damages="magic 16 0 00 block 0 is not a metapage
version 16 4 02 has format version 2
features 16 8 08 with features 0x8
metric 16 12 01 another operator class
dimensions 16 16 01 has another value
blocks 16 26 01 the file has
number 16 32 01 is not unique
merged 16 56 05 count of pending rows
segments 16 112 21 contradicts itself
dead 16 148 03 has 0 dead rows instead of 3
link 17 8160 ffffff00 leads astray
stamp 17 8152 09 not the expected pending page
length 17 14 ffff malformed row
nan 17 24 0000c07f no valid vector
value 17 24 01 has another value
zeroes 2 -24 $(printf '00%.0s' $(seq 8192)) block [0-9]+
dictionary 1 8 ffffffffffffffffffffffffffffffff error
runs 2 8 ffffffffffffffff error
column 3 40 0000000000000000 error
removed 4 4 0000 of the table is not in the index
killed 4 5 80 marked as dead but visible
twice 4 10 01 more than once
dangling 4 0 ffff does not exist in the table"

check_damages "$damages" "${settings[@]}"

# A crash can leave pages of zeroes at the end of the file.
file=$(server_data main)/$(sql "REINDEX INDEX items_v; SELECT pg_relation_filepath('items_v')")
server_stop main
truncate -s +16384 "$file"
server_start main "${settings[@]}"
exact "unused pages of zeroes"
must "VACUUM items"
is "$(stats "free_pages, unlisted_pages")" "2|0" "VACUUM frees them"
done_testing
