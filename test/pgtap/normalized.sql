-- normalized.sql: with the option `normalized`, an inner-product index gives the rows of a sort by <=>.
SELECT no_plan();
SET jit = off;
SET enable_sort = off;
SET max_parallel_maintenance_workers = 0;
SET hnsw.ef_search = 400;

CREATE FUNCTION direction(seed int, length float8) RETURNS vector LANGUAGE sql IMMUTABLE AS $$
	SELECT l2_normalize(array_agg(hashint4(seed * 32 + d)::real)::vector) * array_fill(length::real, '{32}')::vector
	FROM generate_series(1, 32) d $$;
-- The lengths differ enough to change the order by inner product. Some vectors are zero.
CREATE TABLE unit_source AS SELECT i AS id, i % 4 AS tenant,
	direction(i, CASE WHEN i % 140 = 0 THEN 0 ELSE 1 + 9e-4 * sin(i) END) AS v FROM generate_series(1, 600) i;

CREATE FUNCTION is_searched(statement text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	plan text;
BEGIN
	EXECUTE 'EXPLAIN (FORMAT JSON) ' || statement INTO plan;
	RETURN plan LIKE '%Vector Search%';
END $$;

-- In `clauses`, @ stands for the distance.
CREATE FUNCTION is_as_sorted(clauses text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	statement text := format('SELECT array_agg(d) FROM unit_query, LATERAL (SELECT @ AS d FROM unit %s) found', clauses);
	search text := replace(statement, '@', '(v <=> q)');
	same boolean;
BEGIN
	EXECUTE format('SELECT bool_and((a = b) IS TRUE)
		FROM (%s) f (found), (%s) s (sorted), unnest(found, sorted) AS ranks (a, b)',
		search, replace(statement, '@', '((v <=> q) + 0 * id)')) INTO same;
	RETURN same AND is_searched(search);
END $$;

CREATE FUNCTION cosines(type text, options text) RETURNS SETOF text LANGUAGE plpgsql SET client_min_messages = warning AS $$
DECLARE
	c record;
	wrong text[] := '{}';
BEGIN
	DROP TABLE IF EXISTS unit, unit_query;
	EXECUTE format('CREATE TABLE unit AS SELECT id, tenant, v::%1$s(32) FROM unit_source WHERE id <= 550;
		CREATE TABLE unit_query AS SELECT direction(1000 + i, 10 ^ i)::%1$s AS q FROM generate_series(-4, 4, 2) i;
		CREATE INDEX unit_v ON unit USING hnsw (v %1$s_ip_ops) WITH (normalized, %2$s)', type, options);
	CREATE INDEX ON unit (tenant);
	PERFORM hnsw_prewarm('unit_v');
	INSERT INTO unit SELECT * FROM unit_source WHERE id > 550;
	ANALYZE unit, unit_query;
	FOR c IN SELECT * FROM unnest('{on, off}'::text[]) AS copy, (VALUES
		('auto', 'off', 'ORDER BY @ LIMIT 40'), ('auto', 'off', 'ORDER BY @ LIMIT 380'), ('auto', 'off', 'ORDER BY @ LIMIT 700'),
		('lazy', 'off', 'WHERE tenant = 0 ORDER BY @ LIMIT 100'), ('exact', 'off', 'WHERE tenant = 0 ORDER BY @ LIMIT 20'),
		('lazy', 'off', 'WHERE @ < 0.7 ORDER BY @ LIMIT 100'), ('lazy', 'off', 'WHERE v <#> q < 0 ORDER BY @ LIMIT 20'),
		('lazy', 'off', 'WHERE id % 140 > 0 AND 1 - @ > 0.3 ORDER BY 1 - @ DESC LIMIT 100'),
		('auto', 'on', 'ORDER BY @ LIMIT 380'), ('auto', 'on', 'ORDER BY 1 - @ DESC LIMIT 20')) AS v (strategy, exact, clauses)
	LOOP
		PERFORM set_config('hnsw.use_copy', c.copy, true), set_config('vecext.filter_strategy', c.strategy, true),
			set_config('hnsw.exact_search', c.exact, true);
		IF is_as_sorted(c.clauses) IS NOT TRUE THEN
			wrong := wrong || c::text;
		END IF;
	END LOOP;
	RESET hnsw.exact_search;
	RESET hnsw.use_copy;
	RETURN NEXT is(wrong, '{}', format('%s, %s', type, options));
END $$;
SELECT cosines(type, options) FROM unnest('{halfvec, vector}'::text[]) AS type,
	unnest(ARRAY['layout = inline', 'layout = plain', 'quantization = scalar', 'exact = heap']) AS options;
SET hnsw.rescore = on;
SELECT cosines('vector', 'exact = float16');
RESET hnsw.rescore;
SELECT cosines('vector', 'exact = int16');

SELECT ok(is_as_sorted('JOIN (SELECT id FROM unit_source) s USING (id) ORDER BY @ LIMIT 10'), 'in a join');
TRUNCATE unit_query;
INSERT INTO unit_query VALUES (direction(1, 0)), (direction(1, 1e30)), (direction(1, 1e-15));
SELECT ok(is_as_sorted('ORDER BY @ LIMIT 10'), 'queries of extreme lengths');
DROP INDEX unit_v;
CREATE INDEX unit_v ON unit USING hnsw (v vector_ip_ops) WITH (normalized);
SELECT ok(is_as_sorted('ORDER BY @ LIMIT 10'), 'the same where the index gives the distances');
SELECT is(count(*), 3::bigint, 'a NULL query') FROM (SELECT FROM unit ORDER BY v <=> (SELECT NULL::vector) LIMIT 3) found;
SELECT throws_ok($$SELECT FROM unit ORDER BY v <=> '[1]' LIMIT 1$$, '22000', NULL, 'a query of other dimensions');

PREPARE by_cosine AS SELECT id FROM unit ORDER BY cosine_distance(direction(7, 3), v) LIMIT 1;
SELECT results_eq('by_cosine', ARRAY[7], 'a row is nearest to its multiple');
ALTER INDEX unit_v RESET (normalized);
SELECT ok(NOT is_searched('EXECUTE by_cosine'), 'a prepared statement loses the index with the option');
ALTER INDEX unit_v SET (normalized = on);
SELECT ok(is_searched('EXECUTE by_cosine'), 'and gets it back');
SELECT ok(NOT is_searched('SELECT FROM unit ORDER BY v <-> direction(7, 3) LIMIT 1'), 'other operators are not served');
DROP INDEX unit_v;
CREATE INDEX ON unit USING hnsw (v vector_l1_ops) WITH (normalized);
SELECT ok(NOT is_searched('EXECUTE by_cosine'), 'other operator classes ignore the option');

SELECT * FROM finish();
