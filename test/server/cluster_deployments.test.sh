#!/usr/bin/env bash
# cluster_deployments.test.sh: the commands of the Helm chart, the compose file and the systemd unit run clusters.
. "$(dirname "$0")/../harness/tap.sh"

. "$harness/release_tools.sh"
hash helm docker-compose 2>/dev/null || skip_all "$missing"
exec "$repo/test/e2e/run.sh" cluster/deployments.py
