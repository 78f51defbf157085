-- payload_fills_group: searches in groups that end when the groups are full
\set VERBOSITY terse

-- The first two values that occur, two rows of each; then any row, for a LIMIT to end.
CREATE TABLE hits (n int, payload jsonb);
INSERT INTO hits VALUES (1, '{"g": "b"}'), (2, '{"g": "a"}'), (3, '{"g": "b"}'), (4, '{"g": "b"}'), (5, '{"g": "c"}'), (6, NULL), (7, '{}'),
	(8, '{"g": ["a", "b"]}'), (9, '{"g": "d"}'), (10, '{}');
SELECT array_agg(n) FROM (SELECT * FROM hits ORDER BY n) h WHERE payload_fills_group(payload, 'g', 2, 2);
SELECT n FROM (SELECT * FROM hits ORDER BY n) h WHERE payload_fills_group(payload, 'g', 2, 2) LIMIT 4;
-- each execution begins anew, and each place in a statement has groups of its own
PREPARE fill(int, int) AS SELECT array_agg(n) FROM (SELECT * FROM hits ORDER BY n) h WHERE payload_fills_group(payload, 'g', $1, $2);
EXECUTE fill(1, 1);
EXECUTE fill(3, 1);
SELECT array_agg(n) FILTER (WHERE one), array_agg(n) FILTER (WHERE two) FROM (SELECT n, payload_fills_group(payload, 'g', 1, 1) AS one,
	payload_fills_group(payload, 'g', 1, 2) AS two FROM (SELECT * FROM hits ORDER BY n) h OFFSET 0) t;
-- strings and integers; of a row's new values the lesser first, strings before integers; each row once for a value
SELECT array_agg(n) FROM (VALUES (1, '{"a": [{"k": [2, 1.5, true, "x", 2]}, {"k": null}]}'::jsonb), (2, '{"a": [{"k": 2}]}'), (3, '{"a": [{"k": "x"}]}'),
	(4, '{"a": [{"k": "2"}]}'), (5, '{"a": {"k": "x"}}')) AS t (n, payload) WHERE payload_fills_group(payload, 'a[].k', 2, 2);
SELECT array_agg(n) FROM (VALUES (1, '{"a": ["z", "y", 3, 1, ""]}'::jsonb), (2, '{"a": 1}'), (3, '{"a": "z"}'), (4, '{"a": "y"}'), (5, '{"a": ""}')) AS t (n, payload)
	WHERE payload_fills_group(payload, 'a', 2, 2);
-- what is wrong
SELECT payload_fills_group('{}', 'a..b', 1, 1);
SELECT payload_fills_group('{}', 'a', 0, 1);
SELECT payload_fills_group('{}', 'a', 1, -1);
SELECT payload_fills_group(NULL, 'a', 1, 1), payload_fills_group('{}', NULL, 1, 1);

-- Below a lesser LIMIT a search that may go on does so as rows are read.
CREATE TABLE points (id int PRIMARY KEY, payload jsonb, v vector(32));
SELECT setseed(0.5);
INSERT INTO points SELECT i, jsonb_build_object('g', i % 50), (SELECT array_agg(random()) FROM generate_series(1, 32) WHERE i > 0)::vector FROM generate_series(1, 3000) AS i;
CREATE INDEX points_v ON points USING hnsw (v vector_l2_ops);
ANALYZE points;
SET enable_seqscan = off;
CREATE FUNCTION grouped(wanted int, groups int, size int) RETURNS TABLE (id int, g int, distance float8) LANGUAGE plpgsql AS $$
BEGIN
	RETURN QUERY EXECUTE format('SELECT id, (payload->>''g'')::int, distance FROM (SELECT *, v <-> (SELECT v FROM points WHERE id = 77) AS distance
		FROM points ORDER BY distance LIMIT %s) AS nearest WHERE payload_fills_group(payload, ''g'', %s, %s) LIMIT %s',
		wanted, groups, size, groups * size);
END $$;
CREATE FUNCTION is_ranked(groups int, size int) RETURNS boolean LANGUAGE sql AS $$
	WITH ranked AS (SELECT p.id, (p.payload->>'g')::int AS g, p.v <-> q.v AS distance FROM points p, points q WHERE q.id = 77),
		places AS (SELECT *, row_number() OVER (PARTITION BY r.g ORDER BY r.distance) AS place, min(r.distance) OVER (PARTITION BY r.g) AS best FROM ranked r),
		wanted AS (SELECT p.id FROM (SELECT *, dense_rank() OVER (ORDER BY best) AS r FROM places) p WHERE p.r <= groups AND p.place <= size)
	SELECT count(*) >= 0.9 * groups * size FROM wanted JOIN grouped(1000, groups, size) USING (id) $$;
