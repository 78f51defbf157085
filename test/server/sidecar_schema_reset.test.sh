#!/usr/bin/env bash
# sidecar_schema_reset.test.sh: resetting the schema public, as test fixtures do, loses no collection.
# It is refused while there are collections. Without any, it is allowed, and the next start of vecextd recovers.
. "$(dirname "$0")/../harness/tap.sh"

build_sidecar
node=$tap_work/node port=$(free_port)
trap '"$harness/sidecar.sh" stop "$node"; tap_cleanup' EXIT
api() { curl -sS --noproxy 127.0.0.1 -X "$1" "http://127.0.0.1:$port/collections/$2" -H 'content-type: application/json' ${3:+-d "$3"}; }
store_point() {
	api PUT "$1" '{"vectors": {"size": 2, "distance": "Dot"}}' >/dev/null
	api PUT "$1/points?wait=true" '{"points": [{"id": 7, "vector": [1, 2]}]}' >/dev/null
}
has_point() { like "$(api GET "$1/points/7")" '"id":7.*"vector":.1.0,2.0.' "$2"; }
storage_schema() { pg_dump --schema-only --schema 'qdrant*' | sed -E '/^\\(un)?restrict /d; s/,$//' | sort; }
start_node() { "$harness/sidecar.sh" start "$node" "$port" "${settings[@]}" || bail_out "vecextd does not start"; }
reset="SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE SCHEMA public"

# scenario NAME STATEMENT...: the statements must be refused too.
scenario() {
	local statement
	store_point kept
	for statement in "$reset" "SET session_replication_role = replica; $reset" "DO 'BEGIN DROP SCHEMA IF EXISTS absent, public CASCADE; END'" "${@:2}"; do
		like "$(sql "$statement" 2>&1)" 'would destroy the collections.*HINT: .*delete the collections first' "$1 refuses: $statement"
	done
	ok "$1: other schemas can be dropped" sql "CREATE SCHEMA own; CREATE TABLE own.t (v vector); DROP SCHEMA own CASCADE"
	ok "$1: so can the storage, by name" sql "BEGIN; DROP SCHEMA public, qdrant_storage CASCADE; ROLLBACK"
	has_point kept "$1: the collection is whole"

	api DELETE kept >/dev/null
	storage_schema >"$tap_work/before"
	ok "$1: without collections, the schema is reset" sql "$reset; GRANT ALL ON SCHEMA public TO PUBLIC"
	kill -TERM "$("$harness/sidecar.sh" pid "$node")" # the start waits for its end
	start_node
	is "$(storage_schema | diff "$tap_work/before" -)" "" "$1: after a restart, the storage is as it was"
	store_point later
	has_point later "$1: and takes a new collection"
	is "$(sql "SELECT id FROM qdrant.later")" 7 "$1: which SQL reads"
	like "$(sql "$reset" 2>&1)" 'would destroy the collections' "$1: the new collection is protected"
}

settings=()
start_node
PGHOST=$("$harness/sidecar.sh" socket "$node") PGUSER=postgres scenario embedded "DROP EXTENSION vecext CASCADE"
"$harness/sidecar.sh" stop "$node"

# The extension has the name vector and comes from an earlier release. vecextd's role is an ordinary one.
server_start external
sql -c "CREATE ROLE sidecar LOGIN; CREATE ROLE installer; CREATE ROLE visitor" "CREATE DATABASE shop OWNER sidecar"
export PGDATABASE=shop
sql "GRANT CREATE ON DATABASE shop TO installer; GRANT CREATE ON SCHEMA public TO installer; SET ROLE installer;
	CREATE EXTENSION vecext VERSION '0.4.0'; RESET ROLE;
	UPDATE pg_extension SET extname = 'vector', extversion = '0.8.6' WHERE extname = 'vecext'"
settings=("VECEXT__POSTGRES__URL=host=$PGHOST port=$PGPORT dbname=shop user=sidecar")
start_node
store_point kept
sql "ALTER EXTENSION vector UPDATE TO 'latest'; ALTER EXTENSION vector UPDATE"
ok "an empty second name and another role's objects can be dropped" \
	sql "CREATE EXTENSION vecext; DROP EXTENSION vecext CASCADE; DROP OWNED BY visitor CASCADE"
scenario external "DROP EXTENSION vector CASCADE" "DROP OWNED BY installer CASCADE" "SET ROLE sidecar; DROP OWNED BY CURRENT_USER"
done_testing
