# models.sh: tables for the embeddings of models.sql. It sources lib.sh.
# shellcheck shell=bash source=test/server/inverted/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

load_models() { must -f "$repo/test/server/inverted/models.sql" "ANALYZE meaning"; }

# model_table ROWS [INDEXED] [PENDING_LIMIT]: items with those rows, and then its index. By default nobody merges it.
model_table() {
	must "DROP TABLE IF EXISTS items; CREATE TABLE items (id int, v vector(128)) WITH (vacuum_index_cleanup = on);
		INSERT INTO items $1;
		CREATE INDEX items_v ON items USING inverted (${2:-v vector_l2_ops}) WITH (pending_limit = ${3:-1000000})"
}
rows_of() { echo "SELECT * FROM embedded($1, ${3:-1}, $2)"; } # MODEL LAST [FIRST]
change_to() { echo "UPDATE items SET v = e.v FROM embedded($1, 1, 8000) e WHERE e.id = items.id"; }

# Between these two, VACUUM cannot remove the rows that die.
hold_snapshot() {
	PGAPPNAME=holder sql "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_sleep(600)" >/dev/null 2>&1 &
	eventually "count(*) = 1 FROM pg_stat_activity WHERE application_name = 'holder' AND wait_event = 'PgSleep'" ||
		bail_out "no snapshot is held"
}
end_snapshot() { must "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'holder'"; }

# as_new NAME MODEL [KEY]: a case that compares the searches with those of a new index.
as_new() { at_most "$(sql "SELECT excess($2, '${3:-v <->}')")" 2 "$1: a search costs about as much as in a new index"; }
segment_numbers() { sql "SELECT array_agg(s::text) FROM inverted_segments('items_v') s"; }
