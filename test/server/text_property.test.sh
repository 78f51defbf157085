#!/usr/bin/env bash
# text_property.test.sh: inverted indexes of texts and sparse vectors answer like a sequential scan,
# whatever the ties, the options and the plan (test/compare/properties). SEED chooses the run.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "psycopg: $missing"
server_start searches fsync=off autovacuum=off statement_timeout=120s
export PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$repo/test/compare/postgres:$repo/test/e2e/python
adopt searches "$client_dir/bin/python" "$repo/test/compare/properties/text_properties.py" \
	--seed "${SEED:-1}" --tables "$(scaled 24)" --replays "$tap_work"
done_testing
