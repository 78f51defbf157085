-- near_copies.sql: recall in clusters that are far tighter than the codes' errors.
SELECT no_plan();
SET max_parallel_maintenance_workers = 0;
SET jit = off;

DO 'BEGIN PERFORM setseed(0.1); END';
CREATE TABLE source AS SELECT i AS id, l2_normalize(ARRAY(SELECT sin(i % 4 * j * j + j) + 0.025 * (random() - 0.5)
	FROM generate_series(1, 256) j)::vector)::vector(256) AS v
FROM generate_series(1, 3000) i;
CREATE TABLE shot (LIKE source);
ALTER TABLE source ADD PRIMARY KEY (id);
-- All three distances order unit vectors alike.
CREATE TABLE truth AS SELECT q.v AS query, every, ARRAY(SELECT id FROM source WHERE id % every = 0 ORDER BY v <-> q.v LIMIT 10) AS ids
FROM source q, unnest('{1, 3, 29}'::int[]) every WHERE q.id <= 30;

CREATE FUNCTION recall(operator text, one_in int, by_copy boolean) RETURNS numeric LANGUAGE plpgsql
SET vecext.filter_strategy = lazy SET enable_sort = off SET hnsw.debug_build_copy = on AS $$
DECLARE
	share numeric;
BEGIN
	PERFORM set_config('hnsw.use_copy', by_copy::text, true);
	EXECUTE format('SELECT avg((id = ANY (ids))::int) FROM truth, LATERAL (SELECT id FROM shot WHERE %s = 1 OR id %% %1$s = 0
		ORDER BY v %s query LIMIT 10) found WHERE every = %1$s', one_in, operator) INTO share;
	RETURN round(share, 3);
END $$;

-- The rows after the first `built` are inserted into the index. The last 100 of them stay pending.
CREATE FUNCTION load(class text, options text, built int) RETURNS void LANGUAGE plpgsql SET client_min_messages = warning AS $$
BEGIN
	DROP INDEX IF EXISTS shot_v;
	TRUNCATE shot;
	INSERT INTO shot SELECT * FROM source WHERE id <= built;
	EXECUTE format('CREATE INDEX shot_v ON shot USING hnsw (v vector_%s_ops) WITH (%s, pending_limit = 10000)', class, options);
	INSERT INTO shot SELECT * FROM source WHERE id > built AND id <= 2900;
	PERFORM hnsw_merge('shot_v');
	INSERT INTO shot SELECT * FROM source WHERE id > 2900;
	ANALYZE shot;
END $$;

SELECT format('DO $$BEGIN PERFORM load(%L, %L, %s); END$$', class, options, built),
	format($$SELECT cmp_ok(recall, '>=', 0.95, format('%s, %s, %s built: one row in %%s, copy %%s: %%s', every, by_copy, recall))
		FROM unnest('{1, 3, 29}'::int[]) every, unnest('{f, t}'::boolean[]) by_copy, recall(%L, every, by_copy)$$, class, options, built, operator)
FROM (VALUES
	('l2', '<->', 'layout = auto', 2900),
	('l2', '<->', 'layout = inline, code_bits = 2', 1500),
	('cosine', '<=>', 'layout = auto', 1500),
	('ip', '<#>', 'layout = auto', 2900),
	('l2', '<->', 'exact = float32', 1500),
	('ip', '<#>', 'exact = float32', 2900),
	('cosine', '<=>', 'layout = compact, exact = heap', 2900)
	) kind (class, operator, options, built) \gexec

SELECT finish();
