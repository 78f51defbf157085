-- The inverted index of multivectors: plans, filters, NULL, bounds, limits and administration.
\pset format unaligned
\pset tuples_only on
\set VERBOSITY terse

-- Codes hold -1, 0 and 1 without error, so comparing all codes gives the exact order.
CREATE FUNCTION made(seed int, rows int) RETURNS multivec IMMUTABLE LANGUAGE sql
	RETURN ARRAY(SELECT ARRAY(SELECT abs(hashint4(seed * 10000 + r * 10 + i)) % 3 - 1 FROM generate_series(1, 9) i)
		FROM generate_series(1, rows) r)::multivec;
CREATE TABLE t (id int PRIMARY KEY, part int, v multivec(9), h multivec(9, half));
INSERT INTO t SELECT id, id % 10, v, v FROM generate_series(1, 800) id,
	LATERAL (SELECT CASE WHEN id % 200 <> 0 THEN made(id, 1 + id % 7) END) made (v);
CREATE INDEX t_v ON t USING inverted (v);
CREATE INDEX t_h ON t USING inverted (h multivec_cosine_ops);
CREATE INDEX ON t (part);
INSERT INTO t SELECT id, id % 10, v, v FROM generate_series(801, 900) id,
	LATERAL (SELECT CASE WHEN id <> 850 THEN made(id, 3) END) made (v);
ANALYZE t;
SELECT metric, segments, rows, pending_rows, terms, postings, centroid_cosine BETWEEN 0.7 AND 1 FROM inverted_stats('t_v');

-- Returns how a statement is run, its number of rows, and whether a plan without indexes gives the same.
CREATE FUNCTION try(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
	got text[];
	expected text[];
BEGIN
	statement := replace(statement, '$q', quote_literal(made(1000, 40)));
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT json) ' || statement INTO plan;
	EXECUTE format('SELECT ARRAY(SELECT r::text FROM (%s) r)', statement) INTO got;
	SET LOCAL enable_indexscan = off;
	EXECUTE format('SELECT ARRAY(SELECT r::text FROM (%s) r)', statement) INTO expected;
	RESET enable_indexscan;
	RETURN concat_ws(', ', coalesce(jsonb_path_query_first(plan, 'strict $.** ? (@."Searches" > 0)."Strategy"') #>> '{}',
		CASE WHEN plan::text ~ '"Index Name": "t_[vh]"' THEN 'plain scan' ELSE 'no index' END),
		cardinality(got), CASE WHEN got = expected THEN 'equal' ELSE 'DIFFERENT' END);
END $$;

-- Small results would otherwise be sorted.
SET enable_sort = off;
SELECT statement, try(statement) FROM unnest(ARRAY[
	'SELECT v <#> $q FROM t ORDER BY 1 LIMIT 10',
	'SELECT h <=> $q FROM t ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t ORDER BY 1 LIMIT 10 OFFSET 100',
	'SELECT v <#> $q FROM t ORDER BY 1 LIMIT 1000',
	'SELECT id, v <#> $q FROM t ORDER BY 2, 1 LIMIT 15',
	'SELECT v <#> $q FROM t ORDER BY 1 FETCH FIRST 3 ROWS WITH TIES',
	'SELECT v <#> $q FROM t ORDER BY 1 NULLS FIRST LIMIT 10',
	'SELECT -(v <#> $q) FROM t ORDER BY 1 DESC LIMIT 10',
	'SELECT -(v <#> $q) FROM t WHERE v IS NOT NULL ORDER BY 1 DESC LIMIT 10',
	'SELECT v <#> (SELECT NULL::multivec) FROM t ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t WHERE part = 0 ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t WHERE part + 0 = 0 ORDER BY 1 LIMIT 100',
	'SELECT v <#> $q FROM t WHERE id IN (1, 2, 3, 200) ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t WHERE id % 2 = 2 ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t WHERE random() < 2 AND id % 3 = 0 ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t WHERE v <#> $q < -118 ORDER BY 1 LIMIT 100',
	'SELECT v <#> $q FROM t WHERE -(v <#> $q) >= 118 AND part < 5 ORDER BY 1 LIMIT 100',
	'SELECT v <#> $q FROM t WHERE v <#> $q > -100 ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t WHERE v <#> (SELECT made(5, 3)) < -10 ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t JOIN generate_series(1, 900, 7) id USING (id) ORDER BY 1 LIMIT 10',
	'SELECT d FROM t a, LATERAL (SELECT v <#> a.v d FROM t WHERE part = 1 ORDER BY 1 LIMIT 3) s WHERE a.id IN (1, 2, 200)',
	'SELECT v <#> $q FROM t ORDER BY 1 LIMIT 10 FOR UPDATE'
]) statement;

