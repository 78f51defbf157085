-- A change of a column's type is refused if its index could not be built again.
CREATE TABLE retyped (v vector(3), h halfvec(3), s sparsevec(3), b bit(3), cast_only vector(3));
INSERT INTO retyped VALUES ('[1,2,3]', '[1,2,3]', '{1:1}/3', '101', '[1,2,3]');
CREATE INDEX ON retyped USING hnsw (v vector_l2_ops);
CREATE INDEX ON retyped USING ivfflat (h halfvec_l2_ops);
CREATE INDEX ON retyped USING hnsw (s sparsevec_l2_ops);
CREATE INDEX ON retyped USING hnsw (b bit_hamming_ops);
CREATE INDEX ON retyped USING hnsw ((cast_only::halfvec(3)) halfvec_l2_ops);
CREATE DOMAIN any_vector AS vector;
-- The first statement of a session, too.
\c
ALTER TABLE retyped ALTER v TYPE vector;
ALTER TABLE retyped ALTER v TYPE any_vector;
ALTER TABLE retyped ALTER h TYPE halfvec;
ALTER TABLE retyped ALTER s TYPE sparsevec;
ALTER TABLE retyped ALTER b TYPE "bit";
ALTER TABLE retyped ALTER b TYPE varbit;
-- These keep the dimensions of what is indexed.
ALTER TABLE retyped ALTER v TYPE vector(3), ALTER cast_only TYPE vector;
ALTER TABLE retyped ALTER v TYPE vector(2) USING subvector(v, 1, 2);
REINDEX TABLE retyped;
DROP TABLE retyped;
DROP DOMAIN any_vector;

CREATE TABLE retyped (id int, v vector(3)) PARTITION BY LIST (id);
CREATE TABLE retyped_1 PARTITION OF retyped DEFAULT;
CREATE INDEX ON retyped_1 USING hnsw (v vector_l2_ops);
ALTER TABLE retyped ALTER v TYPE vector;
DROP TABLE retyped;

-- A dump of pgvector's privileges names its support functions.
BEGIN;
REVOKE ALL ON FUNCTION hnsw_bit_support(internal), hnsw_halfvec_support(internal), hnsw_sparsevec_support(internal),
	ivfflat_bit_support(internal), ivfflat_halfvec_support(internal) FROM PUBLIC;
ROLLBACK;
