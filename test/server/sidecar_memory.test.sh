#!/usr/bin/env bash
# sidecar_memory.test.sh: Qdrant's settings about memory give indexes their layout and placement,
# /memory reports the outcome, and a snapshot leaves searched pages in shared buffers.
. "$(dirname "$0")/../harness/tap.sh"

build_sidecar
server_start existing fsync=off jit=off shared_buffers=8MB shared_preload_libraries=vecext
trap '"$harness/sidecar.sh" stop "$tap_work/node"; tap_cleanup' EXIT

# restart [VARIABLE=VALUE ...]
restart() {
	"$harness/sidecar.sh" stop "$tap_work/node"
	port=$(free_port)
	"$harness/sidecar.sh" start "$tap_work/node" "$port" "VECEXT__POSTGRES__URL=host=$PGHOST port=$PGPORT dbname=postgres user=postgres" "$@" ||
		bail_out "vecextd does not start"
}
# call METHOD PATH [BODY]
call() {
	curl -sS --noproxy 127.0.0.1 --fail-with-body -X "$1" "http://127.0.0.1:$port/collections/$2" -H 'content-type: application/json' \
		${3:+--data-binary "$3"} || bail_out "$1 $2 fails"
}
# answer PATH SQL: an expression over the JSON `r` that a GET returns.
answer() { sql "SELECT $2 FROM (SELECT \$\$$(call GET "$1")\$\$::jsonb -> 'result' AS r) q"; }
# index COLLECTION VECTOR
index() {
	sql "SELECT format('qdrant_storage.c%s_s0_%s', number, v.column_name) FROM qdrant_storage.collections c
		JOIN qdrant_storage.vectors v ON v.collection = c.number WHERE c.name = '$1' AND v.name = '$2'"
}
placement() { sql "SELECT placement FROM relation_memory('$(index "$1" "$2")')"; }
layout() { sql "SELECT layout, exact, quantization, code_bits FROM hnsw_stats('$(index "$1" "$2")')"; }
# fill COLLECTION POINTS DIMENSIONS
fill() {
	sql "SELECT FROM setseed(0.5); SELECT json_build_object('points', json_agg(json_build_object('id', id, 'vector',
		ARRAY(SELECT round(random() * 99) FROM generate_series(1, $3) WHERE id > 0)))) FROM generate_series(1, $2) id" >"$tap_work/points"
	call PUT "$1/points?wait=true" "@$tap_work/points" >/dev/null
}
restart

# ---- settings ----

call PUT kinds '{"vectors": {
	"usual": {"size": 128, "distance": "Dot"},
	"disk": {"size": 128, "distance": "Cosine", "on_disk": true},
	"cold": {"size": 128, "distance": "Euclid", "memory": "cold", "on_disk": false, "hnsw_config": {"on_disk": true}},
	"cold_l1": {"size": 128, "distance": "Manhattan", "on_disk": true, "hnsw_config": {"on_disk": true}},
	"binary": {"size": 128, "distance": "Dot", "on_disk": true,
		"quantization_config": {"binary": {"encoding": "two_bits", "always_ram": true}}},
	"scalar": {"size": 128, "distance": "Dot", "on_disk": true, "quantization_config": {"scalar": {"type": "int8"}}},
	"l1": {"size": 128, "distance": "Manhattan", "on_disk": true, "quantization_config": {"binary": {}}},
	"wide_l1": {"size": 16000, "distance": "Manhattan", "on_disk": true},
	"wide": {"size": 16000, "distance": "Dot", "on_disk": true},
	"bytes": {"size": 128, "distance": "Cosine", "datatype": "uint8", "on_disk": true},
	"short": {"size": 4, "distance": "Dot", "on_disk": true},
	"multi": {"size": 32, "distance": "Dot", "on_disk": true, "multivector_config": {"comparator": "max_sim"}}},
	"sparse_vectors": {"unset": {}, "in_ram": {"index": {"on_disk": false}}, "on_disk": {"index": {"on_disk": true}}}}' >/dev/null
while read -r vector want; do
	is "$(layout kinds "$vector") $(placement kinds "$vector")" "$want" "the index of $vector"
done <<'CASES'
usual compact|int16|rabitq|4 cached
disk compact|heap|rabitq|4 cached
cold_l1 compact|heap|scalar|0 cold
binary compact|heap|rabitq|2 pinned
scalar compact|heap|scalar|0 cached
l1 compact|heap|scalar|0 cached
wide_l1 plain|float32|none|0 cached
wide compact|heap|rabitq|1 cached
bytes compact|heap|rabitq|4 cached
short plain|float32|none|0 cached
CASES
is "$(sql "SELECT metric FROM inverted_stats('$(index kinds cold)')") $(placement kinds cold)" "l2 cold" "all on disk gives lists"
others() { for vector in multi unset in_ram on_disk; do placement kinds "$vector"; done | xargs; }
is "$(others)" "cached cached pinned cold" "inverted indexes have placements too"
restart QDRANT__STORAGE__LOW_MEMORY_MODE=no_resident
is "$(others)" "cached cached cached cold" "no_resident pins nothing"
restart QDRANT__STORAGE__LOW_MEMORY_MODE=no_populate
is "$(others)" "cold cold cold cold" "no_populate loads nothing"
restart
is "$(others)" "cached cached pinned cold" "neither changes the collection"
call DELETE kinds >/dev/null

