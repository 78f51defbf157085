-- The packed copy: its option, statistics and EXPLAIN, and searches through it that must be exact.
SET jit = off;
SET max_parallel_maintenance_workers = 0;
CREATE FUNCTION copy_vector(i int) RETURNS vector LANGUAGE sql IMMUTABLE AS $$
	SELECT array_agg(hashint4(i * 64 + d) / 2e9 * CASE WHEN d < 6 THEN 1 ELSE 0.05 END)::real[]::vector
	FROM generate_series(1, 48) AS d $$;
CREATE TABLE copied (id int PRIMARY KEY, tenant int, note int, v vector(48)) WITH (autovacuum_enabled = off);
INSERT INTO copied SELECT i, i % 10, i % 7, copy_vector(i) FROM generate_series(1, 3000) AS i;
CREATE INDEX ON copied (tenant);
CREATE INDEX copied_l2 ON copied USING hnsw (v vector_l2_ops);
CREATE INDEX copied_ip ON copied USING hnsw (v vector_ip_ops) WITH (layout = compact);
CREATE INDEX copied_cosine ON copied USING hnsw (v vector_cosine_ops);
ANALYZE copied;

CREATE FUNCTION copy_lines(query text) RETURNS SETOF text LANGUAGE plpgsql SET enable_sort = off AS $$
DECLARE
	line text;
BEGIN
	FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP
		IF line ~ 'Graph:|Strategy:' THEN
			RETURN NEXT trim(line);
		END IF;
	END LOOP;
END $$;

-- The option, and the statistics.
ALTER INDEX copied_l2 SET (copy = always);
SELECT * FROM hnsw_copy_stats('copied_pkey');
SELECT * FROM hnsw_copy_stats('copied_l2');
SELECT copy_lines('SELECT id FROM copied ORDER BY v <-> copy_vector(0) LIMIT 5');
SELECT count(hnsw_prewarm(index)) FROM unnest('{copied_l2,copied_ip,copied_cosine}'::regclass[]) AS index;
SELECT copy_lines('SELECT id FROM copied ORDER BY v <-> copy_vector(0) LIMIT 5');
SELECT state, reason, bytes > 0 AS has_bytes, copy_searches, page_searches FROM hnsw_copy_stats('copied_l2');

-- The copy serves a bound on the distance, but no examples.
SELECT copy_lines($$SELECT id FROM copied WHERE v <-> copy_vector(0) < 0.3 ORDER BY v <-> copy_vector(0) LIMIT 5$$);
SELECT copy_lines($$SELECT id FROM copied ORDER BY v <-> vecquery_best_score(ARRAY[copy_vector(0)], '{}') LIMIT 5$$);

-- Rows that the copy does not know as they are: pending, equal, moved, dead, NULL and without a length.
INSERT INTO copied SELECT i, i % 10, i % 7, copy_vector(i % 50) FROM generate_series(3001, 3200) AS i;
UPDATE copied SET tenant = (tenant + 1) % 10 WHERE id % 11 = 0;
SELECT count(hnsw_merge(index)) FROM unnest('{copied_l2,copied_ip,copied_cosine}'::regclass[]) AS index;
INSERT INTO copied SELECT i, i % 10, i % 7, copy_vector(i) FROM generate_series(3201, 3300) AS i;
INSERT INTO copied VALUES (4001, 3, 1, NULL), (4002, 3, 1, array_fill(0, '{48}'));
DELETE FROM copied WHERE id % 13 = 0;

-- The share of 30 queries' distances that equal those of a sort, and how many searches used the copy.
CREATE FUNCTION copy_agreement(index regclass, operator text, tail text, k int, OUT agreement numeric, OUT by_copy bigint)
LANGUAGE plpgsql SET enable_sort = off AS $$
DECLARE
	search constant text := format('SELECT (v %s copy_vector(%%s)) %%s AS d FROM copied %s LIMIT %s', operator, tail, k);
	found float8[];
	sorted float8[];
	hits int := 0;
	wanted int := 0;
BEGIN
	by_copy := -(hnsw_copy_stats(index)).copy_searches;
	FOR q IN -14 .. 15 LOOP
		EXECUTE format('SELECT array_agg(d) FROM (' || search || ') AS s', q, '') INTO found;
		EXECUTE format('SELECT array_agg(d) FROM (' || search || ') AS s', q, '+ 0 * id') INTO sorted;
		ASSERT cardinality(found) = cardinality(sorted);
		hits := hits + (SELECT count(*) FROM (SELECT unnest(found) INTERSECT ALL SELECT unnest(sorted)) AS common);
		wanted := wanted + cardinality(sorted);
	END LOOP;
	agreement := hits::numeric / wanted;
	by_copy := by_copy + (hnsw_copy_stats(index)).copy_searches;
