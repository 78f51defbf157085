#!/usr/bin/env bash
# text_synonyms.test.sh: random synonyms of words, phrases, stopwords and signs match, score and mark as the manual
# says, with and without an index (test/compare/properties). SEED chooses the run.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "psycopg: $missing"
server_start searches fsync=off jit=off statement_timeout=120s
sql "CREATE EXTENSION vecext"
export PGCLIENTENCODING=UTF8 PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$repo/test/e2e/python
adopt searches "$client_dir/bin/python" "$repo/test/compare/properties/synonym_properties.py" \
	--seed "${SEED:-1}" --tables "$(scaled 6)" --replays "$tap_work"
done_testing
