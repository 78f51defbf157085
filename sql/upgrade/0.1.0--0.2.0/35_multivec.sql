-- multivec: lists of dense vectors, compared by late interaction

DO $$
BEGIN
	-- Only a superuser can create a function that takes cstring.
	IF pg_catalog.to_regprocedure('multivec_in(cstring, oid, integer)') IS NOT NULL THEN
		RETURN;
	END IF;

	CREATE TYPE multivec;

	CREATE FUNCTION multivec_in(cstring, oid, integer) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_multivec_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

	CREATE FUNCTION multivec_out(multivec) RETURNS cstring
		AS 'MODULE_PATHNAME', 'vecext_multivec_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

	CREATE FUNCTION multivec_typmod_in(cstring[]) RETURNS integer
		AS 'MODULE_PATHNAME', 'vecext_multivec_typmod_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

	CREATE FUNCTION multivec_typmod_out(integer) RETURNS cstring
		AS 'MODULE_PATHNAME', 'vecext_multivec_typmod_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

	CREATE FUNCTION multivec_recv(internal, oid, integer) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_multivec_recv' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

	CREATE FUNCTION multivec_send(multivec) RETURNS bytea
		AS 'MODULE_PATHNAME', 'vecext_multivec_send' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

	CREATE TYPE multivec (
		INPUT = multivec_in,
		OUTPUT = multivec_out,
		TYPMOD_IN = multivec_typmod_in,
		TYPMOD_OUT = multivec_typmod_out,
		RECEIVE = multivec_recv,
		SEND = multivec_send,
		STORAGE = external
	);

	COMMENT ON TYPE multivec IS 'list of dense vectors of one length, for late interaction';

	-- functions

	CREATE FUNCTION max_sim(stored multivec, query multivec) RETURNS float8
		AS 'MODULE_PATHNAME', 'vecext_multivec_max_sim' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 1000;

	COMMENT ON FUNCTION max_sim(stored multivec, query multivec)
		IS 'sum over the rows of the query of the greatest inner product with a stored row';

	CREATE FUNCTION multivec_rows(multivec) RETURNS integer
		AS 'MODULE_PATHNAME', 'vecext_multivec_rows' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

	COMMENT ON FUNCTION multivec_rows(multivec)
		IS 'number of rows';

	CREATE FUNCTION multivec_dims(multivec) RETURNS integer
		AS 'MODULE_PATHNAME', 'vecext_multivec_dims' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

	COMMENT ON FUNCTION multivec_dims(multivec)
		IS 'number of dimensions of each row';

	CREATE FUNCTION multivec_pool(value multivec, rows integer) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_multivec_pool' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10000;

	COMMENT ON FUNCTION multivec_pool(value multivec, rows integer)
		IS 'at most so many rows, each the mean of similar ones';

	-- distances; the query is on the right, so none has a commutator

	CREATE FUNCTION multivec_negative_max_sim(multivec, multivec) RETURNS float8
		AS 'MODULE_PATHNAME', 'vecext_multivec_negative_max_sim' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 1000;

	CREATE FUNCTION multivec_cosine_distance(multivec, multivec) RETURNS float8
		AS 'MODULE_PATHNAME', 'vecext_multivec_cosine_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 1000;

	CREATE FUNCTION multivec_l2_distance(multivec, multivec) RETURNS float8
		AS 'MODULE_PATHNAME', 'vecext_multivec_l2_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 1000;

	CREATE FUNCTION multivec_l1_distance(multivec, multivec) RETURNS float8
		AS 'MODULE_PATHNAME', 'vecext_multivec_l1_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 1000;

	CREATE OPERATOR <#> (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_negative_max_sim);
	CREATE OPERATOR <=> (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_cosine_distance);
	CREATE OPERATOR <-> (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_l2_distance);
	CREATE OPERATOR <+> (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_l1_distance);

	-- order

	CREATE FUNCTION multivec_lt(multivec, multivec) RETURNS bool
		AS 'MODULE_PATHNAME', 'vecext_multivec_lt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION multivec_le(multivec, multivec) RETURNS bool
		AS 'MODULE_PATHNAME', 'vecext_multivec_le' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION multivec_eq(multivec, multivec) RETURNS bool
		AS 'MODULE_PATHNAME', 'vecext_multivec_eq' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION multivec_ne(multivec, multivec) RETURNS bool
		AS 'MODULE_PATHNAME', 'vecext_multivec_ne' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION multivec_ge(multivec, multivec) RETURNS bool
		AS 'MODULE_PATHNAME', 'vecext_multivec_ge' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION multivec_gt(multivec, multivec) RETURNS bool
		AS 'MODULE_PATHNAME', 'vecext_multivec_gt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION multivec_cmp(multivec, multivec) RETURNS integer
		AS 'MODULE_PATHNAME', 'vecext_multivec_cmp' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE OPERATOR < (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_lt,
		COMMUTATOR = >, NEGATOR = >=, RESTRICT = scalarltsel, JOIN = scalarltjoinsel);
	CREATE OPERATOR <= (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_le,
		COMMUTATOR = >=, NEGATOR = >, RESTRICT = scalarlesel, JOIN = scalarlejoinsel);
	CREATE OPERATOR = (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_eq,
		COMMUTATOR = =, NEGATOR = <>, RESTRICT = eqsel, JOIN = eqjoinsel, MERGES);
	CREATE OPERATOR <> (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_ne,
		COMMUTATOR = <>, NEGATOR = =, RESTRICT = neqsel, JOIN = neqjoinsel);
	CREATE OPERATOR >= (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_ge,
		COMMUTATOR = <=, NEGATOR = <, RESTRICT = scalargesel, JOIN = scalargejoinsel);
	CREATE OPERATOR > (LEFTARG = multivec, RIGHTARG = multivec, FUNCTION = multivec_gt,
		COMMUTATOR = <, NEGATOR = <=, RESTRICT = scalargtsel, JOIN = scalargtjoinsel);

	CREATE OPERATOR CLASS multivec_ops DEFAULT FOR TYPE multivec USING btree AS
		OPERATOR 1 <, OPERATOR 2 <=, OPERATOR 3 =, OPERATOR 4 >=, OPERATOR 5 >,
		FUNCTION 1 multivec_cmp(multivec, multivec);

	-- casts

	CREATE FUNCTION multivec(multivec, integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION vector_to_multivec(vector, integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_vector_to_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION halfvec_to_multivec(halfvec, integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_halfvec_to_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION array_to_multivec(vector[], integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_vectors_to_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION array_to_multivec(halfvec[], integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_halfvecs_to_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION array_to_multivec(real[], integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_numbers_to_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION array_to_multivec(double precision[], integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_numbers_to_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION array_to_multivec(integer[], integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_numbers_to_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION array_to_multivec(numeric[], integer, boolean) RETURNS multivec
		AS 'MODULE_PATHNAME', 'vecext_numbers_to_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

	CREATE FUNCTION multivec_to_vectors(multivec) RETURNS vector[]
		AS 'MODULE_PATHNAME', 'vecext_multivec_to_vectors' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

	CREATE FUNCTION multivec_to_halfvecs(multivec) RETURNS halfvec[]
		AS 'MODULE_PATHNAME', 'vecext_multivec_to_halfvecs' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

	CREATE FUNCTION multivec_to_float4(multivec) RETURNS real[]
		AS 'MODULE_PATHNAME', 'vecext_multivec_to_float4' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

	CREATE CAST (multivec AS multivec) WITH FUNCTION multivec(multivec, integer, boolean) AS IMPLICIT;
	CREATE CAST (vector AS multivec) WITH FUNCTION vector_to_multivec(vector, integer, boolean) AS ASSIGNMENT;
	CREATE CAST (halfvec AS multivec) WITH FUNCTION halfvec_to_multivec(halfvec, integer, boolean) AS ASSIGNMENT;
	CREATE CAST (vector[] AS multivec) WITH FUNCTION array_to_multivec(vector[], integer, boolean) AS ASSIGNMENT;
	CREATE CAST (halfvec[] AS multivec) WITH FUNCTION array_to_multivec(halfvec[], integer, boolean) AS ASSIGNMENT;
	CREATE CAST (real[] AS multivec) WITH FUNCTION array_to_multivec(real[], integer, boolean) AS ASSIGNMENT;
	CREATE CAST (double precision[] AS multivec) WITH FUNCTION array_to_multivec(double precision[], integer, boolean) AS ASSIGNMENT;
	CREATE CAST (integer[] AS multivec) WITH FUNCTION array_to_multivec(integer[], integer, boolean) AS ASSIGNMENT;
	CREATE CAST (numeric[] AS multivec) WITH FUNCTION array_to_multivec(numeric[], integer, boolean) AS ASSIGNMENT;
	CREATE CAST (multivec AS vector[]) WITH FUNCTION multivec_to_vectors(multivec);
	CREATE CAST (multivec AS halfvec[]) WITH FUNCTION multivec_to_halfvecs(multivec);
	CREATE CAST (multivec AS real[]) WITH FUNCTION multivec_to_float4(multivec);
END
$$;
