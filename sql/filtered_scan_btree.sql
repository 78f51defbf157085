-- Vector Search reads the rows of one B-tree without a TIDBitmap. It finds what a sort finds, and
-- EXPLAIN counts the same rows, whether they come in the table's order or not, and however many they are.
SET max_parallel_workers_per_gather = 0;
SET jit = off;
CREATE TABLE listed (id int, key int, v vector(1)) WITH (fillfactor = 10);
INSERT INTO listed SELECT i, CASE WHEN i % 3 = 0 THEN 0 ELSE i * 7919 % 997 END, ARRAY[i] FROM generate_series(1, 6000) i;
CREATE INDEX ON listed USING hnsw (v vector_l2_ops) WITH (m = 2, ef_construction = 4);
CREATE INDEX listed_key ON listed (key);
ANALYZE listed;
SELECT pg_relation_size('listed') > 256 * current_setting('block_size')::int AS blocks_need_two_bytes;
SET vecext.filter_strategy = exact;
SET enable_sort = off;
CREATE FUNCTION read_listed(condition text, OUT matches bigint, OUT from_index int, OUT members int, OUT as_sorted bool)
LANGUAGE plpgsql AS $$
DECLARE
	search constant text := format('SELECT id FROM listed WHERE %s ORDER BY (v <-> ''[3000.25]'') %%s LIMIT 100', condition);
	plan jsonb;
BEGIN
	EXECUTE 'SELECT count(*) FROM listed WHERE ' || condition INTO matches;
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || format(search, '') INTO plan;
	from_index := jsonb_path_query_first(plan, 'strict $.** ? (@."Index Name" == "listed_key")."Actual Rows"')::int;
	members := jsonb_path_query_first(plan, 'strict $.** ? (exists (@."Rows in Bitmap"))."Rows in Bitmap"')::int;
	EXECUTE format('SELECT ARRAY(%s) = ARRAY(%s)', format(search, ''), format(search, '+ 0 * id')) INTO as_sorted;
END $$;
SELECT condition, listed.* FROM unnest(ARRAY['key = 5', 'key = 0', 'key BETWEEN 1 AND 200', 'key IN (900, 5, 70, 5)',
	'key = -1', 'key = (SELECT 7)', 'key = (SELECT NULL::int)']) AS condition, read_listed(condition) AS listed;
-- Far more rows match than the planner expects, and than the list may hold.
SET work_mem = '64kB';
-- The scan begins again for a TIDBitmap, and EXPLAIN shows the mean of both runs.
SELECT matches, members, as_sorted FROM read_listed('key = (SELECT 0)');
RESET work_mem;
-- Each row of a join has its own key.
SELECT wanted, ARRAY(SELECT id FROM listed WHERE key = wanted ORDER BY v <-> '[3000.25]' LIMIT 3) AS nearest
FROM unnest('{5, 0, NULL, 5, 6}'::int[]) AS wanted;
DROP FUNCTION read_listed;
DROP TABLE listed;
