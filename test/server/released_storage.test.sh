#!/usr/bin/env bash
# released_storage.test.sh: what the released version stored opens whole and answers rightly.
# That version writes collections and, in a second database, a user's own tables and indexes.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/old_version.sh"

build_old_version 00bc8a8
node=$tap_work/node
port=$(free_port)
export PYTHONPATH=$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1

# With so few points the planner would read no index.
start_node() {
	"$harness/sidecar.sh" start "$node" "$port" VECEXT__POSTGRES__SHARED_BUFFERS_MB=64 \
		VECEXT__POSTGRES__SETTINGS__{FSYNC,AUTOVACUUM,ENABLE_SEQSCAN,JIT}=off \
		VECEXT__POSTGRES__SETTINGS__MAX_PREPARED_TRANSACTIONS=1 || bail_out "vecextd does not start"
}

# eventually COMMAND...
eventually() { wait_until 120 "$@" || bail_out "waited in vain for: $*"; }

is_dead() { ! ps -o stat= -p "$1" | grep -qv Z; }
holds() { [ "$(sql "SELECT $1")" = t ]; }
scenario() { python3 "$repo/test/e2e/indexed_values/indexed_values.py" "http://127.0.0.1:$port" "$1"; }

# end_node SIGNAL: keeps the storage.
end_node() {
	local pid
	pid=$("$harness/sidecar.sh" pid "$node")
	kill "-$1" "$pid"
	eventually is_dead "$pid"
}

# check_tables WHEN USES_PARTIAL_INDEX
check_tables() {
	local low_z="payload ~@ '{\"must\": {\"key\": \"z\", \"range\": {\"lte\": 9007199254740992}}}'"
	is "$(sql -d own "TABLE failed_tests" 2>&1)" "" "$1: payload indexes find the right rows"
	is "$(sql -d own "SELECT samples, plan ~ 'docs_partial' FROM samples_found(\$\$$low_z\$\$)")" "1|$2" \
		"$1: a partial index is read only when it is right"
	is "$(sql -d own "SELECT payload_facet('docs_u', 9) = payload_facet(payload, 'u', 'uuid', 9) FROM docs")" t "$1: facets agree"
	is "$(sql -d own "SELECT sum(graph_faults(name)) FROM layouts")" 0 "$1: hnsw indexes are whole"
}

build_sidecar
"$harness/sidecar.sh" stop "$node"
trap '"$harness/sidecar.sh" stop "$node"; tap_cleanup' EXIT
PGHOST=$("$harness/sidecar.sh" socket "$node")
export PGHOST PGPORT=5432 PGUSER=postgres PGDATABASE=postgres

STAGE_BIN=$old_stage_bin VECEXTD=$old_vecextd start_node
ok "the released sidecar writes collections" scenario write
sql "CREATE DATABASE own"
ok "the released extension writes tables" psql -Xq -v ON_ERROR_STOP=1 -d own -f "$repo/test/server/released_storage/write.sql"
at_least "$(sql -d own "SELECT count(*) FROM failed_tests")" 10 "its answers differ from today's"
# A concurrent build waits for this transaction, which outlives restarts. It locks no view,
# because the upgrade replaces views before it serves.
tables=$(sql "SELECT string_agg(DISTINCT indrelid::regclass::text, ', ') FROM qdrant_storage.collection_indexes, pg_index
	WHERE indexrelid = to_regclass('qdrant_storage.' || index_name) AND payload_field IS NOT NULL")
sql "BEGIN; LOCK $tables IN ROW EXCLUSIVE MODE; PREPARE TRANSACTION 'delay'"
files="SELECT pg_relation_filenode('qdrant_storage.' || index_name) FROM qdrant_storage.collection_indexes"
old_files=$(sql "SELECT ARRAY($files WHERE payload_field IN ('u', 'd', 't'))")
n_indexes=$(sql "SELECT count(*) FROM qdrant_storage.collection_indexes")
end_node TERM

start_node
eventually holds "bool_or(NOT is_valid) FROM qdrant_storage.collection_indexes"
adopt during_rebuild scenario read
ok "points are written during the rebuild" scenario write
end_node KILL
start_node
adopt after_crash scenario read
sql "ROLLBACK PREPARED 'delay'"
ok "the rebuild ends" scenario wait
adopt after_rebuild scenario read
is "$(sql "SELECT ARRAY($files) && '$old_files'")" f "indexes with old keys were replaced"
is "$(sql "SELECT min(key_version) FROM qdrant_storage.payload_indexes")" 2 "the catalog says so"
is "$(sql "SELECT count(*), bool_and(is_valid) FROM qdrant_storage.collection_indexes")" "$n_indexes|t" "no unfinished index stays"

is "$(sql -d own "SELECT extversion FROM pg_extension WHERE extname = 'vecext'")" 0.1.0 "the user's database is not updated yet"
check_tables "new library" f
ok "more rows" sql -d own "CALL write_more()"
check_tables "old and new keys" f
ok "VACUUM" sql -d own "VACUUM"
check_tables "no pending rows" f
ok "the extension is updated" sql -d own "ALTER EXTENSION vecext UPDATE"
is "$(sql -d own "SELECT count(*) FROM layouts, hnsw_recall_curve(name || '_v_idx')")" 0 "old indexes have no recall curve"
ok "they are measured" sql -d own "SELECT hnsw_measure(name || '_v_idx') FROM layouts"
at_least "$(sql -d own "SELECT min(coalesce(expected_recall, 0)) FROM layouts, hnsw_stats(name || '_v_idx')")" 0.95 "and then have one"
check_tables "updated" t
is "$(sql -d own "SELECT count(*) FROM docs WHERE lacks_low_z(payload)")" \
	"$(sql -d own "SELECT count(*) FILTER (WHERE lacks_low_z(payload)) FROM docs")" "an index on a user's function is rebuilt too"
ok "REINDEX" sql -d own "REINDEX TABLE docs"
check_tables "rebuilt" t
done_testing
