#!/usr/bin/env bash
# sidecar_threads.test.sh: one node and cluster_unit under ThreadSanitizer.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/sanitize/cases.sh
. "$repo/test/sanitize/cases.sh"

use_sanitizer thread
load_one_node
run_cluster_unit
done_testing
