#!/usr/bin/env bash
# attached_tables.test.sh: the API serves an application's tables, and SQL writes a single node's collections.
# SCENES=tenant selects the cases with that word in their name.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/installers.sh
. "$harness/installers.sh"

python_client python || skip_all "psycopg: $missing"
export PEERS_MODULES=$e2e/cluster_sql
PEERS_PYTHON=$client_dir/bin/python exec "$repo/test/e2e/cluster/run.sh" ../attached/scenes.py
