#!/usr/bin/env bash
# cluster_sql_faults.test.sh: random SQL gives the same as on a local copy, under kills, moves and resharding.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/installers.sh
. "$harness/installers.sh"

python_client python || skip_all "psycopg: $missing"
PEERS_PYTHON=$client_dir/bin/python exec "$repo/test/e2e/cluster/run.sh" ../cluster_sql/faults.py