END $$;
CREATE VIEW copy_cases AS SELECT * FROM (VALUES
	('copied_l2'::regclass, '<->'), ('copied_ip', '<#>'), ('copied_cosine', '<=>')) AS indexes (index, operator);

-- A bitmap's rows are bounded by the copy, and the result is exact.
SET vecext.filter_strategy = exact;
SELECT copy_lines('SELECT id FROM copied WHERE tenant = 3 ORDER BY v <-> copy_vector(0) LIMIT 5');
SELECT index, tail, k, agreement = 1 AS exact, by_copy >= 30 AS by_copy
FROM copy_cases, (VALUES ('WHERE tenant = 3 ORDER BY d', 10), ('WHERE tenant = 3 AND note = 1 ORDER BY d', 60))
	AS tails (tail, k), copy_agreement(index, operator, tail, k);

-- Walks, with and without a filter.
SET vecext.filter_strategy = lazy;
SELECT index, tail, k, agreement >= 0.97 AS near, by_copy >= 28 AS by_copy
FROM copy_cases, (VALUES ('ORDER BY d', 1), ('ORDER BY d', 100), ('WHERE note = 1 ORDER BY d', 10))
	AS tails (tail, k), copy_agreement(index, operator, tail, k);
SET vecext.filter_strategy = steered;
SELECT index, agreement >= 0.97 AS near, by_copy >= 28 AS by_copy
FROM copy_cases, copy_agreement(index, operator, 'WHERE tenant < 3 AND note > 0 ORDER BY d', 10);
RESET vecext.filter_strategy;

-- A plain index scan does not know the LIMIT. It goes on in rounds, in order, to at least hnsw.ef_search rows.
SET vecext.enable_filtered_scan = off;
SELECT index, agreement >= 0.97 AS near, by_copy FROM copy_cases, copy_agreement(index, operator, 'ORDER BY d', 40);
SET enable_sort = off;
SELECT count(*) >= 40 AS enough, count(DISTINCT id) = count(*) AS once, bool_and(d >= before) AS ordered
FROM (SELECT id, d, lag(d) OVER () AS before
	FROM (SELECT id, v <-> copy_vector(0) AS d FROM copied ORDER BY d LIMIT 500) AS found) AS pairs;
RESET vecext.enable_filtered_scan;
RESET enable_sort;
SELECT index, message FROM copy_cases, hnsw_check(index) WHERE level = 'error';

-- Pending rows are found behind more than hnsw.ef_search invisible ones.
ALTER INDEX copied_l2 SET (pending_limit = 10000);
BEGIN;
INSERT INTO copied SELECT i, 0, 0, copy_vector(0) + array_fill((i - 5000) * 1e-5, '{48}')::vector FROM generate_series(5001, 5045) AS i;
ROLLBACK;
INSERT INTO copied SELECT i, 0, 0, copy_vector(0) + array_fill((i - 5000) * 1e-5, '{48}')::vector FROM generate_series(5101, 5110) AS i;
DELETE FROM copied WHERE v = copy_vector(0);
SELECT count(*) FILTER (WHERE id > 5000) AS new_rows FROM (SELECT id FROM copied ORDER BY v <-> copy_vector(0) LIMIT 10) AS found;

-- Rows that differ by less than the copy's rounding are searched on pages.
ALTER INDEX copied_l2 RESET (pending_limit);
TRUNCATE copied;
INSERT INTO copied SELECT i, 0, 0, copy_vector(i) + array_fill(i % 2 * 1000, '{48}')::vector FROM generate_series(1, 500) AS i;
SELECT hnsw_merge('copied_l2'), hnsw_prewarm('copied_l2') > 0 AS read;
SELECT copy_lines('SELECT id FROM copied ORDER BY v <-> copy_vector(0) LIMIT 5');
SELECT agreement AS with_copy FROM copy_agreement('copied_l2', '<->', 'ORDER BY d', 10) \gset
SET hnsw.use_copy = off;
SELECT agreement = :with_copy AS as_on_pages FROM copy_agreement('copied_l2', '<->', 'ORDER BY d', 10);

DROP VIEW copy_cases;
DROP TABLE copied;
DROP FUNCTION copy_vector, copy_lines, copy_agreement;
