-- sparsevec_idf(query, index): what it counts, that it is stable, and who may call it.
CREATE SCHEMA inverted_idf;
SET search_path = inverted_idf, public;
\pset format unaligned
\pset tuples_only on
\set q '''{1:1,2:-2,4294967296:1}/4294967296'''
\set agrees 'SELECT sparsevec_idf(' :q ', ''docs_v'') = sparsevec_corpus_idf(v, ' :q ') FROM docs'

-- In a temporary table, no other process keeps VACUUM from removing rows.
CREATE TEMP TABLE docs (id integer, v sparsevec);
CREATE INDEX docs_v ON docs USING inverted (v);
-- Without rows, each factor is ln 2.
SELECT sparsevec_idf(:q, 'docs_v'), sparsevec_idf('{}/3', 'docs_v'), sparsevec_idf(NULL, 'docs_v') IS NULL;

-- N is 3, without the NULL and the empty vector. The factors are ln(8/7), ln 8 and ln(8/3).
INSERT INTO docs VALUES (1, '{1:1}/4294967296'), (2, '{1:-1}/4294967296'), (3, '{1:2,4294967296:1}/4294967296'),
	(4, NULL), (5, '{}/4294967296');
SELECT sparsevec_idf(:q, 'docs_v');

-- A small index counts the visible rows, pending or not.
BEGIN;
DELETE FROM docs WHERE id = 3;
:agrees;
ROLLBACK;
SELECT inverted_merge('docs_v');
:agrees;
UPDATE docs SET v = '{2:1}/4294967296' WHERE id = 1;
:agrees;
VACUUM docs;
:agrees;

-- A large one estimates deleted rows until VACUUM.
INSERT INTO docs SELECT i, format('{%s:1}/4294967296', 1 + i % 5)::sparsevec FROM generate_series(10, 3000) i;
REINDEX INDEX docs_v;
INSERT INTO docs VALUES (6, '{2:1}/4294967296'), (7, NULL);
:agrees;
DELETE FROM docs WHERE id > 600 AND id % 5 = 1;
SELECT sparsevec_idf(:q, 'docs_v') <-> sparsevec_corpus_idf(v, :q) < 0.5 FROM docs;
VACUUM (INDEX_CLEANUP on) docs;
:agrees;
SELECT inverted_merge('docs_v', true) >= 0;
:agrees;

-- All calls of a statement agree while the index changes. The next statement sees the change.
CREATE FUNCTION grow() RETURNS integer LANGUAGE sql AS $$ INSERT INTO docs VALUES (0, '{1:1}/4294967296') RETURNING 0 $$;
SELECT count(DISTINCT a), bool_and(a = b)
FROM (SELECT sparsevec_idf(:q, 'docs_v') a, grow(), sparsevec_idf(:q, 'docs_v') b FROM generate_series(1, 5)) calls;
DO $$
DECLARE
	weights sparsevec[];
BEGIN
	FOR i IN 1 .. 2 LOOP
		weights[i] := sparsevec_idf('{1:1}/4294967296', 'docs_v');
		PERFORM grow();
	END LOOP;
	ASSERT weights[2] < weights[1];
END $$;
SELECT bool_and(sparsevec_idf(q, 'docs_v') = (SELECT sparsevec_corpus_idf(v, q) FROM docs))
FROM (SELECT format('{1:1,%s:2}/4294967296', i)::sparsevec q FROM generate_series(2, 7) i) queries;

-- A partitioned index counts all partitions, and a partial index its own rows.
CREATE TABLE parts (LIKE docs) PARTITION BY RANGE (id);
CREATE TABLE parts_1 PARTITION OF parts FOR VALUES FROM (0) TO (100);
CREATE TABLE parts_2 PARTITION OF parts DEFAULT;
INSERT INTO parts TABLE docs;
CREATE INDEX parts_v ON parts USING inverted (v);
SELECT sparsevec_idf(:q, 'parts_v') = sparsevec_idf(:q, 'docs_v');
CREATE INDEX docs_some ON docs USING inverted (v sparsevec_cosine_ops) WHERE id < 50;
SELECT sparsevec_idf(:q, 'docs_some') = sparsevec_corpus_idf(v, :q) FROM docs WHERE id < 50;

-- A view finds a rebuilt index by its name.
CREATE VIEW weighted AS SELECT sparsevec_idf(:q, 'inverted_idf.parts_1_v_idx'::text) AS query;
REINDEX INDEX CONCURRENTLY parts_1_v_idx;
SELECT query = sparsevec_idf(:q, 'parts_1_v_idx') FROM weighted;

CREATE INDEX docs_id ON docs (id);
CREATE INDEX parts_invalid ON ONLY parts USING inverted (v);
SELECT sparsevec_idf(:q, 'docs');
SELECT sparsevec_idf(:q, 'docs_id');
SELECT sparsevec_idf(:q, 'parts_invalid');
SELECT sparsevec_idf(:q, 0);

CREATE ROLE regress_idf_reader;
GRANT USAGE ON SCHEMA inverted_idf TO regress_idf_reader;
SET ROLE regress_idf_reader;
SELECT sparsevec_idf(:q, 'docs_v');
RESET ROLE;
GRANT SELECT (v) ON docs, parts TO regress_idf_reader;
SET ROLE regress_idf_reader;
SELECT sparsevec_idf(:q, 'parts_v') = sparsevec_idf(:q, 'docs_v');
SELECT sparsevec_idf(:q, 'docs_some');
SELECT sparsevec_idf(:q, 'parts_1_v_idx');
RESET ROLE;
ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
:agrees;
SET ROLE regress_idf_reader;
SELECT sparsevec_idf(:q, 'docs_v');
SET row_security = off;
SELECT sparsevec_idf(:q, 'docs_v');
RESET ROLE;

SET client_min_messages = warning;
DROP TABLE docs;
DROP SCHEMA inverted_idf CASCADE;
DROP ROLE regress_idf_reader;
