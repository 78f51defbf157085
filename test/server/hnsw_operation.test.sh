#!/usr/bin/env bash
# hnsw_operation.test.sh: what administrators do to tables that have hnsw indexes: VACUUM
# with parallel workers, logical replication into them, transactions that are prepared,
# and wal_level = minimal, under which what a transaction creates is not logged.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"

server_start operation fsync=off jit=off autovacuum=off wal_level=logical max_worker_processes=16 max_prepared_transactions=5 \
	min_parallel_index_scan_size=0 max_parallel_maintenance_workers=4
hnsw_prepare

# ---- VACUUM with parallel workers ----

layout rounded
hnsw_table 400 "pending_limit = 100000"
sql "CREATE INDEX items_w ON items USING hnsw (v vector_cosine_ops) WITH (layout = compact, exact = heap, pending_limit = 100000);
	CREATE INDEX items_x ON items USING hnsw (v vector_l2_ops) WITH (quantization = scalar, pending_limit = 100000)"
for round in 1 2; do
	sql "DELETE FROM items WHERE id % 3 = $round;
		INSERT INTO items (id, seed, v) SELECT seed, seed, new_value(seed) FROM generate_series($round * 1000, $round * 1000 + 200) AS seed"
	like "$(psql -XAtq -c "VACUUM (PARALLEL 4, VERBOSE, INDEX_CLEANUP on) items" 2>&1)" 'launched [1-4] parallel vacuum workers? for index vacuuming' \
		"VACUUM has parallel workers"
	for index in items_v items_w items_x; do
		hnsw_clean "$index, vacuumed by workers" $index
		is "$(sql "SELECT rows, pending_rows, deleted_nodes FROM hnsw_stats('$index')")" "$(sql "SELECT count(*) FROM items")|0|0" \
			"$index: it has each row"
	done
done

# ---- logical replication ----

# Rows are found by their vectors, too: there is no key.
sql "CREATE DATABASE copy"
create="CREATE TABLE documents (title text, v vector(3), h halfvec(3), s sparsevec(5), b bit(4))"
sql "$create; ALTER TABLE documents REPLICA IDENTITY FULL; CREATE PUBLICATION published FOR TABLE documents;
	INSERT INTO documents SELECT 'copied ' || i, ARRAY[i, 1, 1], ARRAY[1, i, 1], '{1:1}/5', B'0101' FROM generate_series(1, 100) i"
sql "SELECT pg_create_logical_replication_slot('subscribed', 'pgoutput')" >/dev/null
sql -d copy "CREATE EXTENSION vecext; $create"
sql -d copy "CREATE INDEX documents_v ON documents USING hnsw (v vector_l2_ops) WITH (pending_limit = 20);
	CREATE INDEX documents_h ON documents USING hnsw (h halfvec_l2_ops) WITH (pending_limit = 0)"
sql -d copy "CREATE SUBSCRIPTION subscribed CONNECTION 'host=$PGHOST port=$PGPORT user=$PGUSER dbname=$PGDATABASE' PUBLICATION published
	WITH (create_slot = false, binary = true)" 2>/dev/null
sql "INSERT INTO documents SELECT 'streamed ' || i, ARRAY[i, 2, 2], ARRAY[2, i, 2], '{2:1}/5', B'0110' FROM generate_series(1, 100) i;
	UPDATE documents SET v = v + '[0,0,5]' WHERE title LIKE '% 1_';
	DELETE FROM documents WHERE title LIKE '% 2_'"
content="SELECT count(*), md5(string_agg(d::text, ';' ORDER BY title)) FROM documents d"
wait_until 60 prints "$(sql "$content")" sql -d copy "$content"
is "$(sql -d copy "$content")" "$(sql "$content")" "a subscriber gets what is inserted, updated and deleted"
for index in documents_v documents_h; do
	no_rows -d copy "SELECT * FROM hnsw_check('$index', exclusive => true) WHERE level = 'error'" "$index: the subscriber's index is clean"
done
is "$(sql -d copy "SET enable_seqscan = off; SELECT title FROM documents ORDER BY v <-> '[15,2,7]' LIMIT 1")" "streamed 15" "and finds an updated row"
sql -d copy "ALTER SUBSCRIPTION subscribed DISABLE; ALTER SUBSCRIPTION subscribed SET (slot_name = NONE); DROP SUBSCRIPTION subscribed" 2>/dev/null

# ---- prepared transactions ----

for options in "pending_limit = 10" "pending_limit = 0"; do
	hnsw_table 100 "$options"
	for id in 1 2; do
		sql "BEGIN; INSERT INTO items (id, seed, v) SELECT seed, seed, new_value(seed) FROM generate_series($id * 1000, $id * 1000 + 30) AS seed;
			DELETE FROM items WHERE id % 10 = $id; PREPARE TRANSACTION 'prepared $id'"
	done
	ok "$options: others insert and merge beside prepared transactions" sql "SET statement_timeout = '60s';
		INSERT INTO items (id, seed, v) SELECT seed, seed, new_value(seed) FROM generate_series(5000, 5030) AS seed; SELECT hnsw_merge('items_v')"
	sql "COMMIT PREPARED 'prepared 1'"
	sql "ROLLBACK PREPARED 'prepared 2'"
	sql "VACUUM (INDEX_CLEANUP on) items"
	hnsw_clean "$options, prepared transactions"
	is "$(sql "SELECT rows FROM hnsw_stats('items_v')")" "$(sql "SELECT count(*) FROM items")" "$options: with the rows of the one that was committed"
done
is "$(grep -cE 'PANIC|TRAP|signal [0-9]+|server process .* was terminated' "$(server_log operation)")" 0 "no process died"

# ---- wal_level = minimal ----

minimal=(jit=off autovacuum=off wal_level=minimal max_wal_senders=0)
for threshold in 0 1GB; do # synced when the transaction ends, or logged then
	server_start minimal "${minimal[@]}" wal_skip_threshold=$threshold
	hnsw_prepare
	for name in rounded lone apart; do
		layout $name
		sql "DROP TABLE IF EXISTS items; SELECT define_layout('$column_type', '$operator', \$\$$value\$\$)" >/dev/null 2>&1
		sql "BEGIN; CREATE TABLE items (id bigint PRIMARY KEY, seed bigint, v $column_type);
			INSERT INTO items SELECT seed, seed, new_value(seed) FROM generate_series(1, 200) AS seed;
			CREATE INDEX items_v ON items USING hnsw (v $opclass) WITH (pending_limit = 30${index_options:+, $index_options});
			INSERT INTO items SELECT seed, seed, new_value(seed) FROM generate_series(201, 300) AS seed; COMMIT"
		server_crash minimal
		server_start minimal "${minimal[@]}" wal_skip_threshold=$threshold
		hnsw_clean "$name, wal_skip_threshold = $threshold, after a crash"
		is "$(sql "SELECT rows + pending_rows FROM hnsw_stats('items_v')")" 300 "$name, wal_skip_threshold = $threshold: with all rows"
	done
	server_stop minimal
done
done_testing
