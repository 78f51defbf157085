-- The node Vector Search where a filter passes far more or fewer rows than estimated:
-- generic plans go by the average value of a column. And where all rows of the index
-- pass it. The planner takes the table to be 300 times as large as it is.
SET max_parallel_workers_per_gather = 0;
SET jit = off;
SET enable_seqscan = off;
SET enable_sort = off;
CREATE TABLE guesses (id int, shop int, kind int, sold bool, v vector(32)) WITH (autovacuum_enabled = off);
INSERT INTO guesses SELECT i, CASE WHEN i % 5 < 3 THEN 0 ELSE i END, CASE WHEN i % 5 < 3 THEN 0 ELSE i % 250 END, i % 1000 = 7,
	(SELECT array_agg(((hashint4(i * 32 + j) & 65535) / 65536.0)::real ORDER BY j)::vector FROM generate_series(1, 32) j)
	FROM generate_series(1, 4000) i;
CREATE INDEX guesses_v ON guesses USING hnsw (v vector_l2_ops);
CREATE INDEX guesses_kind ON guesses (kind);
CREATE INDEX guesses_sold ON guesses (sold);
ANALYZE guesses;
UPDATE pg_class SET reltuples = reltuples * 300 WHERE oid = 'guesses'::regclass;
CREATE FUNCTION strategy(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || query INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@."Custom Plan Provider" == "Vector Search").Strategy') #>> '{}';
END $$;

PREPARE of_shop(int) AS SELECT id FROM guesses WHERE shop = $1 ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 10;
PREPARE of_kind(int) AS SELECT id FROM guesses WHERE kind = $1 ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 10;
PREPARE if_sold(bool) AS SELECT id FROM guesses WHERE sold = $1 ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 3;
SET plan_cache_mode = force_generic_plan;
-- no index tells which rows match
SELECT strategy('EXECUTE of_shop(0)') AS frequent, strategy('EXECUTE of_shop(4)') AS rare \gx
SELECT strategy('EXECUTE of_kind(0)') AS frequent, strategy('EXECUTE of_kind(53)') AS rare \gx
SELECT strategy('EXECUTE if_sold(false)') AS frequent, strategy('EXECUTE if_sold(true)') AS rare \gx
EXECUTE of_shop(4);
EXECUTE if_sold(true);
RESET plan_cache_mode;

-- what all rows of the index pass is no filter
SELECT strategy($$SELECT id FROM guesses WHERE v IS NOT NULL ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 10$$);
DROP INDEX guesses_v;
CREATE INDEX guesses_0 ON guesses USING hnsw (v vector_l2_ops) WHERE kind = 0;
SELECT strategy($$SELECT id FROM guesses WHERE kind = 0 ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 10$$) AS implied,
	strategy($$SELECT id FROM guesses WHERE kind = 0 AND id > 100 ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 10$$) AS more \gx
-- but it is one of rows that the index lacks
DROP INDEX guesses_0;
CREATE INDEX guesses_53 ON guesses USING hnsw (v vector_l2_ops) WHERE kind = 53;
SELECT count(*) FROM (SELECT id FROM guesses WHERE kind = 53 ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 100) s;
INSERT INTO guesses VALUES (5001, 0, 53, false, NULL), (5002, 0, 54, false, NULL);
SELECT count(*), count(v) FROM (SELECT v FROM guesses WHERE kind = 53 ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 100) s;
SELECT count(*), count(v) FROM (SELECT v FROM guesses WHERE kind = 53 AND v IS NOT NULL ORDER BY v <-> array_fill(0.5, ARRAY[32])::vector LIMIT 100) s;
DROP TABLE guesses;
DROP FUNCTION strategy;
