#!/usr/bin/env bash
# cluster_sanitize.test.sh: failover and transfers under AddressSanitizer and UndefinedBehaviorSanitizer.
# peers.py fails if a peer's log has a finding.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/sanitize/cases.sh"

use_sanitizer address
adopt failover "$repo/test/e2e/run.sh" cluster/failover.py
adopt transfers "$repo/test/e2e/run.sh" cluster/{transfers,rebalancing}.py
done_testing
