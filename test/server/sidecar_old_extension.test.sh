#!/usr/bin/env bash
# sidecar_old_extension.test.sh: vecextd on an existing server whose extension is that of
# 0.1.0, under either name. It updates the extension, or says who has to. It works on 0.2.0 as it is.
. "$(dirname "$0")/../harness/tap.sh"
own_stage

build_sidecar
server_start existing fsync=off
scripts=$(sql "SELECT setting FROM pg_config WHERE name = 'SHAREDIR'")/extension
trap 'rm -f "$scripts"/vector--old*; "$harness/sidecar.sh" stop "$tap_work/node"; tap_cleanup' EXIT

# starts DATABASE ROLE
starts() {
	"$harness/sidecar.sh" start "$tap_work/node" "$(free_port)" "VECEXT__POSTGRES__URL=host=$PGHOST port=$PGPORT dbname=$1 user=$2" &&
		"$harness/sidecar.sh" stop "$tap_work/node"
}

sql -c "CREATE ROLE sidecar LOGIN" -c "CREATE DATABASE named OWNER sidecar" "CREATE DATABASE aliased"
sql -d named "CREATE SCHEMA ext AUTHORIZATION sidecar; CREATE EXTENSION vecext VERSION '0.1.0' SCHEMA ext"
like "$(starts named sidecar 2>&1)" 'run "ALTER EXTENSION vecext UPDATE" as a superuser' "a role that may not update is told what to do"
is "$(sql -d named "TABLE qdrant_storage.format")" 1 "and the storage keeps its format"
ok "a superuser's sidecar starts" starts named postgres
is "$(sql -d named "SELECT ext.payload_has_value('{}', 'a', 'geo'), version FROM qdrant_storage.format")" "f|6" "and upgrades both"
ok "then the other role's starts, too" starts named sidecar
sql -d named "UPDATE qdrant_storage.format SET version = 99"
like "$(starts named sidecar 2>&1)" "the storage has format 99" "storage of a later release is refused"

cp "$repo/sql/released/vecext--0.1.0.sql" "$scripts/vector--old.sql"
echo "-- nothing" >"$scripts/vector--old--0.8.6.sql"
sql -d aliased "CREATE EXTENSION vector VERSION 'old'; ALTER EXTENSION vector UPDATE"
like "$(sql -d aliased "CREATE EXTENSION vecext" 2>&1)" "older vecext.*UPDATE TO 'latest'" "vecext cannot follow the old alias"
ok "it starts on the old alias" starts aliased postgres
is "$(sql -d aliased "SELECT payload_has_value('{}', 'a', 'geo'), extversion FROM pg_extension WHERE extname = 'vector'")" "f|0.8.6" \
	"which gets the new functions and keeps its version"
sql -d aliased "CREATE EXTENSION vecext; CREATE SCHEMA moved; ALTER EXTENSION vector SET SCHEMA moved"
ok "it starts with both names, and finds the schema of the objects" starts aliased postgres

sql "CREATE DATABASE previous"
sql -d previous "CREATE EXTENSION vecext VERSION '0.2.0'"
port=$(free_port)
ok "it starts on 0.2.0" "$harness/sidecar.sh" start "$tap_work/node" "$port" \
	"VECEXT__POSTGRES__URL=host=$PGHOST port=$PGPORT dbname=previous user=postgres"
export PYTHONPATH=$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1
scenario=(python3 "$repo/test/e2e/indexed_values/indexed_values.py" "http://127.0.0.1:$port")
ok "and writes collections" "${scenario[@]}" write
adopt "on 0.2.0" "${scenario[@]}" read
curl -sS --noproxy 127.0.0.1 -X PUT "http://127.0.0.1:$port/collections/cold" -H 'content-type: application/json' >/dev/null \
	-d '{"vectors": {"size": 77, "distance": "Dot", "on_disk": true}, "hnsw_config": {"on_disk": true}}'
is "$(sql -d previous "SELECT count(*) FROM pg_indexes WHERE indexdef ~ 'USING hnsw.*exact=heap'")" 1 "a graph stands in for lists"
is "$(sql -d previous "SELECT extversion FROM pg_extension WHERE extname = 'vecext'")" 0.2.0 "without updating the extension"
done_testing
