#!/usr/bin/env bash
# compare_postgres.test.sh: random statements give the same rows with a vector index as
# without one (test/compare/postgres). SEED and COMPARE_SECONDS choose the run.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "psycopg: $missing"
server_start compare fsync=off
export PYTHONDONTWRITEBYTECODE=1
adopt statements "$client_dir/bin/python" "$repo/test/compare/postgres/compare.py" \
	--seed "${SEED:-1}" --seconds "${COMPARE_SECONDS:-$(scaled 15)}"
done_testing
