-- Queries that the index can answer do not read the table, and the index makes no query slower.
-- Each is run with the index and without it, and their buffers are compared.
SET max_parallel_workers_per_gather = 0;
SET max_parallel_maintenance_workers = 0;
SET jit = off;
SET hnsw.use_copy = off; -- a copy would arrive at some moment, and hide what pages cost
CREATE FUNCTION unit(n int, dims int DEFAULT 32) RETURNS vector LANGUAGE sql IMMUTABLE AS $$
	SELECT l2_normalize(array_agg((hashint4(n * 1000 + j % (dims / 4)) % 1000)::real ORDER BY j)::vector) FROM generate_series(1, dims) j $$;
CREATE TABLE tickets (id int PRIMARY KEY, v vector(32), body text);
INSERT INTO tickets SELECT i, unit(i), repeat(md5(i::text), 52) FROM generate_series(1, 24000) i;
CREATE INDEX tickets_v ON tickets USING hnsw (v vector_cosine_ops);
CREATE TABLE faces AS SELECT id, unit(id, 600)::vector(600) AS v FROM generate_series(1, 2500) id;
CREATE INDEX faces_v ON faces USING hnsw (v vector_ip_ops);
CREATE INDEX ON faces (id);
ANALYZE tickets, faces;
CREATE FUNCTION run(statement text, OUT rows int, OUT buffers int, OUT rejected numeric) LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, TIMING OFF, FORMAT JSON) ' || statement INTO plan;
	plan := plan #> '{0,Plan}';
	rows := (plan -> 'Actual Rows')::numeric;
	buffers := (plan -> 'Shared Hit Blocks')::int + (plan -> 'Shared Read Blocks')::int;
	rejected := coalesce((plan -> 'Rows Removed by Join Filter')::numeric, 0);
END $$;
CREATE FUNCTION compare(statement text, most float8) RETURNS text LANGUAGE plpgsql AS $$
DECLARE indexed record := run(statement); plain record;
BEGIN
	DROP INDEX tickets_v, faces_v;
	plain := run(statement);
	RAISE SQLSTATE 'UNDO0';
EXCEPTION WHEN SQLSTATE 'UNDO0' THEN
	RETURN CASE WHEN indexed.rows = plain.rows AND indexed.buffers <= most * plain.buffers AND indexed.rejected = 0
		THEN 'ok' ELSE format('%s, without the index %s', indexed, plain) END;
END $$;
\pset format unaligned
SET plan_cache_mode = force_generic_plan;
PREPARE twice(vector, vector, float8) AS SELECT id FROM tickets WHERE v <=> $1 < $3 ORDER BY v <=> $2 LIMIT 10;
PREPARE oldest(vector, float8) AS SELECT id FROM tickets WHERE v <=> $1 < $2 ORDER BY id LIMIT 10;
PREPARE within(vector, float8) AS SELECT id FROM tickets WHERE v <=> $1 < $2;

SELECT compare(statement, 0.6), statement FROM unnest(ARRAY[
	-- the bound and the order spell their query differently, or have two queries
	'SELECT id FROM tickets WHERE cosine_distance(unit(5)::vector(32), v) < 1.1 ORDER BY v <=> unit(5) LIMIT 10',
	'SELECT id FROM tickets WHERE v <=> (SELECT unit(5)) < 1.1 ORDER BY v <=> (SELECT unit(5)) LIMIT 10',
	'SELECT id FROM tickets WHERE v <=> unit(6) < 0.05 ORDER BY v <=> unit(5) LIMIT 10',
	'EXECUTE twice(unit(5), unit(5), 1.1)',
	'EXECUTE twice(unit(5), unit(5), 0.01)',
	'EXECUTE twice(unit(5) + unit(6), unit(5), 1.1)',
	-- fewer rows match than estimated, or more
	'SELECT id FROM tickets WHERE id % 11 < 1 ORDER BY v <=> unit(5) LIMIT 8',
	'SELECT id FROM tickets WHERE id % 25 < 1 ORDER BY v <=> unit(5) LIMIT 8',
	'SELECT id FROM tickets WHERE id % 10 = 1 ORDER BY v <=> unit(5) LIMIT 8',
	-- tight bounds
	'EXECUTE within(unit(5), 0.05)',
	'SELECT id FROM tickets WHERE v <=> unit(5) < 0.05 ORDER BY id LIMIT 500',
	'SELECT id FROM faces WHERE inner_product(v, unit(0, 600)) > 0.7',
	'SELECT id FROM faces WHERE v <#> unit(5, 600) < 0 ORDER BY v <#> unit(5, 600) LIMIT 30',
	-- joins by a distance
	'SELECT FROM tickets a JOIN tickets b ON a.v <=> b.v < 0.06 AND a.id < b.id WHERE a.id <= 4',
	'SELECT FROM tickets a, LATERAL (SELECT FROM tickets WHERE 1 - (v <=> a.v) > 0.94) b WHERE a.id <= 4',
	-- the order of a rank
	'SELECT id, rank() OVER (ORDER BY v <=> unit(5)) FROM tickets ORDER BY 2 LIMIT 10']) statement;

