#!/usr/bin/env bash
# search_property.test.sh: searches neither repeat, lose nor misplace rows, whatever the ties and the
# settings (test/compare/properties). SEED chooses the run.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "psycopg: $missing"
server_start searches fsync=off statement_timeout=120s
export PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$repo/test/compare/postgres:$repo/test/e2e/python
adopt searches "$client_dir/bin/python" "$repo/test/compare/properties/properties.py" \
	--seed "${SEED:-1}" --tables "$(scaled 32)" --replays "$tap_work"
done_testing
