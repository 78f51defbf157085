#!/usr/bin/env bash
# sidecar_backup.test.sh: the commands of docs/operations/backup.md: pg_dump of a
# running sidecar's database, restored into another PostgreSQL, is served by a sidecar
# there, with the same answers, indexes and numbering of operations; and the way back into
# the sidecar that it came from.
. "$(dirname "$0")/../harness/tap.sh"

build_sidecar
port=$(free_port)
before=http://127.0.0.1:$port after=http://127.0.0.1:$((port + 1))
end_all() {
	"$harness/sidecar.sh" stop "$tap_work/before"
	"$harness/sidecar.sh" stop "$tap_work/after"
	tap_cleanup
}
trap end_all EXIT
"$harness/sidecar.sh" start "$tap_work/before" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off VECEXT__POSTGRES__SHARED_BUFFERS_MB=32 ||
	bail_out "vecextd does not start"

# documented N: the N-th block of commands there, for the socket of this test, without
# those that start the service.
documented() {
	sed -n '/^## The database/,$p' "$repo/docs/operations/backup.md" |
		awk -v block="$1" '/^```sh$/ { shown = ++n == block; next } /^```$/ { shown = 0 } shown' |
		sed -E "/^(vecextd|sudo systemctl) /d; s|^sudo ||; s|/var/lib/vecextd/storage/postgres/socket|$socket|; s|backup\.[a-z]+|$tap_work/&|g"
}
documented_runs() { PATH=$STAGE_BIN:$PATH ok "$2" bash -e -c "$(documented "$1")"; }

points=$(scaled 500)
ok "a sidecar is filled" python3 "$repo/test/e2e/python/migration_data.py" load "$before" "$points"
socket=$("$harness/sidecar.sh" socket "$tap_work/before")
documented_runs 1 "its database is dumped"

server_start other fsync=off
sql "CREATE ROLE vecextd LOGIN"
documented_runs 3 "an empty database takes it"
export PGDATABASE=vectors
is "$(sql "SELECT count(*) FROM qdrant.plain")" "$points" "psql sees the points"
is "$(sql "SELECT count(*) > 0 FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am a ON a.oid = relam WHERE amname = 'hnsw' AND indisvalid")" t "indexes are built"
"$harness/sidecar.sh" start "$tap_work/after" $((port + 1)) "VECEXT__POSTGRES__URL=host=$PGHOST port=$PGPORT user=vecextd dbname=vectors" ||
	bail_out "vecextd does not start on the restored database"

# answer URL ROUTE BODY: without the time it took.
answer() { curl -s -m 30 -X POST "$1/$2" -d "$3" | sed 's/,"time":.*//'; }
same() {
	local wanted
	wanted=$(answer "$before" "$1" "$2")
	like "$wanted" '"result":' "$3: the first sidecar answers"
	is "$(answer "$after" "$1" "$2")" "$wanted" "and the second one the same"
}
vector="[$(seq -s, 24)]"
same collections/plain/points/query "{\"query\": $vector, \"limit\": 5, \"with_payload\": true, \"params\": {\"exact\": true}}" "a search"
same collections/production/points/query "{\"query\": $vector, \"limit\": 3, \"filter\": {\"must\": [{\"key\": \"city\", \"match\": {\"value\": \"Berlin\"}}]}}" "one through an alias, filtered by an indexed field"
same collections/named/points/scroll '{"limit": 7, "with_vector": true}' "pages of points"
write() { curl -s -m 30 -X PUT "$1/collections/plain/points?wait=true" -d "{\"points\": [{\"id\": 1, \"vector\": $vector}]}" | sed 's/,"time":.*//'; }
wanted=$(write "$before")
like "$wanted" '"operation_id":[0-9]+' "an operation has a number"
is "$(write "$after")" "$wanted" "which goes on from where the backup was"

# ---- the way back ----

like "$(curl -s -m 30 -X DELETE "$before/collections/named")" '"result":true' "a collection is lost"
documented_runs 2 "the service's own database takes the backup"
process=$("$harness/sidecar.sh" pid "$tap_work/before")
kill -TERM "$process"
wait_until 300 has_ended "$process"
"$harness/sidecar.sh" start "$tap_work/before" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off || bail_out "vecextd does not start again"
same collections/named/points/scroll '{"limit": 7, "with_vector": true}' "what was lost"
done_testing
