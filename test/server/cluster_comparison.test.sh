#!/usr/bin/env bash
# cluster_comparison.test.sh: damaged replicas are found, reported and repaired.
# VECEXTD_BEFORE names a vecextd without the comparison, which then joins the cluster too.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/old_version.sh
. "$harness/old_version.sh"

offer_older_peer c87227bd
exec "$repo/test/e2e/cluster/run.sh" comparison.py
