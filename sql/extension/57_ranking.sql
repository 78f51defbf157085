-- functions for queries that rank by more than one distance

CREATE FUNCTION vecext_rrf_score(rank bigint, k double precision DEFAULT 2, weight double precision DEFAULT 1)
	RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_rrf_score' LANGUAGE C IMMUTABLE PARALLEL SAFE;

COMMENT ON FUNCTION vecext_rrf_score(bigint, double precision, double precision)
	IS 'what a rank, from 1, is worth in reciprocal rank fusion; 0 for NULL';

-- Many applications of pgvector have their own rrf_score (src/guards/README.md).
CREATE DOMAIN vecext_rank AS bigint;
COMMENT ON DOMAIN vecext_rank IS 'a parameter type that lets an application''s own function take a call';
CREATE DOMAIN vecext_number AS double precision;
COMMENT ON DOMAIN vecext_number IS 'a parameter type that lets an application''s own function take a call';

CREATE FUNCTION rrf_score(rank vecext_rank, k vecext_number DEFAULT 2, weight double precision DEFAULT 1)
	RETURNS double precision LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN vecext_rrf_score(rank::bigint, k::double precision, weight);

COMMENT ON FUNCTION rrf_score(vecext_rank, vecext_number, double precision)
	IS 'vecext_rrf_score, unless another rrf_score accepts the call';

CREATE FUNCTION rrf_score(rank bigint, k double precision, weight double precision)
	RETURNS double precision LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN vecext_rrf_score(rank, k, weight);

COMMENT ON FUNCTION rrf_score(bigint, double precision, double precision)
	IS 'vecext_rrf_score with all its arguments';

CREATE FUNCTION lin_decay(x double precision, target double precision DEFAULT 0,
		scale double precision DEFAULT 1, midpoint double precision DEFAULT 0.5) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_lin_decay' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION lin_decay(double precision, double precision, double precision, double precision)
	IS '1 at target, midpoint at a distance of scale, on a line down to 0';

CREATE FUNCTION exp_decay(x double precision, target double precision DEFAULT 0,
		scale double precision DEFAULT 1, midpoint double precision DEFAULT 0.5) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_exp_decay' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION exp_decay(double precision, double precision, double precision, double precision)
	IS '1 at target, midpoint at a distance of scale, falling exponentially';

CREATE FUNCTION gauss_decay(x double precision, target double precision DEFAULT 0,
		scale double precision DEFAULT 1, midpoint double precision DEFAULT 0.5) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_gauss_decay' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION gauss_decay(double precision, double precision, double precision, double precision)
	IS '1 at target, midpoint at a distance of scale, falling like a bell';

CREATE FUNCTION mmr(ids anyarray, vectors vector[], relevance double precision[], k integer,
		diversity double precision DEFAULT 0.5, distance text DEFAULT 'cosine',
		OUT id anyelement, OUT score double precision) RETURNS SETOF record
	AS 'MODULE_PATHNAME', 'vecext_mmr' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 1000 ROWS 10;

COMMENT ON FUNCTION mmr(anyarray, vector[], double precision[], integer, double precision, text)
	IS 'the k candidates of most relevance that are unlike each other, in order';
