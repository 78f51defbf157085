#!/usr/bin/env bash
# cluster_sql.test.sh: SQL reads, writes and administers the collections of a cluster.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/installers.sh
. "$harness/installers.sh"

python_client python || skip_all "psycopg: $missing"
PEERS_PYTHON=$client_dir/bin/python exec "$repo/test/e2e/cluster/run.sh" ../cluster_sql/features.py
