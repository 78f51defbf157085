-- hard_data.sql: searches keep their recall on data that misleads a plain HNSW graph.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.1); END';
SET max_parallel_maintenance_workers = 0;
SET jit = off;
CREATE FUNCTION noise(size float8) RETURNS vector
RETURN ARRAY(SELECT size * (random() - 0.5) FROM generate_series(1, 128))::vector;
CREATE TABLE wave AS SELECT power, n, ARRAY(SELECT (j > 1)::int * sin(n * j ^ power) FROM generate_series(1, 128) j)::vector AS v
FROM generate_series(1, 3) power, generate_series(0, 96) n;
-- These have few true dimensions, and their first element is zero.
CREATE TABLE mixture AS SELECT id, a.v + b.v + c.v AS v FROM generate_series(1, 6000) id
JOIN wave a ON (a.power, a.n) = (1, id % 83) JOIN wave b ON (b.power, b.n) = (2, id % 97) JOIN wave c ON (c.power, c.n) = (3, id % 89)
ORDER BY id;

-- Indexes the rows of one query, and searches for the vectors of another, with the copy and on pages.
CREATE FUNCTION keeps_recall(name text, rows text, queries text, metric text, k int, least_recall numeric,
	options text = 'm = 16', by_inserts bool = false) RETURNS SETOF text LANGUAGE plpgsql SET hnsw.use_copy = on AS $$
DECLARE
	nearest text := format('SELECT id FROM item ORDER BY v %s q LIMIT %s', '{"l2": "<->", "cosine": "<=>", "ip": "<#>"}'::json ->> metric, k);
	recall numeric;
BEGIN
	EXECUTE format('CREATE TABLE item AS SELECT id, v::vector(128) FROM (%s) s (id, v)', rows);
	EXECUTE format('CREATE TABLE ask AS SELECT q, ARRAY(%s) AS best FROM (%s) s (q)', nearest, queries);
	CREATE TABLE later AS SELECT * FROM item WHERE by_inserts;
	IF by_inserts THEN
		TRUNCATE item;
	END IF;
	EXECUTE format('CREATE INDEX item_v ON item USING hnsw (v vector_%s_ops) WITH (%s)', metric, options);
	INSERT INTO item SELECT * FROM later ORDER BY id;
	ANALYZE item;
	PERFORM hnsw_merge('item_v'), hnsw_prewarm('item_v');
	FOR use_copy IN 0..1 LOOP
		PERFORM set_config('hnsw.use_copy', use_copy::text, true);
		EXECUTE format('SELECT avg((id = ANY (best))::int) FROM ask, LATERAL (%s) s', nearest) INTO recall;
		RETURN NEXT cmp_ok(recall, '>=', least_recall, format('%s, %s', name, (ARRAY['on pages', 'with a copy'])[use_copy + 1]));
	END LOOP;
	DROP TABLE item, ask, later;
END $$;
SET enable_seqscan = off;

SELECT keeps_recall(name, format('SELECT i, noise(CASE WHEN i %% 300 = 1 THEN %s ELSE 1 END) FROM generate_series(1, 1500) i', size),
	'SELECT noise(1) FROM generate_series(1, 30)', 'l2', 10, 0.95, options, by_inserts)
FROM (VALUES ('zero vectors', 0, 'm = 16', false), ('short vectors', 0.05, 'm = 16', false),
	('zero vectors in a plain index', 0, 'layout = plain', false), ('inserted zero vectors', 0, 'm = 16', true)) t (name, size, options, by_inserts);

SELECT keeps_recall('many short vectors' || name, 'SELECT i, noise(CASE WHEN i % 40 = 1 THEN 0.05 ELSE 1 END) FROM generate_series(1, 1200) i',
	'SELECT noise(1) FROM generate_series(1, 20)', 'l2', 60, 0.97, by_inserts => by_inserts)
FROM (VALUES ('', false), (', inserted', true)) t (name, by_inserts);

SELECT keeps_recall('outliers', $$SELECT id, CASE WHEN id % 60 = 0 THEN noise(1) ELSE v + array_fill(1.2, '{128}')::vector END FROM mixture$$,
	'SELECT v FROM item WHERE id % 60 = 0', 'cosine', 1, 0.96);

