-- vecquery with multivec examples. The constructors have their own names, because overloads
-- would make calls with untyped literals ambiguous.

CREATE OR REPLACE FUNCTION vecquery_multi_best_score(positive multivec[], negative multivec[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_best_score' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_best_score(multivec[], multivec[]) IS 'score by the nearest example';

CREATE OR REPLACE FUNCTION vecquery_multi_sum_scores(positive multivec[], negative multivec[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_sum_scores' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_sum_scores(multivec[], multivec[]) IS 'score by the sum of similarities to all examples';

CREATE OR REPLACE FUNCTION vecquery_multi_discover(target multivec, positive multivec[], negative multivec[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_discover' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_discover(multivec, multivec[], multivec[])
	IS 'score by pairs whose positive vector is nearer than the negative one, then by a target';

CREATE OR REPLACE FUNCTION vecquery_multi_context(positive multivec[], negative multivec[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_context' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_context(multivec[], multivec[]) IS 'score by pairs whose positive vector is nearer than the negative one';

CREATE OR REPLACE FUNCTION vecquery_multi_feedback(target multivec, examples multivec[], scores double precision[],
		a double precision, b double precision, c double precision) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_feedback' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_feedback(multivec, multivec[], double precision[], double precision, double precision, double precision)
	IS 'score by a target and examples that were judged';

CREATE OR REPLACE FUNCTION vecquery_score(multivec, vecquery, distance text) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vecquery_score_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

COMMENT ON FUNCTION vecquery_score(multivec, vecquery, text) IS 'score under l2, inner_product, cosine or l1';

CREATE OR REPLACE FUNCTION vecquery_l2(multivec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_multivec_vecquery_l2' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

CREATE OR REPLACE FUNCTION vecquery_negative_inner_product(multivec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_multivec_vecquery_ip' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

CREATE OR REPLACE FUNCTION vecquery_cosine(multivec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_multivec_vecquery_cosine' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

CREATE OR REPLACE FUNCTION vecquery_l1(multivec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_multivec_vecquery_l1' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

DO $$
BEGIN
	IF pg_catalog.to_regoperator('<->(multivec, vecquery)') IS NULL THEN
		CREATE OPERATOR <-> (LEFTARG = multivec, RIGHTARG = vecquery, FUNCTION = vecquery_l2);
		CREATE OPERATOR <#> (LEFTARG = multivec, RIGHTARG = vecquery, FUNCTION = vecquery_negative_inner_product);
		CREATE OPERATOR <=> (LEFTARG = multivec, RIGHTARG = vecquery, FUNCTION = vecquery_cosine);
		CREATE OPERATOR <+> (LEFTARG = multivec, RIGHTARG = vecquery, FUNCTION = vecquery_l1);
	END IF;
END $$;
