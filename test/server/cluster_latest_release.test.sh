#!/usr/bin/env bash
# cluster_latest_release.test.sh: a cluster is upgraded from version 0.3.0 under load, and goes back.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/old_version.sh
. "$harness/old_version.sh"

build_old_version e31dddcc
exec "$repo/test/e2e/cluster/run.sh" upgrade.py "$old_vecextd" "$old_stage_bin"