SELECT keeps_recall('queries unlike the rows', 'TABLE mixture',
	$$SELECT '[400]' || subvector(v, 2, 127) FROM item WHERE id % 200 = 0$$, 'ip', 10, 0.97);

-- The estimates for such queries are mostly error, and the best of them must not cut off pending rows.
CREATE TABLE item AS SELECT id, v::vector(128) FROM mixture WHERE id <= 1500;
CREATE INDEX ON item USING hnsw (v vector_ip_ops) WITH (exact = heap, pending_limit = 100000);
INSERT INTO item SELECT id, v FROM mixture WHERE id BETWEEN 1501 AND 2000;
SET hnsw.use_copy = off;
SELECT cmp_ok(avg((SELECT count(*) FROM (
	(SELECT id FROM item ORDER BY v <#> q LIMIT 10) INTERSECT
	(SELECT id FROM item ORDER BY (v <#> q) + 0 * id LIMIT 10)) s)) / 10, '>=', 0.97, 'pending rows for queries unlike the rows')
FROM (SELECT '[400]' || subvector(v, 2, 127) FROM mixture WHERE id % 300 = 0) s (q);
RESET hnsw.use_copy;
DROP TABLE item;

CREATE TABLE chunk AS
WITH topic AS (SELECT noise(1) AS v FROM generate_series(1, 12)),
	document AS (SELECT row_number() OVER () AS d, v + noise(0.6) AS v FROM (SELECT v, generate_series(1, 12) FROM topic) t)
SELECT d * 50 - c AS id, v + noise(0.3) AS v FROM document, generate_series(1, 50) c;
SELECT keeps_recall(name, format('SELECT %s, v FROM chunk', place), 'SELECT v FROM item WHERE id % 29 = 0', 'cosine', 1, 0.98, options, true)
FROM (VALUES ('documents of four clients in turns', 'id % 1800 * 4 + id / 1800', 'm = 16'),
	('documents in order, linked at once', 'id', 'pending_limit = 0')) t (name, place, options);

-- The queries lie between the groups, so they need edges from one group to another.
DO 'BEGIN PERFORM setseed(0.2); END';
CREATE FUNCTION place() RETURNS vector RETURN subvector(noise(1), 1, 12) || array_fill(0, '{116}')::vector;
CREATE TABLE member AS WITH centre AS (SELECT g, place() AS v FROM generate_series(1, 140) g)
SELECT g * 60 + c AS id, v + noise(0.1) AS v FROM centre, generate_series(1, 60) c ORDER BY 1;
SELECT keeps_recall('groups in order, ' || name, 'TABLE member LIMIT ' || rows,
	'SELECT place() FROM generate_series(1, 150)', 'l2', 10, least_recall, options, by_inserts)
FROM (VALUES ('merged', 4000, 0.92, 'm = 16', true), ('merged in bulk', 8400, 0.94, 'pending_limit = 10000', true),
	('in a plain build', 4000, 0.92, 'layout = plain', false)) t (name, rows, least_recall, options, by_inserts);

-- Every second row is a near copy of one vector. The queries are the other rows that lie nearest to it.
DO 'BEGIN PERFORM setseed(0.3); END';
CREATE TABLE crowd AS WITH original AS (SELECT noise(0.4) AS v)
SELECT id, CASE WHEN id % 2 = 0 THEN v + noise(0.002) ELSE noise(1) END AS v FROM original, generate_series(1, 1600) id;
SELECT keeps_recall('rows beside near copies, ' || options, 'TABLE crowd',
	'SELECT v FROM item WHERE id % 2 = 1 ORDER BY v <-> (SELECT v FROM item WHERE id = 2) LIMIT 60', 'l2', 1, 0.96, options, true)
FROM unnest(ARRAY['m = 16', 'exact = heap', 'layout = inline', 'layout = plain']) options;

SELECT keeps_recall('queries unlike the rows, exact = heap', $$SELECT i, '[0]' || subvector(noise(1), 2, 127) FROM generate_series(1, 1600) i$$,
	$$SELECT '[120]' || subvector(noise(1), 2, 127) FROM generate_series(1, 20)$$, 'cosine', 10, 0.96, 'exact = heap');

-- A curve allows a narrow beam because it stretches. A beam that ignores the codes of edges does not.
CREATE TABLE item AS SELECT id, ('[0]' || subvector(noise(1), 2, 127))::vector(128) AS v FROM generate_series(1, 1200) id;
CREATE TABLE ask AS SELECT q, ARRAY(SELECT id FROM item ORDER BY v <=> q LIMIT 10) AS best
FROM (SELECT '[100]' || subvector(noise(1), 2, 127) FROM generate_series(1, 60)) s (q);
CREATE INDEX item_v ON item USING hnsw (v vector_cosine_ops) WITH (layout = inline, target_recall = 0.9);
DO $$BEGIN PERFORM hnsw_prewarm('item_v'), hnsw_measure('item_v'); END$$;
SELECT cmp_ok(avg((id = ANY (best))::int), '>=', 0.9, 'queries unlike the rows reach a low target')
FROM ask, LATERAL (SELECT id FROM item ORDER BY v <=> q LIMIT 10) s;
DROP TABLE item, ask;

DO 'BEGIN PERFORM setseed(0.4); END';
SET hnsw.ef_search = 5;
SELECT keeps_recall('inserted rows that lie a little apart',
	$$SELECT id, CASE WHEN id % 25 = 0 THEN noise(1) ELSE noise(1) + array_fill(0.2, '{128}')::vector END FROM generate_series(1, 2500) id$$,
	'SELECT v FROM item WHERE id % 25 = 0', 'cosine', 1, 0.8, by_inserts => true);
RESET hnsw.ef_search;

CREATE TABLE halfway AS WITH step AS (SELECT generate_series(1, 20) AS id, noise(0.1) AS s)
SELECT step.id, v + s AS v, v + s + s AS q FROM crowd, step WHERE crowd.id = 2;
SELECT keeps_recall('equal rows in front of near copies',
	'TABLE crowd UNION ALL SELECT -id, v FROM halfway, generate_series(1, 10)', 'SELECT q FROM halfway', 'l2', 20, 0.95);

-- The zero vector is the nearest row of each outlier. In a bulk merge, its twins must not be their only candidates.
DO 'BEGIN PERFORM setseed(0.9); END';
CREATE TABLE item AS SELECT -id AS id, array_fill(0, '{128}')::vector(128) AS v FROM generate_series(1, 800) id;
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops) WITH (pending_limit = 10000);
INSERT INTO item SELECT id, CASE WHEN id % 60 = 0 THEN noise(3) ELSE v + array_fill(1.2, '{128}')::vector END FROM mixture WHERE id <= 4500;
ANALYZE item;
DO $$BEGIN PERFORM hnsw_merge('item_v'), hnsw_prewarm('item_v'); END$$;
SELECT cmp_ok(avg((id = (SELECT id FROM item ORDER BY v <-> outlier.v LIMIT 1))::int), '>=', 0.96, 'outliers beside many zero vectors')
FROM item outlier WHERE id > 0 AND id % 60 = 0;
DROP TABLE item;

-- The outliers choose the shortest rows, whose lists overflow.
DO 'BEGIN PERFORM setseed(0.3); END';
SELECT keeps_recall('outliers beside popular rows',
	$$SELECT id, CASE WHEN id % 6 = 0 THEN noise(6) ELSE v * array_fill(1 + 0.6 * random(), '{128}')::vector END FROM mixture$$,
	'SELECT v FROM item WHERE id % 6 = 0', 'l2', 1, 0.988, 'layout = inline');

-- The rows drift, so later topics lie nearer to some outliers than all their neighbours do.
DO 'BEGIN PERFORM setseed(0.25); END';
CREATE TABLE subject AS WITH topic AS MATERIALIZED (SELECT t, noise(1) AS v FROM generate_series(0, 39) t)
SELECT t, 8 * t + d AS d, v + noise(0.6) AS v FROM topic, generate_series(0, 7) d;
CREATE TABLE arrival AS SELECT id, id % 40 = 0 AND id < 4000 AS is_outlier, (CASE WHEN id % 40 = 0 AND id < 4000 THEN noise(1)
	ELSE v + noise(0.3) + array_fill(id / 10000.0, '{128}')::vector END)::vector(128) AS v
FROM generate_series(0, 7999) id JOIN subject ON d = id / 25 ORDER BY id;
CREATE TABLE item AS SELECT * FROM arrival WHERE id < 2400;
CREATE INDEX item_v ON item USING hnsw (v vector_cosine_ops) WITH (pending_limit = 10000);
INSERT INTO item SELECT * FROM arrival WHERE id >= 2400;
ANALYZE item;
DO $$BEGIN PERFORM hnsw_merge('item_v'), hnsw_prewarm('item_v'); END$$;
SELECT cmp_ok(avg((id = (SELECT id FROM item ORDER BY v <=> outlier.v LIMIT 1))::int), '>=', 0.97, 'outliers before nearer topics')
FROM item outlier WHERE is_outlier;
DROP TABLE item, arrival;

-- These outliers share a little of the later topics' direction, and lead mostly to each other.
SELECT keeps_recall('a loose group before nearer topics', $$SELECT id, CASE WHEN id % 40 = 0 AND id < 2000
	THEN noise(1) + array_fill(0.1, '{128}')::vector ELSE v + noise(0.3) + array_fill((t >= 10)::int * 0.4, '{128}')::vector END
	FROM generate_series(0, 5999) id JOIN subject ON d = id / 25$$,
	'SELECT v FROM item WHERE id % 40 = 0 AND id < 2000', 'cosine', 1, 0.82, 'pending_limit = 0', by_inserts => true);

-- By L2, narrow searches miss many long vectors. That must not start ever more searches for lost nodes.
CREATE TABLE arrival AS SELECT id, noise(exp(random()))::vector(128) AS v FROM generate_series(1, 7500) id;
CREATE TABLE item AS SELECT * FROM arrival WHERE id <= 2500;
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops) WITH (pending_limit = 10000);
INSERT INTO item SELECT * FROM arrival WHERE id > 2500;
CREATE FUNCTION buffers_of_merge() RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	plan json;
BEGIN
	PERFORM hnsw_prewarm('item_v');
	EXPLAIN (ANALYZE, BUFFERS, FORMAT json) SELECT hnsw_merge('item_v') INTO plan;
	RETURN (plan #>> '{0, Plan, Shared Hit Blocks}')::bigint + (plan #>> '{0, Plan, Shared Read Blocks}')::bigint;
END $$;
SELECT cmp_ok(buffers_of_merge() / 5000, '<=', 300::bigint, 'buffers to merge a row among unequal lengths');
DROP TABLE item, arrival;

-- One theme has 600 long rows. Each other theme has one, and 25 short ones. Only their edges would lead to it.
DO 'BEGIN PERFORM setseed(0.6); END';
CREATE TABLE theme AS WITH shared AS (SELECT noise(1.4) AS v) SELECT t, v + noise(1) AS v FROM shared, generate_series(0, 60) t;
SELECT keeps_recall('long rows that lie apart', $$SELECT row_number() OVER (), l2_normalize(v) * array_fill(length, '{128}')::vector FROM (
	SELECT v + noise(0.3), 20 + 15 * random() FROM theme, generate_series(1, 600) WHERE t = 0
	UNION ALL SELECT v, 29 FROM theme WHERE t > 0
	UNION ALL SELECT v + noise(0.5), 1 FROM theme, generate_series(1, 25) WHERE t > 0) s (v, length)$$,
	'SELECT v FROM theme WHERE t > 0', 'ip', 1, 0.97);

-- All rows share a direction, and their length depends on their topic. Searches reach the long topics first.
DO 'BEGIN PERFORM setseed(0.7); END';
CREATE TABLE sized AS
WITH shared AS MATERIALIZED (SELECT noise(1) AS v), topic AS MATERIALIZED (SELECT t, v + noise(1) AS v FROM shared, generate_series(1, 100) t)
SELECT row_number() OVER (ORDER BY n, t) AS id, t, n, (v + noise(0.6)) * array_fill(exp(t / 200.0), '{128}')::vector AS v
FROM topic, generate_series(1, 103) n;
SELECT keeps_recall('queries in topics of short rows', 'SELECT id, v FROM sized WHERE n > 3',
	'SELECT v FROM sized WHERE n <= 3 AND t <= 25', 'ip', 10, 0.97);

-- All elements are positive, so all rows have their greatest products with the same few. Hardly any edge leads to the others.
DO 'BEGIN PERFORM setseed(0.9); END';
CREATE TABLE positive AS SELECT id, (v + array_fill(3, '{128}')::vector) * array_fill(length, '{128}')::vector AS v
FROM (SELECT id, v, 0.5 + random() AS length FROM mixture WHERE id <= 3000) s;
SELECT keeps_recall(format('queries %s the rows, %s', direction, name), 'TABLE positive',
	format($$SELECT v - array_fill(%s, '{128}')::vector FROM mixture WHERE id %% 200 = 0$$, shift), 'ip', 10, 0.95, options, by_inserts)
FROM (VALUES ('against', 1, 'built', 'm = 16', false), ('against', 1, 'inserted', 'm = 16', true), ('against', 1, 'plain', 'layout = plain', false),
	('across', 0, 'inline', 'layout = inline', false), ('across', 0, 'exact = heap', 'exact = heap', false)) t (direction, shift, name, options, by_inserts);

-- The answers are outliers without that direction. Their products are positive, and they lead to each other.
SELECT keeps_recall('queries against the rows, among outliers, ' || options,
	$$SELECT id, CASE WHEN id % 60 = 0 THEN noise(2) ELSE v + array_fill(1.2, '{128}')::vector END FROM mixture$$,
	$$SELECT v - array_fill(1.2, '{128}')::vector FROM mixture WHERE id % 200 = 1$$, 'ip', 10, 0.97, options)
FROM unnest('{m = 16, layout = plain}'::text[]) options;

CREATE TABLE item AS SELECT id, v::vector(128) FROM positive;
CREATE INDEX item_v ON item USING hnsw (v vector_ip_ops);
DO $$BEGIN PERFORM hnsw_prewarm('item_v'); END$$;
CREATE FUNCTION codes_scored(q vector) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	plan json;
BEGIN
	EXECUTE format('EXPLAIN (ANALYZE, FORMAT json) SELECT id FROM item ORDER BY v <#> %L LIMIT 10', q) INTO plan;
	RETURN plan #>> '{0, Plan, Plans, 0, Codes Scored}';
END $$;
SELECT cmp_ok(max(codes_scored(v)), '<', 1500::bigint, 'queries like such rows scan no codes') FROM positive WHERE id % 100 = 0;
SET hnsw.ef_search = 40;
SELECT cmp_ok(codes_scored(array_fill(-1, '{128}')::vector), '<', 1500::bigint, 'nor does a search with a fixed effort');
RESET hnsw.ef_search;

-- Each query has 30 rows near it that it must not return. They lead to each other, and hide that the other rows are all far.
CREATE TABLE bereft AS SELECT id, q, (SELECT v <#> q FROM positive ORDER BY 1 OFFSET 10 LIMIT 1) AS bound
FROM (SELECT id, v - array_fill(3, '{128}')::vector FROM mixture WHERE id % 300 = 0) s (id, q);
CREATE TABLE former AS SELECT id, v::vector(128) FROM positive UNION ALL SELECT -id, (q + noise(0.3))::vector(128) FROM bereft, generate_series(1, 30);
CREATE INDEX former_v ON former USING hnsw (v vector_ip_ops);
ANALYZE former;
DO $$BEGIN PERFORM hnsw_prewarm('former_v'); END$$;
CREATE FUNCTION looks_behind(name text, condition text) RETURNS SETOF text LANGUAGE plpgsql SET hnsw.use_copy = on AS $$
DECLARE
	recall numeric;
BEGIN
	FOR use_copy IN 0..1 LOOP
		PERFORM set_config('hnsw.use_copy', use_copy::text, true);
		EXECUTE format('SELECT avg((SELECT count(*) FROM ((SELECT id FROM former %1$s) INTERSECT (SELECT id FROM positive %1$s)) s)) / 10 FROM bereft',
			format('WHERE %s ORDER BY v <#> q LIMIT 10', condition)) INTO recall;
		RETURN NEXT cmp_ok(recall, '>=', 0.95, format('queries against the rows, behind %s, %s', name, (ARRAY['on pages', 'with a copy'])[use_copy + 1]));
	END LOOP;
END $$;
SELECT looks_behind('rejected ones', 'id > 0');
SELECT looks_behind('rejected ones, in a range', 'id > 0 AND v <#> q < bound');
BEGIN;
DELETE FROM former WHERE id < 0;
SELECT looks_behind('invisible ones', 'true');
SELECT looks_behind('invisible ones, under a filter', 'id % 3 <> 0');
COMMIT;
SELECT looks_behind('dead ones', 'true');
SELECT looks_behind('dead ones, under a filter', 'id % 2 = 0');
DROP TABLE former, bereft;

-- On pages, these take a filtered walk.
SET hnsw.use_copy = off;
CREATE TABLE ask AS SELECT q, (SELECT v <#> q FROM positive ORDER BY 1 OFFSET 10 LIMIT 1) AS bound,
	ARRAY(SELECT id FROM positive WHERE id % 16 = 0 ORDER BY v <#> q LIMIT 10) AS best
FROM (SELECT v - array_fill(1, '{128}')::vector FROM mixture WHERE id % 600 = 0) s (q);
SELECT is(count(*), 100::bigint, 'a range against the rows')
FROM ask, LATERAL (SELECT id FROM item WHERE v <#> q < bound ORDER BY v <#> q LIMIT 20) s;
SET vecext.filter_strategy = lazy;
SELECT cmp_ok(avg((id = ANY (best))::int), '>=', 0.97, 'a filter against the rows')
FROM ask, LATERAL (SELECT id FROM item WHERE id % 16 = 0 ORDER BY v <#> q LIMIT 10) s;
RESET vecext.filter_strategy;
RESET hnsw.use_copy;

TRUNCATE item;
INSERT INTO item SELECT id, l2_normalize(v) FROM positive;
REINDEX INDEX item_v;
DO $$BEGIN PERFORM hnsw_prewarm('item_v'); END$$;
SELECT cmp_ok(max(codes_scored(q)), '<', 3000::bigint, 'rows of one length need no scan') FROM ask;

TRUNCATE item;
INSERT INTO item SELECT id, v + array_fill(0.4, '{128}')::vector FROM mixture WHERE id <= 3000;
REINDEX INDEX item_v;
DO $$BEGIN PERFORM hnsw_prewarm('item_v'); END$$;
SELECT cmp_ok(max(codes_scored(v - array_fill(0.8, '{128}')::vector)), '<', 3000::bigint, 'nor does a query against the centre that has near rows')
FROM item WHERE id % 100 = 0;

-- The centre stays among the long rows of another model.
UPDATE item SET v = array_fill(-10, '{128}')::vector - v;
REINDEX INDEX item_v;
INSERT INTO item SELECT id, v + array_fill(0.8, '{128}')::vector FROM mixture WHERE id > 5000;
DO $$BEGIN PERFORM hnsw_merge('item_v'), hnsw_prewarm('item_v'); END$$;
SELECT cmp_ok(max(codes_scored(v)), '<', 4000::bigint, 'nor do the rows of a new model') FROM item WHERE id > 5000 AND id % 50 = 0;
DROP TABLE item, ask;

-- Without the longest rows, the next ones must lead to each other by their products.
DO 'BEGIN PERFORM setseed(0.8); END';
CREATE TABLE shifted AS SELECT id, ((noise(3) + array_fill(1, '{128}')::vector) * array_fill(2 ^ (id / 7000.0), '{128}')::vector)::vector(128) AS v
FROM generate_series(1, 10000) id;
CREATE INDEX ON shifted USING hnsw (v vector_ip_ops);
DELETE FROM shifted WHERE id IN (SELECT id FROM shifted ORDER BY vector_norm(v) DESC LIMIT 2800);
VACUUM (ANALYZE) shifted;
SELECT cmp_ok(avg((SELECT count(*) FROM (
	(SELECT id FROM shifted ORDER BY v <#> q LIMIT 10) INTERSECT
	(SELECT id FROM shifted ORDER BY (v <#> q) + 0 * id LIMIT 10)) s)) / 10, '>=', 0.95, 'rows with a shared direction, after the longest are deleted')
FROM (SELECT noise(3) + array_fill(1, '{128}')::vector FROM generate_series(1, 50)) s (q);

-- By inner product and without codes, many short rows can be reached only from long ones.
DO 'BEGIN PERFORM setseed(0.1); END';
CREATE TABLE uneven AS SELECT id, id % 20 = 0 AS is_long, subvector(noise(CASE id % 20 WHEN 0 THEN 10 ELSE 1 END), 1, 23)::vector(23) AS v
FROM generate_series(1, 9000) id;
CREATE INDEX ON uneven USING hnsw (v vector_ip_ops);
DELETE FROM uneven WHERE NOT is_long AND id % 10 >= 5;
VACUUM (ANALYZE) uneven;
SELECT cmp_ok(avg((SELECT count(*) FROM (
	(SELECT id FROM uneven WHERE NOT is_long ORDER BY v <#> q LIMIT 10) INTERSECT
	(SELECT id FROM uneven WHERE NOT is_long ORDER BY (v <#> q) + 0 * id LIMIT 10)) s)) / 10, '>=', 0.96, 'short rows under a filter, after VACUUM')
FROM (SELECT subvector(noise(1), 1, 23) FROM generate_series(1, 100)) s (q);

-- The buffers that all searches for the vectors of a query read. Without an ef, they have the default effort.
CREATE FUNCTION buffers(queries text, ef int, use_copy bool) RETURNS bigint LANGUAGE plpgsql SET hnsw.ef_search = 40 SET hnsw.use_copy = on AS $$
DECLARE
	plan json;
BEGIN
	PERFORM set_config('hnsw.ef_search', ef::text, true), set_config('hnsw.use_copy', use_copy::text, true);
	EXECUTE format('EXPLAIN (ANALYZE, BUFFERS, FORMAT json) SELECT ARRAY(SELECT id FROM item ORDER BY v <-> q LIMIT 10) FROM (%s) s (q)', queries) INTO plan;
	RETURN (plan #>> '{0, Plan, Shared Hit Blocks}')::bigint + (plan #>> '{0, Plan, Shared Read Blocks}')::bigint;
END $$;

-- The centre comes from rows that are deleted, so the codes err a little more than a document's chunks differ.
CREATE TABLE item AS SELECT id, (v + array_fill(0.3, '{128}')::vector)::vector(128) AS v FROM chunk WHERE id % 24 = 0;
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops);
DELETE FROM item;
VACUUM item;
ALTER INDEX item_v SET (pending_limit = 0); -- a merge or ANALYZE would bring a new centre
INSERT INTO item SELECT * FROM chunk WHERE id <= 2500;
ALTER INDEX item_v RESET (pending_limit);
SELECT cmp_ok(buffers(queries, 10, false)::numeric / buffers(queries, 40, false), '<', 0.6, 'a narrow beam among chunks is not repeated')
FROM (VALUES ('SELECT v FROM chunk WHERE id <= 2500 AND id % 49 = 0')) t (queries);

-- Some inserted twins get the usual edges, so a walk meets many of them at once.
TRUNCATE item;
INSERT INTO item SELECT id, v FROM chunk WHERE id <= 300;
REINDEX INDEX item_v;
INSERT INTO item SELECT -generate_series(1, 8000), v FROM chunk WHERE id = 1;
DO $$BEGIN PERFORM hnsw_merge('item_v'), hnsw_prewarm('item_v'); END$$;
SELECT buffers('SELECT v FROM chunk WHERE id = 1', 40, true) AS after_inserts \gset
REINDEX INDEX item_v;
DO $$BEGIN PERFORM hnsw_prewarm('item_v'); END$$;
SELECT cmp_ok(:after_inserts::numeric / buffers('SELECT v FROM chunk WHERE id = 1', 40, true), '<', 1.5, 'inserted equal rows cost a search little more than built ones');

-- Each row has four near copies. They make a query look far, but its first walk has missed nothing.
DO 'BEGIN PERFORM setseed(0.5); END';
DROP TABLE item;
CREATE TABLE item AS WITH topic AS (SELECT noise(1) AS v FROM generate_series(1, 4)),
	original AS (SELECT v + noise(1) AS v FROM topic, generate_series(1, 150))
SELECT row_number() OVER () AS id, (v + noise(0.1))::vector(128) AS v FROM original, generate_series(1, 5);
CREATE TABLE ask AS SELECT v + noise(0.5) AS q FROM item WHERE id % 97 = 0;
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops);
SELECT cmp_ok(buffers('TABLE ask', NULL, false)::numeric / buffers('TABLE ask', 40, false), '<', 2.5, 'a query beside near copies walks once');

-- The topic of each query fails the filter, or is deleted. The other topics are all about equally far.
DO 'BEGIN PERFORM setseed(0.3); END';
DROP TABLE item, ask;
CREATE TABLE topic AS SELECT t, noise(1) AS centre FROM generate_series(1, 12) t;
CREATE TABLE item AS SELECT row_number() OVER (ORDER BY n, t) AS id, t, (centre + noise(0.5))::vector(128) AS v FROM topic, generate_series(1, 1700) n;
CREATE TABLE ask AS SELECT q, ARRAY(SELECT id FROM item WHERE t <> 1 ORDER BY v <-> q LIMIT 10) AS best
FROM (SELECT centre + noise(0.5) FROM topic, generate_series(1, 20) WHERE t = 1) s (q);
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops);
ANALYZE item;
SET hnsw.use_copy = off;
SELECT cmp_ok(avg((id = ANY (best))::int), '>=', 0.9, 'a filter that excludes the topic of the query, on pages')
FROM ask, LATERAL (SELECT id FROM item WHERE t <> 1 ORDER BY v <-> q LIMIT 10) s;
SELECT cmp_ok(avg((id = ANY (best))::int), '>=', 0.9, 'the same by examples')
FROM ask, LATERAL (SELECT id FROM item WHERE t <> 1 ORDER BY v <-> vecquery_best_score(ARRAY[q], '{}') LIMIT 10) s;
BEGIN;
DELETE FROM item WHERE t = 1;
SELECT cmp_ok(avg((id = ANY (best))::int), '>=', 0.9, 'a deleted topic, on pages')
FROM ask, LATERAL (SELECT id FROM item ORDER BY v <-> q LIMIT 10) s;
ROLLBACK;

-- Copies of two short vectors are nearer to a query than all other topics, so many descents end among them.
DROP TABLE item, ask;
CREATE TABLE item AS WITH topic AS (SELECT noise(1) AS centre FROM generate_series(1, 100)), short AS (SELECT noise(0.05) AS v)
SELECT row_number() OVER (ORDER BY n) AS id, (CASE n % 6 WHEN 0 THEN v - v WHEN 3 THEN v ELSE centre + noise(0.5) END)::vector(128) AS v
FROM short, topic, generate_series(1, 90) n;
CREATE TABLE ask AS SELECT q, ARRAY(SELECT id FROM item WHERE id % 7 = 0 ORDER BY v <-> q LIMIT 3) AS best
FROM (SELECT v + noise(0.2) FROM item WHERE id <= 100) s (q);
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops);
ANALYZE item;
SET vecext.filter_strategy = lazy;
SELECT cmp_ok(avg((id = ANY (best))::int), '>=', 0.95, 'a filtered walk leaves groups of equal vectors')
FROM ask, LATERAL (SELECT id FROM item WHERE id % 7 = 0 ORDER BY v <-> q LIMIT 3) s;
RESET vecext.filter_strategy;
RESET hnsw.use_copy;

CREATE TABLE drift AS SELECT id, ARRAY(SELECT random() - 0.5 + id / 3000.0 FROM generate_series(1, 16))::vector(16) AS v
FROM generate_series(1, 4000) id;
CREATE INDEX drift_v ON drift USING hnsw (v vector_ip_ops) WITH (m = 4);
DELETE FROM drift WHERE id % 10 = 0;
VACUUM drift;
SELECT is_empty($$SELECT message FROM hnsw_check('drift_v')$$, 'edges to lost nodes leave no other node out of reach');

CREATE TABLE trail AS SELECT (sum(noise(1)) OVER (ORDER BY i))::vector(128) AS v FROM generate_series(1, 1000) i;
CREATE INDEX trail_v ON trail USING hnsw (v vector_l2_ops) WITH (layout = plain);
SELECT cmp_ok(average_degree::numeric, '<', 6.0, 'points along a trail are no hubs') FROM hnsw_stats('trail_v');

SELECT * FROM finish();