-- A bound on the distance of the order is tested on few rows, also beside subqueries.
CREATE FUNCTION rows_removed(condition text, query text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE format('EXPLAIN (ANALYZE, FORMAT json) SELECT FROM t WHERE %s ORDER BY v <#> %s LIMIT 10', condition, query) INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@."Searches" > 0)."Rows Removed by Filter"');
END $$;
SELECT rows_removed('v <#> made(1, 9) < -99 AND id NOT IN (SELECT -id FROM t)', 'made(1, 9)'),
	rows_removed('v <#> (SELECT made(1, 9)) < -99', '(SELECT made(1, 9))'),
	rows_removed('v <#> (SELECT made(2, 9)) < -99', '(SELECT made(1, 9))');
RESET enable_sort;

-- A statement that asks for all rows, or for another order, does not use the index.
SET inverted.candidates = 1;
SELECT statement, try(statement) FROM unnest(ARRAY[
	'SELECT v <#> $q FROM t ORDER BY 1',
	'SELECT v <#> $q FROM t ORDER BY 1 LIMIT (SELECT NULL::int)',
	'SELECT min(v <#> $q) FROM t',
	'SELECT count(*) FROM t WHERE v <#> $q < -100',
	'SELECT $q <#> v FROM t ORDER BY 1 LIMIT 10',
	'SELECT v <-> $q FROM t ORDER BY 1 LIMIT 10',
	'SELECT v <#> $q FROM t ORDER BY 1 DESC LIMIT 10'
]) statement;
SET enable_seqscan = off;
SELECT try('SELECT v <#> $q FROM t ORDER BY 1'),
	try('SELECT d FROM (SELECT id, v <#> $q d FROM t ORDER BY 2 OFFSET 0) s WHERE id % 20 = 1 LIMIT 10');
RESET enable_seqscan;
BEGIN;
DECLARE all_rows NO SCROLL CURSOR FOR SELECT id FROM t ORDER BY v <#> made(1000, 40);
MOVE ALL all_rows;
\echo :ROW_COUNT
COMMIT;

