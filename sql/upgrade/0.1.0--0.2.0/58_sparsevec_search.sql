-- sparsevec in searches: common elements, inverse document frequency, BM25 and examples

CREATE OR REPLACE FUNCTION sparsevec_overlaps(sparsevec, sparsevec) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_overlaps' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

-- Without an estimator, the planner expects half of the rows. That suits queries of many terms.
DO $$
BEGIN
	IF pg_catalog.to_regoperator('&&(sparsevec, sparsevec)') IS NULL THEN
		CREATE OPERATOR && (LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_overlaps, COMMUTATOR = &&);
		COMMENT ON OPERATOR && (sparsevec, sparsevec) IS 'have a non-zero element at the same index';
	END IF;
END $$;

CREATE OR REPLACE FUNCTION sparsevec_corpus_accum(internal, sparsevec, sparsevec) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_accum' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 10;

CREATE OR REPLACE FUNCTION sparsevec_corpus_combine(internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_combine' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 10;

CREATE OR REPLACE FUNCTION sparsevec_corpus_serialize(internal) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_serialize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE OR REPLACE FUNCTION sparsevec_corpus_deserialize(bytea, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_deserialize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE OR REPLACE FUNCTION sparsevec_corpus_final(internal) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_final' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE OR REPLACE AGGREGATE sparsevec_corpus_idf(value sparsevec, query sparsevec) (
	SFUNC = sparsevec_corpus_accum,
	STYPE = internal,
	FINALFUNC = sparsevec_corpus_final,
	COMBINEFUNC = sparsevec_corpus_combine,
	SERIALFUNC = sparsevec_corpus_serialize,
	DESERIALFUNC = sparsevec_corpus_deserialize,
	PARALLEL = SAFE
);

COMMENT ON AGGREGATE sparsevec_corpus_idf(sparsevec, sparsevec)
	IS 'the query, weighted by inverse document frequency in the given rows';

-- BM25

CREATE OR REPLACE FUNCTION bm25_document(document text, options jsonb DEFAULT '{}') RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_bm25_document' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 500;

COMMENT ON FUNCTION bm25_document(text, jsonb) IS 'BM25 weights of the terms of a document';

CREATE OR REPLACE FUNCTION bm25_query(query text, options jsonb DEFAULT '{}') RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_bm25_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION bm25_query(text, jsonb) IS 'terms of a BM25 query, each with the weight 1';

-- Sparse examples. The constructors have their own names, because overloads would make
-- calls with untyped literals ambiguous.

CREATE OR REPLACE FUNCTION vecquery_sparse_best_score(positive sparsevec[], negative sparsevec[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_best_score' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_best_score(sparsevec[], sparsevec[]) IS 'score by the nearest example';

CREATE OR REPLACE FUNCTION vecquery_sparse_sum_scores(positive sparsevec[], negative sparsevec[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_sum_scores' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_sum_scores(sparsevec[], sparsevec[]) IS 'score by the sum of similarities to all examples';

CREATE OR REPLACE FUNCTION vecquery_sparse_discover(target sparsevec, positive sparsevec[], negative sparsevec[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_discover' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_discover(sparsevec, sparsevec[], sparsevec[])
	IS 'score by pairs whose positive vector is nearer than the negative one, then by a target';

CREATE OR REPLACE FUNCTION vecquery_sparse_context(positive sparsevec[], negative sparsevec[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_context' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_context(sparsevec[], sparsevec[]) IS 'score by pairs whose positive vector is nearer than the negative one';

CREATE OR REPLACE FUNCTION vecquery_sparse_feedback(target sparsevec, examples sparsevec[], scores double precision[],
		a double precision, b double precision, c double precision) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_feedback' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_feedback(sparsevec, sparsevec[], double precision[], double precision, double precision, double precision)
	IS 'score by a target and examples that were judged';

CREATE OR REPLACE FUNCTION vecquery_score(sparsevec, vecquery, distance text) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vecquery_score_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_score(sparsevec, vecquery, text) IS 'score under l2, inner_product, cosine or l1';

CREATE OR REPLACE FUNCTION vecquery_l2(sparsevec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_vecquery_l2' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE OR REPLACE FUNCTION vecquery_negative_inner_product(sparsevec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_vecquery_ip' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE OR REPLACE FUNCTION vecquery_cosine(sparsevec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_vecquery_cosine' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE OR REPLACE FUNCTION vecquery_l1(sparsevec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_vecquery_l1' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

DO $$
BEGIN
	IF pg_catalog.to_regoperator('<->(sparsevec, vecquery)') IS NULL THEN
		CREATE OPERATOR <-> (LEFTARG = sparsevec, RIGHTARG = vecquery, FUNCTION = vecquery_l2);
		CREATE OPERATOR <#> (LEFTARG = sparsevec, RIGHTARG = vecquery, FUNCTION = vecquery_negative_inner_product);
		CREATE OPERATOR <=> (LEFTARG = sparsevec, RIGHTARG = vecquery, FUNCTION = vecquery_cosine);
		CREATE OPERATOR <+> (LEFTARG = sparsevec, RIGHTARG = vecquery, FUNCTION = vecquery_l1);
	END IF;
END $$;
