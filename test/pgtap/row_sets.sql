-- The rows of a filter stay the same when their list outgrows work_mem and moves into a bitmap.
SELECT no_plan();

-- With 64 kB the list moves twice, and the last rows stay in it.
CREATE TABLE items (id int, payload jsonb, v vector(1)) WITH (fillfactor = 10);
INSERT INTO items SELECT i, jsonb_build_object('kept', i % 7 > 0), CASE WHEN i % 100 = 0 THEN ARRAY[i]::vector END
FROM generate_series(1, 32000) i;
CREATE INDEX ON items USING hnsw (v vector_l2_ops);
CREATE INDEX ON items USING gin (payload payload_bool_ops (path = 'kept'));
ANALYZE items;

SET work_mem = '64kB';
SET enable_seqscan = off;
SET enable_sort = off;
\set search 'SELECT id FROM items WHERE payload ~@ ''{"must": {"key": "kept", "match": {"value": true}}}'' ORDER BY v <-> ''[0]'' LIMIT 270'
PREPARE expected AS SELECT i FROM generate_series(100, 32000, 100) i WHERE i % 7 > 0 LIMIT 270;

CREATE FUNCTION explained(query text, line text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || query INTO plan;
	RETURN plan #> '{0,Plan,Plans,0}' ->> line;
END $$;

SET vecext.filter_strategy = exact;
SELECT is(explained(:'search', 'Rows in Bitmap')::int, 32000 - 32000 / 7, 'the set does not become lossy');
SELECT is(explained(:'search', 'Strategy'), 'exact over bitmap', 'a search reads the set');
SELECT results_eq(:'search', 'expected', 'it finds the rows of all pages');

SET vecext.filter_strategy = steered;
SELECT is(explained(:'search', 'Strategy'), 'graph, steered by bitmap', 'a search asks the set for single rows');
SELECT results_eq(:'search', 'expected', 'it finds the same rows');

SELECT * FROM finish();
