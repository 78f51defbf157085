-- sparsevec in searches: common elements and inverse document frequency

CREATE FUNCTION sparsevec_overlaps(sparsevec, sparsevec) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_overlaps' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

-- Without an estimator, the planner expects half of the rows. That suits queries of many terms.
CREATE OPERATOR && (LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_overlaps, COMMUTATOR = &&);

COMMENT ON OPERATOR && (sparsevec, sparsevec) IS 'have a non-zero element at the same index';

CREATE FUNCTION sparsevec_corpus_accum(internal, sparsevec, sparsevec) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_accum' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 10;

CREATE FUNCTION sparsevec_corpus_combine(internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_combine' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 10;

CREATE FUNCTION sparsevec_corpus_serialize(internal) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_serialize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION sparsevec_corpus_deserialize(bytea, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_deserialize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION sparsevec_corpus_final(internal) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_corpus_final' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE AGGREGATE sparsevec_corpus_idf(value sparsevec, query sparsevec) (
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
