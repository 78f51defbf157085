#!/usr/bin/env bash
# cluster_released_storage.test.sh: what the released version stored becomes a cluster, with replicas.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/old_version.sh
. "$harness/old_version.sh"

build_old_version 00bc8a8
exec "$repo/test/e2e/cluster/run.sh" released_storage.py "$old_vecextd" "$old_stage_bin"
