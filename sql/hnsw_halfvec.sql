-- hnsw indexes on halfvec: every operator class, NULL and zero vectors, agreement
-- with sequential scans, limits. What does not depend on the type is in hnsw_vector.
-- Plain index scans are tested here, and filtered_scan tests the other kind.
SET vecext.enable_filtered_scan = off;
SET client_min_messages = warning;
SET enable_seqscan = off;

CREATE TABLE t (val halfvec(3));
INSERT INTO t VALUES ('[0,0,0]'), ('[1,2,3]'), ('[1,1,1]'), (NULL);
CREATE INDEX ON t USING hnsw (val halfvec_l2_ops);
INSERT INTO t VALUES ('[1,2,4]');
EXPLAIN (COSTS OFF) SELECT * FROM t ORDER BY val <-> '[3,3,3]';
SELECT * FROM t ORDER BY val <-> '[3,3,3]';
SELECT count(*) FROM (SELECT * FROM t ORDER BY val <-> (SELECT NULL::halfvec)) q;
SELECT count(*) FROM t;
TRUNCATE t;
SELECT * FROM t ORDER BY val <-> '[3,3,3]';
DROP TABLE t;

CREATE TABLE t (val halfvec(3));
INSERT INTO t VALUES ('[0,0,0]'), ('[1,2,3]'), ('[1,1,1]'), (NULL);
CREATE INDEX ON t USING hnsw (val halfvec_ip_ops);
INSERT INTO t VALUES ('[1,2,4]');
EXPLAIN (COSTS OFF) SELECT * FROM t ORDER BY val <#> '[3,3,3]';
SELECT * FROM t ORDER BY val <#> '[3,3,3]';
SELECT count(*) FROM (SELECT * FROM t ORDER BY val <#> (SELECT NULL::halfvec)) q;
DROP TABLE t;

CREATE TABLE t (val halfvec(3));
INSERT INTO t VALUES ('[0,0,0]'), ('[1,2,3]'), ('[1,1,1]'), (NULL);
CREATE INDEX ON t USING hnsw (val halfvec_cosine_ops);
INSERT INTO t VALUES ('[1,2,4]'), ('[0,0,0]');
EXPLAIN (COSTS OFF) SELECT * FROM t ORDER BY val <=> '[3,3,3]';
SELECT * FROM t ORDER BY val <=> '[3,3,3]';
SELECT count(*) FROM (SELECT * FROM t ORDER BY val <=> '[0,0,0]') q;
SELECT count(*) FROM (SELECT * FROM t ORDER BY val <=> (SELECT NULL::halfvec)) q;
DROP TABLE t;

CREATE TABLE t (val halfvec(3));
INSERT INTO t VALUES ('[0,0,0]'), ('[1,2,3]'), ('[1,1,1]'), (NULL);
CREATE INDEX ON t USING hnsw (val halfvec_l1_ops);
INSERT INTO t VALUES ('[1,2,4]');
EXPLAIN (COSTS OFF) SELECT * FROM t ORDER BY val <+> '[3,3,3]';
SELECT * FROM t ORDER BY val <+> '[3,3,3]';
SELECT count(*) FROM (SELECT * FROM t ORDER BY val <+> (SELECT NULL::halfvec)) q;
DROP TABLE t;

CREATE FUNCTION sample_halfvec(i int, dims int) RETURNS halfvec LANGUAGE sql IMMUTABLE AS $$
	SELECT array_agg((hashint8extended(i * 100000::bigint + d, 1) % 1000)::float4 / 100 ORDER BY d)::halfvec
	FROM generate_series(1, dims) d
$$;
CREATE FUNCTION sample_queries(dims int) RETURNS halfvec[] LANGUAGE sql IMMUTABLE
	RETURN ARRAY(SELECT sample_halfvec(100000 + i, dims) FROM generate_series(1, 10) i);
\i sql/helpers/agreement.sql
CREATE FUNCTION try_layout(dims int, rows int) RETURNS TABLE (op text, opclass text, code_bits int, values_in text,
	built bigint, pending bigint, merged bigint, faults bigint) LANGUAGE sql AS $$
	SELECT op, opclass, t.*
	FROM (VALUES ('<->', 'halfvec_l2_ops'), ('<#>', 'halfvec_ip_ops'), ('<=>', 'halfvec_cosine_ops'),
			('<+>', 'halfvec_l1_ops')) classes (op, opclass),
		try_index(format('halfvec(%s)', dims), op, opclass,
			ARRAY(SELECT sample_halfvec(i, dims) FROM generate_series(1, rows * 3 / 2) i), sample_queries(dims)) t
$$;
SET hnsw.ef_search = 1000;
SELECT * FROM try_layout(3, 100);
SELECT * FROM try_layout(64, 100);
SELECT * FROM try_layout(400, 80);
SELECT * FROM try_layout(2000, 40);
SELECT * FROM try_layout(16000, 10);
RESET hnsw.ef_search;

-- The default format is compact. But it merges any number of rows, and orders exactly whatever hnsw.rescore says.
CREATE TABLE s (id int, val halfvec(96));
CREATE INDEX s_idx ON s USING hnsw (val halfvec_l2_ops);
INSERT INTO s SELECT i, sample_halfvec(i, 96) FROM generate_series(1, 40) i;
SELECT hnsw_merge('s_idx');
SELECT layout, exact, nodes, pending_rows FROM hnsw_stats('s_idx');
SET hnsw.rescore = off;
SELECT disagreements('s', '<->', sample_queries(96), 20);
RESET hnsw.rescore;
DROP TABLE s;

-- A vector column indexed as halfvec.
CREATE TABLE t (id int, val vector(3));
INSERT INTO t VALUES (1, '[1,2,3]'), (2, '[4,5,6]');
CREATE INDEX t_idx ON t USING hnsw ((val::halfvec(3)) halfvec_l2_ops);
EXPLAIN (COSTS OFF) SELECT id FROM t ORDER BY val::halfvec(3) <-> '[4,5,5]' LIMIT 1;
SELECT id FROM t ORDER BY val::halfvec(3) <-> '[4,5,5]' LIMIT 1;
DROP TABLE t;

CREATE TABLE t (val halfvec);
CREATE INDEX ON t USING hnsw (val halfvec_l2_ops);
DROP TABLE t;
DROP FUNCTION try_layout, try_index, disagreements, sample_queries, sample_halfvec;