-- loose bounds
SELECT compare(statement, 1.1), statement FROM unnest(ARRAY[
	'SELECT id FROM tickets WHERE v <=> unit(5) < 1.1',
	'SELECT id FROM tickets WHERE v <=> unit(5) < 1.1 ORDER BY id LIMIT 10',
	'SELECT id FROM tickets WHERE v <=> (SELECT unit(5)) < 1.1 ORDER BY id LIMIT 10',
	'SELECT id FROM faces WHERE v <#> unit(5, 600) < 0 LIMIT 5',
	'SELECT id FROM faces JOIN generate_series(1, 10) id USING (id) WHERE v <#> unit(5, 600) < 0',
	'EXECUTE oldest(unit(5), 1.1)']) statement;
SELECT compare('EXECUTE within(unit(5), 1.1)', 2.5);

-- A vector of zeros passes a least similarity. It comes last, so it matters only where rows run out.
UPDATE tickets SET v = v - v WHERE id = 100;
SELECT compare('SELECT id FROM tickets WHERE 1 - (v <=> unit(5)) > 0.5 ORDER BY v <=> unit(5) LIMIT 10', 0.6);
SELECT id FROM tickets WHERE 1 - (v <=> unit(5)) > 0.9999 ORDER BY v <=> unit(5) LIMIT 10;
DROP TABLE tickets, faces;
DROP FUNCTION unit(int, int), run, compare;

-- A generic plan expects a narrow range. The B-tree's scan stops early for a wide one.
CREATE TABLE wide_range AS SELECT i AS id, ARRAY[hashint4(i) % 1000, hashint4(-i) % 1000]::vector(2) AS v FROM generate_series(1, 20000) i;
CREATE INDEX ON wide_range (id);
CREATE INDEX ON wide_range USING hnsw (v vector_l2_ops);
ANALYZE wide_range;
SET plan_cache_mode = force_generic_plan;
SET enable_sort = off;
PREPARE in_range(int, int) AS SELECT ARRAY(SELECT id FROM wide_range WHERE id BETWEEN $1 AND $2 ORDER BY v <-> '[0,0]' LIMIT 10);
CREATE FUNCTION pg_temp.search_up_to(last int, OUT is_right bool, OUT stops_early bool) LANGUAGE plpgsql AS $$
DECLARE plan jsonb; ids int[];
BEGIN
	EXECUTE format('EXECUTE in_range(1, %s)', last) INTO ids;
	is_right := ids @> ARRAY(SELECT id FROM wide_range WHERE id <= last ORDER BY sqrt(v <-> '[0,0]') + id * 0 LIMIT 8);
	EXECUTE format('EXPLAIN (ANALYZE, FORMAT JSON) EXECUTE in_range(1, %s)', last) INTO plan;
	stops_early := jsonb_path_query_first(plan, '$.** ? (@."Node Type" == "Bitmap Index Scan")."Actual Rows"')::float8 < last / 4;
END $$;
SELECT * FROM unnest(ARRAY[100, 1100, 15000]) AS last, pg_temp.search_up_to(last);
DROP TABLE wide_range;
