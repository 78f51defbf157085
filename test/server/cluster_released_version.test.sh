#!/usr/bin/env bash
# cluster_released_version.test.sh: a cluster is upgraded from version 0.2.0 under load, and goes back.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/old_version.sh
. "$harness/old_version.sh"

build_old_version c87227bd
exec "$repo/test/e2e/cluster/run.sh" upgrade.py "$old_vecextd" "$old_stage_bin"
