#!/usr/bin/env bash
# inverted_policy.test.sh: the merge policy for 10 million rows, simulated without a server.
. "$(dirname "$0")/inverted/lib.sh"

cd "$repo" || exit 1
c++ -std=c++20 -D_GNU_SOURCE -Isrc -Iinclude -isystem "$(pg_config --includedir-server)" -Wno-register -O1 \
	test/server/inverted/policy_main.cpp src/inverted/write/merge_policy.cpp -o "$tap_work/policy" ||
	bail_out "the simulation does not build"

read -r segments writes < <("$tap_work/policy" compacting)
at_most "$segments" 14 "segments are no more than the binary logarithm of the flushes"
at_most "$writes" 14 "nor are the writes of a row"
like "$("$tap_work/policy" neglected)" '^32 ' "without compactions, the slots fill but never overflow"
like "$("$tap_work/policy" claimed)" '^32 ' "flushes find room beside the largest compaction"
read -r segments writes < <("$tap_work/policy" compacting dense)
at_most "$segments" 20 "41 million dense vectors need few segments"
at_most "$writes" 8 "and fewer writes"
like "$("$tap_work/policy" neglected dense)" '^32 ' "their slots never overflow either"
done_testing
