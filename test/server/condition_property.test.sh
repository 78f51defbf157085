#!/usr/bin/env bash
# condition_property.test.sh: every kind of index passes the rows that PostgreSQL's own scan passes, also after a lock
# wait, and no function sees a row that a policy hides (test/compare/properties). SEED chooses the run.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "psycopg: $missing"
server_start searches fsync=off statement_timeout=120s
export PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$repo/test/compare/postgres:$repo/test/e2e/python
adopt searches "$client_dir/bin/python" "$repo/test/compare/properties/conditions.py" \
	--seed "${SEED:-1}" --tables "$(scaled 12)" --replays "$tap_work"
done_testing
