-- Building and maintaining inverted indexes. inverted_check compares each with its table.
CREATE SCHEMA inverted_index;
SET search_path = inverted_index, public;
CREATE FUNCTION words(seed int, n int) RETURNS sparsevec IMMUTABLE STRICT LANGUAGE sql RETURN
	(SELECT '{' || coalesce(string_agg(i * 50 - seed % (1 + i % 50) || ':' || (seed + i) % 9 - 2.5, ','), '') || '}/1000000'
	FROM generate_series(1, n) i)::sparsevec;
CREATE FUNCTION state(index regclass, OUT segments bigint[], OUT dead bigint, OUT pending bigint, OUT unlisted bigint, OUT faults text)
LANGUAGE sql AS $$
	SELECT ARRAY(SELECT rows FROM inverted_segments(index) ORDER BY rows DESC), dead_rows, inverted_pending_rows(index),
		unlisted_pages, (SELECT min(message) FROM inverted_check(index))
	FROM inverted_stats(index)
$$;

-- The catalog.
SELECT opcname, opcdefault, amvalidate(c.oid) FROM pg_opclass c JOIN pg_am a ON a.oid = opcmethod WHERE amname = 'inverted' ORDER BY 1;
CREATE OPERATOR CLASS incomplete FOR TYPE sparsevec USING inverted AS OPERATOR 3 <#> (sparsevec, sparsevec) FOR ORDER BY float_ops;
SELECT amvalidate(oid) FROM pg_opclass WHERE opcname = 'incomplete' AND opcnamespace = 'inverted_index'::regnamespace;

-- What is refused.
CREATE TABLE t (id int, v sparsevec) WITH (autovacuum_enabled = off);
CREATE INDEX ON t USING inverted (v incomplete);
CREATE INDEX ON t USING inverted (v sparsevec_l2_ops);
CREATE INDEX ON t USING inverted (v, v);
CREATE UNIQUE INDEX ON t USING inverted (v);
CREATE INDEX ON t USING inverted (v) WITH (pending_limit = -1);
CREATE INDEX ON t USING inverted (v) WITH (pending_limit = 1000001);
CREATE INDEX ON t USING inverted (v) WITH (m = 16);

-- An empty index. Its limit keeps the worker away.
CREATE INDEX t_v ON t USING inverted (v) WITH (pending_limit = 1000000);
SELECT format_version, metric, segments, rows, dead_rows, pending_rows, terms, postings, columns, index_bytes,
	segment_pages, pending_pages, retired_pages, free_pages, unlisted_pages, centroid_cosine
FROM inverted_stats('t_v') \gx
SELECT inverted_merge('t_v'), inverted_merge('t_v', true), inverted_prewarm('t_v'), pg_index_column_has_property('t_v', 1, 'distance_orderable');

-- NULL, empty and long vectors. A pending page holds 1,016 elements.
INSERT INTO t SELECT 0, words(7, n) FROM unnest('{NULL,0,1,1015,1016,1017,2032,2033,16000,3}'::int[]) n;
INSERT INTO t VALUES (0, '{1:1e-44,4294967296:-3e38}/4294967296');
SELECT * FROM state('t_v');
SELECT inverted_merge('t_v');
SELECT * FROM state('t_v');

-- VACUUM removes rows of both parts. A segment without rows disappears.
INSERT INTO t SELECT * FROM t;
DELETE FROM t;
VACUUM t;
SELECT * FROM state('t_v');

-- Segments of similar size are merged.
DO $$ BEGIN
	FOR batch IN 0 .. 19 LOOP
		INSERT INTO t SELECT id, words(id, 8) FROM generate_series(batch * 100, batch * 100 + 99) id;
		PERFORM inverted_merge('t_v');
	END LOOP;
END $$;
SELECT * FROM state('t_v');
SELECT inverted_merge('t_v', all_segments => true);
SELECT * FROM state('t_v');

-- Dead rows stay until they are more than a fifth.
DELETE FROM t WHERE id % 5 = 0;
VACUUM t;
SELECT *, (SELECT reltuples FROM pg_class WHERE oid = 't_v'::regclass) FROM state('t_v');
DELETE FROM t WHERE id = 1;
VACUUM (INDEX_CLEANUP on) t;
SELECT * FROM state('t_v');

-- With a limit of 0, nothing stays pending.
ALTER INDEX t_v SET (pending_limit = 0);
INSERT INTO t SELECT id, words(id, 8) FROM generate_series(1, 4) id;
SELECT * FROM state('t_v');
ALTER INDEX t_v SET (pending_limit = 1000000);

-- Expressions, predicates, cosine, and rebuilds.
CREATE INDEX CONCURRENTLY t_part ON t USING inverted (words(id, id % 3) sparsevec_cosine_ops) WHERE id < 100;
INSERT INTO t VALUES (50, NULL), (500, NULL);
SELECT *, (inverted_stats('t_part')).metric FROM state('t_part');
REINDEX INDEX CONCURRENTLY t_part;
SELECT * FROM state('t_part');
DROP INDEX t_part;
TRUNCATE t;
SELECT * FROM state('t_v');

-- With little memory, a flush takes several steps and a build takes several passes.
SET maintenance_work_mem = '1MB';
INSERT INTO t SELECT id, v FROM (SELECT words(seed, 200) v FROM generate_series(1, 100) seed OFFSET 0) w, generate_series(1, 75) id;
SELECT inverted_merge('t_v', true);
SELECT * FROM state('t_v');
REINDEX INDEX t_v;
SELECT * FROM state('t_v');
RESET maintenance_work_mem;

-- No worker can open a temporary index, so insertions merge it.
CREATE TEMP TABLE own (v sparsevec);
CREATE INDEX own_v ON own USING inverted (v) WITH (pending_limit = 10);
INSERT INTO own SELECT words(id, 8) FROM generate_series(1, 45) id;
SELECT * FROM state('own_v');

-- Wrong objects.
CREATE TABLE parts (id int, v sparsevec) PARTITION BY RANGE (id);
CREATE INDEX parts_v ON parts USING inverted (v);
SELECT inverted_stats('parts_v');
SELECT inverted_check('t');
SELECT inverted_merge('t');
SELECT hnsw_merge('t_v');

-- Privileges.
CREATE ROLE regress_inverted_reader;
GRANT USAGE ON SCHEMA inverted_index TO regress_inverted_reader;
SET ROLE regress_inverted_reader;
SELECT inverted_check('t_v');
SELECT inverted_stats('t_v');
SELECT inverted_segments('t_v');
SELECT inverted_pending_rows('t_v');
SELECT inverted_prewarm('t_v');
RESET ROLE;
GRANT pg_read_all_stats TO regress_inverted_reader;
SET ROLE regress_inverted_reader;
SELECT *, inverted_prewarm('t_v') * 8192 = pg_relation_size('t_v') AS all_read FROM state('t_v');
SELECT inverted_merge('t_v');
RESET ROLE;

SET client_min_messages = warning;
DROP SCHEMA inverted_index CASCADE;
DROP ROLE regress_inverted_reader;
