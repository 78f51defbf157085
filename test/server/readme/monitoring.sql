-- monitoring.sql: indexes for the query of docs/operations/monitoring.md. It must leave out two of them,
-- which cannot be asked: one that is not valid and one of another session.
CREATE EXTENSION vecext;
CREATE TABLE items (embedding vector(3));
CREATE INDEX items_hnsw ON items USING hnsw (embedding vector_l2_ops);
CREATE INDEX items_ivfflat ON items USING ivfflat (embedding vector_l2_ops);
CREATE INDEX items_invalid ON items USING hnsw (embedding vector_l2_ops);
UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'items_invalid'::regclass;
\setenv PGDATABASE :DBNAME
\! psql -Xqc "CREATE TEMP TABLE other (v vector(3)); CREATE INDEX ON other USING hnsw (v vector_l2_ops)" -c "SELECT pg_sleep(600)" >/dev/null 2>&1 &
DO $$ BEGIN
	WHILE NOT EXISTS (SELECT FROM pg_class WHERE relpersistence = 't' AND relkind = 'i') LOOP
		PERFORM pg_sleep(0.1);
	END LOOP;
END $$;
