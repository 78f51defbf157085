-- many_partitions.sql: a search of many small partitions reads few of them, and returns what a sort does.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.3); END';
CREATE FUNCTION embedding(i int) RETURNS vector
	RETURN ARRAY(SELECT 0.3 * sin((i % 7 + 1) * j * j) + random() - 0.5 FROM generate_series(1, 128) j)::vector;
CREATE TABLE note (id int, part int, v vector(128)) PARTITION BY LIST (part);
SELECT format('CREATE TABLE note_%s PARTITION OF note FOR VALUES IN (%1$s) WITH (autovacuum_enabled = off)', i)
FROM generate_series(0, 24) i \gexec
INSERT INTO note SELECT i, i % 24, embedding(i) FROM generate_series(1, 3000) i;
CREATE INDEX ON note USING hnsw (v vector_cosine_ops);
CREATE INDEX ON note USING hnsw (v vector_l2_ops);
CREATE INDEX ON note USING hnsw (v vector_ip_ops);
CREATE TABLE query AS SELECT i AS n, embedding(i) AS q FROM generate_series(1, 3) i;
CREATE TABLE shown AS SELECT id FROM note WHERE id % 5 > 1;
ALTER TABLE shown ADD PRIMARY KEY (id);
ANALYZE note, query, shown;
CREATE VIEW part_index AS SELECT indexrelid AS index FROM pg_index JOIN pg_inherits ON inhrelid = indrelid WHERE inhparent = 'note'::regclass;
DO 'BEGIN PERFORM hnsw_prewarm(index) FROM part_index; END';
SELECT is(count(*), 72::bigint, 'each copy takes less than 128 kB')
FROM part_index, hnsw_copy_stats(index) WHERE state = 'ready' AND bytes < 128 * 1024;

-- CREATE TABLE AS allows a parallel plan.
CREATE FUNCTION ids(statement text, OUT ids int[]) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE 'CREATE TABLE result AS ' || statement;
	ids := ARRAY(SELECT id FROM result);
	DROP TABLE result;
END $$;
CREATE FUNCTION exact_ids(statement text) RETURNS int[] SET enable_indexscan = off RETURN ids(statement);
CREATE FUNCTION plan_of(statement text, OUT plan jsonb) LANGUAGE plpgsql
	AS $$BEGIN EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || statement INTO plan; END$$;
CREATE FUNCTION skipped(statement text) RETURNS int
	RETURN jsonb_array_length(jsonb_path_query_array(plan_of(statement), 'strict $.**."Least Distance"'));

CREATE TABLE trial AS SELECT name, fewest_skipped, format('SELECT id FROM ' || clauses, q) AS statement FROM query, (VALUES
	('cosine', 15, 'note ORDER BY v <=> %L LIMIT 5'),
	('L2', 15, 'note ORDER BY v <-> %L LIMIT 5'),
	('inner product', 15, 'note ORDER BY v <#> %L LIMIT 5'),
	('similarity', 15, 'note ORDER BY 1 - (v <=> %L) DESC LIMIT 5'),
	('OFFSET', 5, 'note ORDER BY v <=> %L LIMIT 5 OFFSET 7'),
	('a second key', 10, 'note ORDER BY v <=> %L, id LIMIT 5'),
	('a filter', 10, 'note WHERE id %% 5 <> 0 ORDER BY v <=> %L LIMIT 5'),
	('a filter that keeps nearly nothing', 0, 'note WHERE sign(id %% 1001) <> 1 ORDER BY v <=> %L LIMIT 5'),
	('a join', 5, 'note JOIN shown USING (id) ORDER BY v <=> %L LIMIT 5'),
	('row locks', 15, 'note ORDER BY v <=> %L LIMIT 5 FOR SHARE'),
	('rescans', 5, 'query, LATERAL (SELECT id FROM note ORDER BY v <=> q + %L LIMIT 3) s ORDER BY n, id'),
	('pruning', 5, 'query, LATERAL (SELECT id FROM note WHERE part > 3 * n ORDER BY v <=> %L LIMIT 2) s ORDER BY n, id')
) t(name, fewest_skipped, clauses);
CREATE FUNCTION equals_sort(state text, names text = '') RETURNS SETOF text BEGIN ATOMIC
	SELECT is(array_agg(ids(statement)::text), array_agg(exact_ids(statement)::text), format('%s: %s', state, name))
	FROM trial WHERE name ~ names GROUP BY name ORDER BY name;
END;

SELECT equals_sort('built');
SELECT cmp_ok(min(skipped(statement)), '>=', fewest_skipped, name || ' skips partitions')
FROM trial WHERE fewest_skipped > 0 GROUP BY name, fewest_skipped ORDER BY name;

BEGIN;
SELECT format('SET LOCAL %I = on', name) FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query') \gexec
SELECT equals_sort('in a parallel worker', 'cosine');
COMMIT;

DELETE FROM note WHERE id IN (SELECT unnest(ARRAY(SELECT id FROM note ORDER BY v <=> q LIMIT 8)) FROM query);
INSERT INTO note SELECT -n, 21 + n, q FROM query;
SELECT equals_sort('with dead and pending rows');

SET hnsw.target_recall = 1;
SELECT equals_sort('exact', 'cosine|L2|product');
SELECT cmp_ok(min(skipped(statement)), '>=', 5, 'an exact search skips partitions') FROM trial WHERE name = 'cosine';
RESET hnsw.target_recall;

INSERT INTO note VALUES (-10, 5, NULL), (-11, 6, array_fill(0, '{128}')), (-12, 7, array_fill(1e30, '{128}')),
	(-13, 8, array_fill(-1e30, '{128}'));
SELECT equals_sort('with rows outside the indexes', 'similarity|product');

ALTER TABLE note ENABLE ROW LEVEL SECURITY;
CREATE POLICY most ON note USING (id % 5 <> 0);
SET ROLE pg_read_all_data;
SELECT max(skipped(statement)) AS skipped FROM trial WHERE name = 'cosine' \gset
RESET ROLE;
SELECT is(:skipped, 0, 'EXPLAIN tells no distance of hidden rows');

DROP VIEW part_index;
DROP TABLE note;
SELECT * FROM finish();
