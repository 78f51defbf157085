#!/usr/bin/env bash
# cluster_previous_version.test.sh: a cluster is upgraded from the version before under load, and goes back.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/old_version.sh
. "$harness/old_version.sh"

build_old_version a54d66e
exec "$repo/test/e2e/cluster/run.sh" upgrade.py "$old_vecextd" "$old_stage_bin"
