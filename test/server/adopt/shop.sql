-- shop.sql: a database that uses pgvector 0.7.0 or later in every way that adoption must keep.
SET client_min_messages = warning;
CREATE SCHEMA "Vector s";
SET ROLE installer;
CREATE EXTENSION vector SCHEMA "Vector s";
RESET ROLE;
SET search_path = public, "Vector s";
GRANT USAGE ON SCHEMA "Vector s" TO clerk;
GRANT EXECUTE ON FUNCTION l2_distance(vector, vector), hnswhandler, hnsw_bit_support TO clerk;
REVOKE EXECUTE ON FUNCTION subvector(vector, int, int) FROM PUBLIC;

CREATE DOMAIN embedding AS vector(3) CHECK (vector_norm(VALUE) > 0);
CREATE TYPE pair AS (a vector, b halfvec);
CREATE TABLE items (id serial PRIMARY KEY, v vector(3), h halfvec(3) GENERATED ALWAYS AS (v::halfvec(3)) STORED,
	s sparsevec(7) UNIQUE, d embedding DEFAULT '[1,2,3]', list vector[], p pair, long vector);
INSERT INTO items (v, s, list, p, long)
SELECT ARRAY[i, i % 7, 1], format('{1:1,2:%s}/7', i)::sparsevec, ARRAY['[1]', '[2,3]']::vector[], '([1],[2])',
	CASE i WHEN 1 THEN array_fill(1, '{3000}') END
FROM generate_series(1, 100) AS i;
ALTER TABLE items OWNER TO clerk, ENABLE ROW LEVEL SECURITY;
CREATE POLICY near ON items USING (v <-> '[0,0,0]' < 50);
GRANT SELECT (v) ON items TO PUBLIC;

CREATE INDEX items_v ON items USING hnsw (v vector_l2_ops) WITH (m = 8, ef_construction = 40) TABLESPACE "other place";
CREATE INDEX items_h ON items USING ivfflat (h halfvec_cosine_ops) WITH (lists = 2);
CREATE INDEX items_s ON items USING hnsw (s sparsevec_ip_ops);
CREATE INDEX items_bits ON items USING hnsw ((binary_quantize(v)::bit(3)) bit_hamming_ops);
CREATE INDEX "it's ""odd"" USING pgvector_hnsw; \q
:é %s $(x)" ON items USING ivfflat (v) WITH (lists = 1) TABLESPACE "other place" WHERE v <> '[0.1,2,3]';
CREATE INDEX items_order ON items (v);
CREATE INDEX items_norm ON items (vector_norm(v));
COMMENT ON INDEX items_v IS 'it''s the main one';
ALTER INDEX items_bits ALTER 1 SET STATISTICS 7;
ALTER INDEX items_s DEPENDS ON EXTENSION vector;

CREATE VIEW near AS SELECT id FROM items ORDER BY v <-> '[9.1,2,1]' LIMIT 2;
CREATE MATERIALIZED VIEW centres AS SELECT id % 5 AS kind, avg(v)::vector(3) AS v FROM items GROUP BY 1;
CREATE MATERIALIZED VIEW unfilled AS SELECT v FROM items WITH NO DATA;
CREATE INDEX ON centres USING hnsw (v vector_ip_ops);
CREATE INDEX ON unfilled USING hnsw (v vector_l1_ops);
CREATE FUNCTION twice(v vector) RETURNS vector IMMUTABLE RETURN v + v;
CREATE UNLOGGED TABLE scratch AS SELECT v FROM items;
CREATE INDEX ON scratch USING hnsw ((twice(v)::vector(3)) vector_cosine_ops);

CREATE TABLE parts (id int, v vector(3)) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (50);
CREATE TABLE high PARTITION OF parts FOR VALUES FROM (50) TO (200) PARTITION BY RANGE (id);
CREATE TABLE "Vector s".high (v vector(3), id int);
ALTER TABLE high ATTACH PARTITION "Vector s".high DEFAULT;
INSERT INTO parts SELECT id, v FROM items;
CREATE INDEX own_name ON low USING hnsw (v vector_l2_ops) WITH (m = 5);
CREATE INDEX parts_v ON parts USING hnsw (v vector_l2_ops) TABLESPACE "other place";
CREATE INDEX parts_begun ON ONLY parts USING hnsw (v vector_ip_ops);
COMMENT ON INDEX parts_v IS 'of all parts';
ANALYZE items;
