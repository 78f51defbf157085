#!/usr/bin/env bash
# attach.sh: attaches the quickstart's table, unless it is attached, and searches it through Qdrant's API.
#
# usage: attach.sh URL      with PGHOST, PGPORT, PGUSER of the server that has "demo"
set -euo pipefail
collection=$1/collections/catalog_docs

if [ -n "$(psql -XAtd demo -c "SELECT 1 FROM pg_database WHERE datname = 'api'")" ]; then
	printf '%s\n\n' 'No table is attached: vecextd keeps using the database "api" of an earlier quickstart.'
	exit
fi

psql -Xqd demo -v ON_ERROR_STOP=1 -o /dev/null <<'END'
SELECT 'CREATE ROLE qdrant_api LOGIN' WHERE to_regrole('qdrant_api') IS NULL \gexec
SELECT count(*) = 0 AS missing FROM qdrant_admin.attached_tables WHERE collection = 'catalog_docs' \gset
\if :missing
\set ECHO queries
GRANT SELECT ON catalog_docs TO qdrant_api;
SELECT qdrant_admin.attach_table('catalog_docs');
\endif
END
for _ in $(seq 300); do
	! curl -sf -m 60 -o /dev/null "$collection" || break
	sleep 0.2
done

vector=$(psql -XAtd demo -c "SELECT hash_embed('square root', 384)")
echo 'POST /collections/catalog_docs/points/query: "square root", in the table itself'
curl -sS --fail-with-body -m 60 "$collection/points/query" -H 'Content-Type: application/json' \
	-d "{\"query\": $vector, \"limit\": 3, \"params\": {\"hnsw_ef\": 200}, \"with_payload\": [\"name\", \"description\"]}"
printf '\n\n'