-- Few candidates still give as many rows as LIMIT asks for, in order.
SELECT count(*), array_agg(d) = array_agg(d ORDER BY d)
	FROM (SELECT v <#> made(1000, 40) d FROM t WHERE id % 9 = 0 ORDER BY 1 LIMIT 30) s;
RESET inverted.candidates;

SELECT strategy, set_config('vecext.filter_strategy', strategy, true) IS NOT NULL,
	try('SELECT v <#> $q FROM t WHERE part = 0 ORDER BY 1 LIMIT 10') FROM unnest('{lazy,steered,exact,table}'::text[]) strategy;
SET vecext.enable_filtered_scan = off;
SET enable_sort = off;
SELECT try('SELECT v <#> $q FROM t ORDER BY 1'), try('SELECT v <#> $q FROM t WHERE part + 0 = 1 ORDER BY 1 LIMIT 5');
RESET vecext.enable_filtered_scan;
RESET enable_sort;

-- dimensions
SELECT id FROM t ORDER BY v <#> '[[1,2]]' LIMIT 1;
SELECT id FROM t WHERE id % 2 = 2 ORDER BY v <#> '[[1,2]]' LIMIT 1;
CREATE TABLE loose (id int, v multivec);
CREATE INDEX loose_v ON loose USING inverted (v) WITH (pending_limit = 0);
INSERT INTO loose VALUES (1, NULL), (2, '[[1,2]]');
INSERT INTO loose VALUES (3, '[[1,2,3]]');
DROP INDEX loose_v;
INSERT INTO loose VALUES (3, '[[1,2,3]]');
CREATE INDEX loose_v ON loose USING inverted (v);

-- The largest values, pending and merged with little memory.
SET maintenance_work_mem = '1MB';
SET enable_sort = off;
CREATE FUNCTION filled(value real, rows int, dimensions int) RETURNS multivec IMMUTABLE LANGUAGE sql
	RETURN array_fill(value, ARRAY[rows, dimensions])::multivec;
CREATE FUNCTION largest(rows int, dimensions int) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
	DROP TABLE loose;
	CREATE TABLE loose AS SELECT id, filled(id, 1 + id % 2, dimensions) v FROM generate_series(1, 256) id;
	CREATE INDEX loose_v ON loose USING inverted (v);
	INSERT INTO loose VALUES (1000, filled(1000, rows, dimensions));
	ASSERT NOT EXISTS (SELECT FROM inverted_check('loose_v'));
	PERFORM inverted_merge('loose_v', true);
	ASSERT NOT EXISTS (SELECT FROM inverted_check('loose_v'));
	RETURN ARRAY(SELECT id FROM loose ORDER BY v <#> filled(1, 1, dimensions) LIMIT 3);
END $$;
SELECT largest(1048575, 1), largest(65, 16000);
RESET maintenance_work_mem;

-- Extreme and equal values.
TRUNCATE loose;
INSERT INTO loose SELECT id, filled((ARRAY[0, 1e-44, 3e38, -3e38, 1])[1 + id % 5], 2, 3) FROM generate_series(1, 600) id;
REINDEX INDEX loose_v;
SET inverted.candidates = 200;
SELECT q, array_agg(DISTINCT d) FROM unnest('{0,1,-3e38}'::real[]) q,
	LATERAL (SELECT v <#> filled(q, 2, 3) d FROM loose ORDER BY 1 LIMIT 10) s GROUP BY q ORDER BY q;
SELECT count(*) FROM inverted_check('loose_v');
RESET inverted.candidates;
RESET enable_sort;

-- Row-level security
CREATE ROLE regress_multivec_reader;
GRANT SELECT ON t TO regress_multivec_reader;
ALTER TABLE t ENABLE ROW LEVEL SECURITY;
CREATE POLICY odd ON t USING (id % 2 = 1);
SET ROLE regress_multivec_reader;
SET enable_sort = off;
SELECT try('SELECT id % 2, v <#> $q FROM t ORDER BY 2 LIMIT 10');
SELECT inverted_recall('t_v');
RESET enable_sort;
RESET ROLE;

-- administration
SELECT inverted_recall('t_v'), inverted_recall('t_h', 5, 3), inverted_recall('t_v', NULL);
SELECT inverted_recall('t_v', 0);
SELECT inverted_recall('t_v', candidates => 0);
SELECT sparsevec_idf('{1:1}/5', 't_v');
UPDATE t SET v = made(id + 1000, 2) WHERE id % 3 = 0;
DELETE FROM t WHERE id % 4 = 0;
SELECT try('SELECT v <#> $q FROM t ORDER BY 1 LIMIT 10');
VACUUM (INDEX_CLEANUP on) t;
SELECT inverted_merge('t_v', true);
SELECT try('SELECT v <#> $q FROM t ORDER BY 1 LIMIT 10'), (SELECT count(*) FROM inverted_check('t_v'));
SELECT opcname, amvalidate(oid) FROM pg_opclass WHERE opcname IN ('multivec_ip_ops', 'multivec_cosine_ops') ORDER BY 1;

DROP TABLE t, loose;
DROP FUNCTION made, try, rows_removed, filled, largest;
DROP ROLE regress_multivec_reader;
