-- Dense vectors in the inverted index.

CREATE OR REPLACE FUNCTION inverted_vector_l2_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE OR REPLACE FUNCTION inverted_vector_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE OR REPLACE FUNCTION inverted_vector_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE OR REPLACE FUNCTION inverted_halfvec_l2_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE OR REPLACE FUNCTION inverted_halfvec_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE OR REPLACE FUNCTION inverted_halfvec_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;

COMMENT ON ACCESS METHOD inverted IS 'inverted index access method for dense and sparse vectors, multivectors and texts';

DO $$
BEGIN
	IF EXISTS (SELECT FROM pg_catalog.pg_amproc WHERE amproc OPERATOR(pg_catalog.=) 'inverted_vector_l2_traits(internal)'::regprocedure) THEN
		RETURN;
	END IF;

	CREATE OPERATOR CLASS vector_l2_ops FOR TYPE vector USING inverted AS
		OPERATOR 1 <-> (vector, vector) FOR ORDER BY float_ops,
		OPERATOR 2 <-> (vector, vecquery) FOR ORDER BY float_ops,
		FUNCTION 1 inverted_vector_l2_traits(internal);

	CREATE OPERATOR CLASS vector_ip_ops FOR TYPE vector USING inverted AS
		OPERATOR 1 <#> (vector, vector) FOR ORDER BY float_ops,
		OPERATOR 2 <#> (vector, vecquery) FOR ORDER BY float_ops,
		FUNCTION 1 inverted_vector_ip_traits(internal);

	CREATE OPERATOR CLASS vector_cosine_ops FOR TYPE vector USING inverted AS
		OPERATOR 1 <=> (vector, vector) FOR ORDER BY float_ops,
		OPERATOR 2 <=> (vector, vecquery) FOR ORDER BY float_ops,
		FUNCTION 1 inverted_vector_cosine_traits(internal);

	CREATE OPERATOR CLASS halfvec_l2_ops FOR TYPE halfvec USING inverted AS
		OPERATOR 1 <-> (halfvec, halfvec) FOR ORDER BY float_ops,
		OPERATOR 2 <-> (halfvec, vecquery) FOR ORDER BY float_ops,
		FUNCTION 1 inverted_halfvec_l2_traits(internal);

	CREATE OPERATOR CLASS halfvec_ip_ops FOR TYPE halfvec USING inverted AS
		OPERATOR 1 <#> (halfvec, halfvec) FOR ORDER BY float_ops,
		OPERATOR 2 <#> (halfvec, vecquery) FOR ORDER BY float_ops,
		FUNCTION 1 inverted_halfvec_ip_traits(internal);

	CREATE OPERATOR CLASS halfvec_cosine_ops FOR TYPE halfvec USING inverted AS
		OPERATOR 1 <=> (halfvec, halfvec) FOR ORDER BY float_ops,
		OPERATOR 2 <=> (halfvec, vecquery) FOR ORDER BY float_ops,
		FUNCTION 1 inverted_halfvec_cosine_traits(internal);
END $$;
