#!/usr/bin/env bash
# test_programs.sh: builds the C++ tests of vecextd.
STAGE_BIN=unused
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../tap.sh"

for program in cluster_unit cluster_storage; do
	builds $program "$repo/cmake/build.sh" "$repo/cluster" "$repo/build/cluster" $program
done
done_testing
