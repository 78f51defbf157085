-- aged_indexes.sql: indexes that have grown row by row, or have lost rows, are about as good as new ones.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.1); END';
SET jit = off;
SET enable_seqscan = off;
SET hnsw.use_copy = off;
CREATE FUNCTION noise(size float8) RETURNS vector
RETURN ARRAY(SELECT size * (random() - 0.5) FROM generate_series(1, 96))::vector;
CREATE FUNCTION times(v vector, factor float8) RETURNS vector RETURN v * array_fill(factor, '{96}')::vector;
CREATE TABLE item (id int, v vector(96)) WITH (autovacuum_enabled = off, vacuum_index_cleanup = on);

-- ---- the centre of a graph ----

CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops) WITH (pending_limit = 0);
INSERT INTO item SELECT id, noise(1) FROM generate_series(1, 600) id;
VACUUM item;
SELECT cmp_ok(displacement, '<', 0.05::float8, 'a centre that was learned from the first row is replaced') FROM hnsw_stats('item_v');

TRUNCATE item;
INSERT INTO item SELECT id, noise(CASE WHEN id % 8 = 0 THEN 20 ELSE 1 END) FROM generate_series(1, 600) id;
VACUUM item;
SELECT is(centre_version::int, 2, 'long rows do not hide that') FROM hnsw_stats('item_v');

TRUNCATE item;
INSERT INTO item SELECT id, noise(1) FROM generate_series(1, 600) id;
ANALYZE item;
DO $$BEGIN
	FOR tries IN 1..6000 LOOP
		EXIT WHEN (SELECT centre_version FROM hnsw_stats('item_v')) > 1;
		PERFORM pg_sleep(0.02);
		COMMIT;
	END LOOP;
END$$;
SELECT is(centre_version::int, 2, 'ANALYZE calls a worker for it') FROM hnsw_stats('item_v');

TRUNCATE item;
INSERT INTO item SELECT id, CASE WHEN id % 3 = 0 THEN noise(1) ELSE v + noise(0.01) END FROM noise(1) v, generate_series(1, 600) id;
REINDEX INDEX item_v;
VACUUM item;
SELECT is(centre_version::int, 1, 'a crowd of near copies does not draw the centre to it') FROM hnsw_stats('item_v');

-- Far test rows give the centre, and so many rows are merged in bulk before it is replaced.
DROP INDEX item_v;
TRUNCATE item;
INSERT INTO item SELECT -id, noise(1) + array_fill(2.5, '{96}')::vector FROM generate_series(1, 100) id;
CREATE INDEX item_v ON item USING hnsw (v vector_ip_ops) WITH (pending_limit = 100000);
DELETE FROM item;
VACUUM item;
INSERT INTO item SELECT id, v + noise(1) FROM noise(1.7) v, generate_series(1, 8400) id;
VACUUM item;
SELECT average_degree AS merged_degree FROM hnsw_stats('item_v') \gset
REINDEX INDEX item_v;
SELECT cmp_ok(:merged_degree / average_degree, '>', 0.95::float8, 'a bulk merge does not suffer from a far centre') FROM hnsw_stats('item_v');
DROP INDEX item_v;

-- ---- hubs ----

-- Short rows are nearer to all others than those are to each other. Only a merge of so many rows has helpers.
TRUNCATE item;
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops) WITH (pending_limit = 100000);
INSERT INTO item SELECT id, noise(CASE WHEN id % 100 = 0 THEN 0.05 ELSE 1 END) FROM generate_series(1, 5100) id;
ALTER INDEX item_v SET (pending_limit = 0); -- no merge in bulk
SET max_parallel_maintenance_workers = 1;
DO $$BEGIN PERFORM hnsw_merge('item_v'); END$$;
SELECT average_degree AS merged_degree FROM hnsw_stats('item_v') \gset
REINDEX INDEX item_v;
SELECT cmp_ok(:merged_degree / average_degree, '>', 0.85::float8, 'a merge with helpers keeps the edges beside a hub') FROM hnsw_stats('item_v');
DROP INDEX item_v;

-- The outliers come first. Their neighbours are the short rows, whose lists the later rows fill.
TRUNCATE item;
CREATE TABLE topic AS SELECT t, noise(1) AS v FROM generate_series(0, 39) t;
INSERT INTO item SELECT id, CASE WHEN id % 10 = 0 AND id <= 600 THEN noise(1.5) ELSE times(v + noise(0.8), 0.8 + 0.4 * random()) END
FROM generate_series(1, 5000) id JOIN topic ON t = id / 7 % 40 ORDER BY id;
CREATE TABLE later AS SELECT * FROM item WHERE id > 600;
DELETE FROM item WHERE id > 600;
VACUUM item;
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops) WITH (m = 8, layout = inline, pending_limit = 0);
INSERT INTO item SELECT * FROM later ORDER BY id;
ANALYZE item;
SELECT cmp_ok(avg((id = (SELECT i.id FROM item i ORDER BY i.v <-> o.v LIMIT 1))::int), '>=', 0.93, 'early outliers still find themselves')
FROM item o WHERE id % 10 = 0 AND id <= 600;
DROP INDEX item_v;

