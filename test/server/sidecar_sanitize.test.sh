#!/usr/bin/env bash
# sidecar_sanitize.test.sh: one node and cluster_unit under AddressSanitizer and UndefinedBehaviorSanitizer.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/sanitize/cases.sh"

use_sanitizer address
load_one_node
run_cluster_unit
done_testing
