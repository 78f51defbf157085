#!/usr/bin/env bash
# inspect_indexes.test.sh: the health and the recall of indexes, on one node and through any peer.
# VECEXTD_BEFORE names a vecextd without these routes, which then joins the cluster too.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/old_version.sh
. "$harness/old_version.sh"

offer_older_peer a54d66e
exec "$repo/test/e2e/cluster/run.sh" inspect_indexes.py