-- ---- queries from a deleted topic ----

-- Each topic is larger than a beam, and several are about equally near.
TRUNCATE item;
INSERT INTO item SELECT id, v + noise(0.3) FROM generate_series(1, 16000) id JOIN topic ON t = id % 20 ORDER BY id;
CREATE TABLE ask AS SELECT q, ARRAY(SELECT id FROM item ORDER BY v <-> q LIMIT 10) AS best
FROM (SELECT v + noise(0.5) FROM topic, generate_series(1, 5) WHERE t >= 20) s (q);
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops);
ANALYZE item;
SELECT cmp_ok(avg((id = ANY (best))::int), '>=', 0.97, 'a search on pages looks into all topics near a far query')
FROM ask, LATERAL (SELECT id FROM item ORDER BY v <-> q LIMIT 10) s;
DROP INDEX item_v;

-- By inner product, the distances in a far query's beam differ widely.
UPDATE item SET v = times(v, 0.7 + 0.6 * random());
UPDATE ask SET best = ARRAY(SELECT id FROM item ORDER BY v <#> q LIMIT 10);
CREATE INDEX item_v ON item USING hnsw (v vector_ip_ops);
SELECT cmp_ok(avg((id = ANY (best))::int), '>=', 0.95, 'also by inner product')
FROM ask, LATERAL (SELECT id FROM item ORDER BY v <#> q LIMIT 10) s;
DROP INDEX item_v;

-- ---- short rows among long ones, by inner product ----

TRUNCATE item;
CREATE INDEX item_v ON item USING hnsw (v vector_ip_ops) WITH (pending_limit = 0);
INSERT INTO item SELECT id, times(v + noise(0.6), CASE WHEN id <= 500 THEN 20 ELSE 1 END)
FROM generate_series(1, 4000) id JOIN topic ON t = id % 10 ORDER BY id;
VACUUM ANALYZE item;
CREATE FUNCTION codes_scored() RETURNS bigint LANGUAGE plpgsql SET hnsw.ef_search = 40 AS $$
DECLARE
	plan jsonb;
BEGIN
	EXPLAIN (ANALYZE, FORMAT json)
	SELECT FROM topic, LATERAL (SELECT id FROM item ORDER BY item.v <#> topic.v LIMIT 10) s WHERE t < 10 INTO plan;
	RETURN jsonb_path_query_first(plan, '$.**."Codes Scored"');
END $$;
SELECT codes_scored() AS after_inserts \gset
REINDEX INDEX item_v;
SELECT cmp_ok(:after_inserts::float8 / codes_scored(), '<', 1.2::float8, 'short rows do not fill the lists of long ones');
DROP INDEX item_v;

-- ---- groups around short rows ----

-- The short rows lie nearer to each later topic than the other topics do.
TRUNCATE item;
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops) WITH (pending_limit = 0);
INSERT INTO item SELECT -id, times(v + noise(0.25), 0.1) FROM generate_series(0, 2999) id JOIN topic ON t = id / 75 ORDER BY id DESC;
INSERT INTO item SELECT id, v + noise(0.25) FROM generate_series(1, 3999) id JOIN topic ON t = id / 100 ORDER BY id;
DELETE FROM item WHERE id <= 0;
VACUUM ANALYZE item;
SET hnsw.ef_search = 10;
SELECT cmp_ok(avg((t = (SELECT id / 100 FROM item ORDER BY item.v <-> q LIMIT 1))::int), '>=', 0.96, 'searches reach all groups when the short rows are gone')
FROM (SELECT t, v + noise(0.25) AS q FROM topic, generate_series(1, 10)) s;
INSERT INTO item SELECT -id, times(noise(1), 0.1) FROM generate_series(1, 3999) id;
SELECT cmp_ok(avg((t = (SELECT id / 100 FROM item ORDER BY item.v <-> q LIMIT 1))::int), '>=', 0.96, 'and when new ones have come')
FROM (SELECT t, v + noise(0.25) AS q FROM topic, generate_series(1, 10)) s;
RESET hnsw.ef_search;
DROP INDEX item_v;

-- ---- lists among NULLs ----

TRUNCATE item;
INSERT INTO item SELECT id, CASE WHEN id <= 1500 THEN noise(1) END FROM generate_series(1, 50000) id;
CREATE INDEX item_v ON item USING inverted (v vector_l2_ops);
DELETE FROM item WHERE id <= 700;
SET maintenance_work_mem = '1MB';
SET temp_file_limit = '64kB';
VACUUM item;
SELECT is(dead_rows::int, 0, 'NULLs need no temporary space for the rewrite of their segment') FROM inverted_stats('item_v');

SELECT * FROM finish();
