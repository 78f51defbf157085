#!/usr/bin/env bash
# sidecar_operation.test.sh: what operators rely on: vecextd tells the state that it is in,
# and starts on what a package's upgrade or a database's owner has left.
. "$(dirname "$0")/../harness/tap.sh"
own_stage

build_sidecar
port=$(free_port)
url=http://127.0.0.1:$port
node=$tap_work/node
end_all() {
	[ "$tap_failures" = 0 ] || tail -n 40 "$("$harness/sidecar.sh" log "$node")" | sed 's/^/# /'
	"$harness/sidecar.sh" stop "$node"
	tap_cleanup
}
trap end_all EXIT

start() { "$harness/sidecar.sh" start "$node" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off VECEXT__POSTGRES__SHARED_BUFFERS_MB=32 "$@"; }
log() { cat "$("$harness/sidecar.sh" log "$node")"; }
# The database of the embedded PostgreSQL.
inside() { PGHOST=$("$harness/sidecar.sh" socket "$node") PGPORT=5432 PGUSER=postgres PGDATABASE=postgres "$@"; }
ask() { curl -s -m 20 "$@"; }
status() { curl -s -m 20 -o /dev/null -w '%{http_code}' "$@"; }
metric() { ask "$url/metrics" | awk -v name="$1" '$1 == name { print $2 }'; }
shows() { [ "$(metric "$1")" = "$2" ]; }
is_ready() { [ "$(status "$url/readyz")" = "$1" ]; }

start || bail_out "vecextd does not start"

# ---- PostgreSQL goes and comes ----

is "$(metric postgres_up)" 1 "metrics say that PostgreSQL answers"
at_least "$(metric storage_free_bytes)" 1000000 "and how much room there is"
data=$(dirname "$("$harness/sidecar.sh" socket "$node")")/data
mv "$data/global/pg_control" "$data/away"
kill -9 "$(head -n 1 "$data/postmaster.pid")"
ok "without PostgreSQL it is not ready" wait_until 300 quietly is_ready 503
is "$(metric postgres_up)" 0 "which metrics say, too"
mv "$data/away" "$data/global/pg_control"
ok "with it, it is again" wait_until 300 quietly is_ready 200
is "$(metric postgres_up)" 1 "so do metrics"

# ---- metrics read no table ----

ask -X PUT "$url/collections/c" -d '{"vectors":{"size":2,"distance":"Dot"}}' >/dev/null
ask -X PUT "$url/collections/c/index?wait=true" -d '{"field_name":"n","field_schema":"integer"}' >/dev/null
ask -X PUT "$url/collections/c/points?wait=true" -d '{"points":[{"id":1,"vector":[1,2],"payload":{"n":1}},{"id":2,"vector":[2,1]}]}' >/dev/null
table=qdrant_storage.$(inside sql "SELECT table_name FROM qdrant_storage.collection_sizes WHERE name = 'c'")
# hold MODE: locks the table until release.
hold() {
	inside sql "SET application_name = 'holder'; BEGIN; LOCK TABLE $table IN $1 MODE; SELECT pg_sleep(600)" >/dev/null 2>&1 &
	wait_until 300 quietly is_held
}
is_held() { [ "$(inside sql "SELECT count(*) FROM pg_locks WHERE relation = '$table'::regclass AND granted AND pid = (SELECT pid FROM pg_stat_activity WHERE application_name = 'holder')")" = 1 ]; }
release() { inside sql "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'holder'" >/dev/null; }
ok "somebody locks a table" hold "ACCESS EXCLUSIVE"
is "$(metric 'collection_points{id="c"}')" 2 "metrics come nevertheless"
release
like "$(ask "$url/collections/c")" '"n":\{"data_type":"integer","points":1\}' "the collection's description counts values"

# ---- a build that fails ----

rebuild() { ask -X PATCH "$url/collections/c" -d "{\"hnsw_config\":{\"m\":$1}}"; }
invalid_indexes() { inside sql "SELECT count(*) FROM pg_index WHERE indrelid = '$table'::regclass AND NOT indisvalid"; }
is_building() { [ "$(invalid_indexes)" = 1 ]; }
is "$(metric 'collection_failed_optimizations{id="c"}')" 0 "no build has failed"
ok "a build that waits for a transaction" hold "ROW EXCLUSIVE"
rebuild 24 >/dev/null
ok "has begun" wait_until 300 quietly is_building
inside sql "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'vecextd index builds'" >/dev/null
release
ok "when it fails, metrics say so" wait_until 300 quietly shows 'collection_failed_optimizations{id="c"}' 1
like "$(log)" 'ERROR.* collection c: the index of vector "" could not be built.*canceling statement' "and the log"
is "$(invalid_indexes)" 0 "nothing of it is left"
rebuild 32 >/dev/null
ok "until another succeeds" wait_until 300 quietly shows 'collection_failed_optimizations{id="c"}' 0

# ---- the package of the extension was upgraded ----

version=$(sed -n "s/^default_version = '\(.*\)'/\1/p" "$repo/vecext.control")
script=$("$STAGE_BIN/pg_config" --sharedir)/extension/vecext--0.0.9--$version.sql
echo "COMMENT ON EXTENSION vecext IS 'updated';" >"$script"
trap 'rm -f "$script"; end_all' EXIT
# restart_from VERSION: as if that one had made the SQL objects.
restart_from() {
	local pid
	inside sql "UPDATE pg_extension SET extversion = '$1' WHERE extname = 'vecext'"
	pid=$("$harness/sidecar.sh" pid "$node")
	kill -TERM "$pid"
	wait_until 300 has_ended "$pid"
	start
}
extension() { inside sql "SELECT extversion, obj_description(oid) FROM pg_extension WHERE extname = 'vecext'"; }
ok "it starts on the objects of an older version" restart_from 0.0.9
is "$(extension)" "$version|updated" "and updates them"
like "$(log)" "extension vecext was updated from version 0.0.9 to $version" "which the log says"
ok "it starts on those of one that it cannot update" restart_from 99.0
like "$(extension)" "^99.0" "and leaves them"
like "$(log)" "WARN.* extension vecext stays at version 99.0, though $version is installed: .*no update path" "with a warning"

# ---- a database with the extension's other name ----

"$harness/sidecar.sh" stop "$node"
server_start existing fsync=off
sql "CREATE EXTENSION vector"
ok "it starts on a database that has the alias" start "VECEXT__POSTGRES__URL=host=$PGHOST port=$PGPORT user=postgres dbname=postgres"
is "$(sql "SELECT extname FROM pg_extension WHERE extname IN ('vecext', 'vector')")" vector "which stays"
is "$(status -X PUT "$url/collections/c" -d '{"vectors":{"size":2,"distance":"Dot"}}')" 200 "collections are made"
is "$(status -X PUT "$url/collections/c/points?wait=true" -d '{"points":[{"id":7,"vector":[1,2]}]}')" 200 "and filled"
like "$(ask -X POST "$url/collections/c/points/query" -d '{"query":[1,2]}')" '"id":7' "and searched"
done_testing
