#!/usr/bin/env bash
# sidecar_threads.test.sh: one node and cluster_unit under ThreadSanitizer.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/sanitize/cases.sh"

use_sanitizer thread
load_one_node
run_cluster_unit
done_testing