CREATE FUNCTION work(statement text, OUT visited_few boolean, OUT searches int, OUT strategy text) LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, FORMAT JSON) ' || statement INTO plan;
	strategy := substring(plan::text FROM '"Strategy": "([^"]*)"');
	visited_few := substring(plan::text FROM '"Nodes Visited": (\d+)')::int < 800;
	searches := substring(plan::text FROM '"Searches": (\d+)')::int;
END $$;
SET hnsw.iterative_scan = relaxed_order;
SET hnsw.ef_search = 100;
SELECT count(*), count(DISTINCT g), count(DISTINCT id) FROM grouped(1000, 10, 3);
SELECT is_ranked(10, 3), is_ranked(3, 5), is_ranked(50, 2);
RESET hnsw.ef_search;
PREPARE grouped AS SELECT * FROM (SELECT *, v <-> (SELECT v FROM points WHERE id = 77) AS d FROM points ORDER BY d LIMIT 1000) t
	WHERE payload_fills_group(payload, 'g', 10, 3) LIMIT 30;
SELECT * FROM work('EXECUTE grouped');
SET hnsw.iterative_scan = off;
SELECT * FROM work('EXECUTE grouped');
-- not where all are likely to be read
SET hnsw.iterative_scan = relaxed_order;
SELECT * FROM work('SELECT * FROM points ORDER BY v <-> (SELECT v FROM points WHERE id = 77) LIMIT 1000');
SELECT * FROM work('SELECT count(*) FROM (SELECT * FROM points ORDER BY v <-> (SELECT v FROM points WHERE id = 77) LIMIT 1000) t');
-- as many as there are, when the condition lets none pass; each once, and in strict order if that is set
SET hnsw.iterative_scan = strict_order;
SELECT count(DISTINCT id), count(*), bool_and(d >= before) FROM (SELECT id, d, lag(d, 1, 0::float8) OVER () AS before
	FROM (SELECT id, v <-> (SELECT v FROM points WHERE id = 77) AS d FROM points ORDER BY d LIMIT 2500) t WHERE id % 2 + random() >= 0 LIMIT 2500) t;
SET hnsw.iterative_scan = relaxed_order;
SELECT count(*) FROM (SELECT id FROM (SELECT id, payload FROM points ORDER BY v <-> (SELECT v FROM points WHERE id = 77) LIMIT 5000) t
	WHERE payload_test(payload, 'g', 'match_integer', '7') AND random() >= 0 LIMIT 100) t;
-- rows that are gone, rows that wait for the graph, rows without a vector
DELETE FROM points WHERE id % 3 = 0;
INSERT INTO points SELECT i, jsonb_build_object('g', i % 50), (SELECT array_agg(random()) FROM generate_series(1, 32) WHERE i > 0)::vector FROM generate_series(4001, 4500) AS i;
INSERT INTO points SELECT i, '{}' FROM generate_series(5001, 5010) AS i;
SET hnsw.ef_search = 100;
SELECT is_ranked(10, 3), is_ranked(50, 2);
RESET hnsw.ef_search;
SELECT count(*), count(DISTINCT id), count(*) FILTER (WHERE id > 5000) FROM (SELECT * FROM (SELECT id FROM points ORDER BY v <-> (SELECT v FROM points WHERE id = 77) LIMIT 5000) t
	WHERE id + random() > 0 LIMIT 4000) t;
-- with a filter of the table, too; each search of a join goes on by itself
PREPARE filtered AS SELECT count(*), count(DISTINCT payload->>'g'), bool_and(id % 2 = 1) FROM (SELECT id, payload FROM
	(SELECT * FROM points WHERE id % 2 = 1 ORDER BY v <-> (SELECT v FROM points WHERE id = 77) LIMIT 1000) t
	WHERE payload_fills_group(payload, 'g', 5, 3) LIMIT 15) t;
EXECUTE filtered;
SET hnsw.iterative_scan = off;
EXECUTE filtered;
SET hnsw.iterative_scan = relaxed_order;
SELECT count(*), sum(rows), max(rows) FROM points q, LATERAL (SELECT count(DISTINCT id) AS rows FROM (SELECT id FROM (SELECT id FROM points ORDER BY v <-> q.v LIMIT 500) t
	WHERE id % 10 + random() >= 7 LIMIT 50) s) n WHERE q.id <= 4;
RESET hnsw.iterative_scan;
RESET enable_seqscan;
DROP FUNCTION grouped, is_ranked, work;
DROP TABLE hits, points;