# ---- changes ----

call PUT moved '{"vectors": {"size": 600, "distance": "Euclid"}, "hnsw_config": {"ef_construct": 32}}' >/dev/null
fill moved 3000 600
file() { sql "SELECT pg_relation_filenode('$(index moved "")')"; }
before=$(file)
call PATCH moved '{"hnsw_config": {"memory": "cold"}}' >/dev/null
is "$(placement moved "") $(file) $(answer moved "r ->> 'status'")" "cold $before green" "a new placement builds nothing"
call PATCH moved '{"vectors": {"": {"on_disk": true}}, "hnsw_config": {"memory": "pinned"}}' >/dev/null
becomes green "vectors move to disk" answer moved "r ->> 'status'"
is "$(layout moved "")" "compact|heap|rabitq|4" "the new index is compact"
becomes pinned "and it gets its placement" placement moved ""
like "$(call POST moved/points/query '{"query": 7, "limit": 3}')" '"points":\[\{"id"' "it is searched"

# ---- the report ----

part() { echo "(r #>> '{vectors,0,$1}')::bigint"; }
at_most "$(answer moved/memory "$(part index,disk_bytes)::float8 / $(part storage,disk_bytes)")" 0.5 "the index is small beside its vectors"
becomes "t|t" "all of a pinned index is in memory" answer moved/memory \
	"$(part index,ram_bytes) = $(part index,disk_bytes), $(part index,expected_cache_bytes) = $(part index,disk_bytes)"
is "$(answer moved/memory "$(part storage,ram_bytes) + $(part storage,cached_bytes) BETWEEN 1 AND $(part storage,disk_bytes)")" t \
	"vectors in TOAST are counted"

# ---- snapshots ----

call PATCH moved '{"hnsw_config": {"memory": "cold"}}' >/dev/null
sql "CREATE EXTENSION pg_prewarm; CREATE TABLE searched AS SELECT repeat('x', 1000) FROM generate_series(1, 700);
	CREATE TABLE filler AS SELECT repeat('x', 1000) FROM generate_series(1, 14000)"
# The share of a searched table that is in shared buffers after three snapshots. Each one needs a
# sixteenth of the buffers. The filler makes sure that some are used less than the searched ones.
kept_after_snapshots() {
	sql "SELECT pg_prewarm('filler') FROM generate_series(1, 5); SELECT pg_prewarm('searched') FROM generate_series(1, 5)" >/dev/null
	for _ in 1 2 3; do call POST moved/snapshots >/dev/null; done
	sql "SELECT buffered_bytes::float8 / bytes FROM relation_memory('searched')"
}
at_least "$(kept_after_snapshots)" 0.95 "snapshots evict no searched pages"

# ---- a database of an earlier build; vecextd looks for functions when it connects ----

sql "ALTER EXTENSION vecext DROP FUNCTION reuse_buffers; DROP FUNCTION reuse_buffers"
restart
at_most "$(kept_after_snapshots)" 0.5 "without reuse_buffers they do"
sql "ALTER EXTENSION vecext DROP FUNCTION relation_memory; DROP FUNCTION relation_memory"
restart
is "$(answer moved/memory "$(part index,disk_bytes) > 0, $(part index,ram_bytes)")" "t|0" "without the functions there are still sizes"
like "$(call POST moved/snapshots)" '"status":"ok"' "and snapshots"

# ---- several shards ----

call PUT sharded '{"vectors": {"size": 32, "distance": "Dot"}, "shard_number": 2, "hnsw_config": {"m": 0, "memory": "pinned"}}' >/dev/null
first=$(index sharded "")
second=${first/_s0_/_s1_}
has_options() { sql "SELECT count(*) FROM pg_class WHERE oid = to_regclass('$1') AND reloptions @> '{placement=pinned,$2}'"; }
# A lock on the second shard stops the build there. Its holder has no snapshot, for which the first shard would wait.
while read -r option change; do
	exec 8> >(PGAPPNAME=holder psql -Xq)
	echo "BEGIN; LOCK ${second%_*} IN SHARE UPDATE EXCLUSIVE MODE;" >&8
	becomes 1 "the second shard is locked" sql "SELECT count(*) FROM pg_stat_activity
		WHERE application_name = 'holder' AND state = 'idle in transaction' AND query LIKE 'LOCK%'"
	call PATCH sharded "$change" >/dev/null
	becomes 1 "$option: the first shard's new index has its placement" has_options "$first" "$option"
	is "$(has_options "$second" "$option")" 0 "$option: while the second shard waits"
	exec 8>&-
	becomes green "$option: the build ends" answer sharded "r ->> 'status'"
	is "$(has_options "$second" "$option")" 1 "$option: the second shard has the placement too"
done <<'CHANGES'
m=16 {"hnsw_config": {"m": 16}}
exact=heap {"vectors": {"": {"on_disk": true}}}
CHANGES
done_testing
