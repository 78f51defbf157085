#!/usr/bin/env bash
# lived_in_upgrade.test.sh: an upgrade from 0.3.0 leaves an application in the same database whole.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/old_version.sh
. "$harness/old_version.sh"

build_old_version e31dddcc
exec "$repo/test/e2e/cluster/run.sh" lived_in.py "$old_vecextd" "$old_stage_bin"
