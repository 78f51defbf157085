-- complain if script is sourced in psql, rather than via CREATE EXTENSION
\echo Use "CREATE EXTENSION vecext" to load this file. \quit

-- Another extension that defines the type vector (pgvector, or vecext under its
-- other name) cannot share a database with this one: both define the same types,
-- operators and access methods, and access methods have no schema to keep them
-- apart. This runs before anything of our own exists, so whatever it finds is
-- somebody else's.
DO $$
DECLARE
	script_path pg_catalog.text := pg_catalog.current_setting('search_path');
	other record;
BEGIN
	-- This runs as a superuser, and others may have put operators into the target schema.
	SET LOCAL search_path = pg_catalog, pg_temp;
	SELECT e.extname, p.probin IS NOT DISTINCT FROM 'MODULE_PATHNAME' AS is_vecext INTO other
	FROM pg_type AS t
		JOIN pg_proc AS p ON p.oid = t.typinput
		JOIN pg_depend AS d ON d.classid = 'pg_type'::regclass AND d.objid = t.oid AND d.deptype = 'e'
		JOIN pg_extension AS e ON d.refclassid = 'pg_extension'::regclass AND d.refobjid = e.oid
	WHERE t.typname = 'vector' AND t.typtype = 'b'
	LIMIT 1;

	IF NOT FOUND THEN
		PERFORM set_config('search_path', script_path, true);
		RETURN;
	END IF;
	RAISE EXCEPTION 'extension "%" already defines the type vector in this database', other.extname
		USING ERRCODE = 'duplicate_object',
			DETAIL = 'Both extensions define the same types, operators and index access methods.',
			HINT = CASE WHEN other.is_vecext
				THEN format('Extension "%s" provides vecext already: use it as it is.', other.extname)
				ELSE format('Use a database without extension "%1$s", or move its tables over with pg_dump and the '
					'alias extension: see docs/compatibility.md.', other.extname) END;
END
$$;

-- vector: dense vectors of single-precision floats

CREATE TYPE vector;

CREATE FUNCTION vector_in(cstring, oid, integer) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

CREATE FUNCTION vector_out(vector) RETURNS cstring
	AS 'MODULE_PATHNAME', 'vecext_vector_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

CREATE FUNCTION vector_typmod_in(cstring[]) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_vector_typmod_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_recv(internal, oid, integer) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_recv' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_send(vector) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_vector_send' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE TYPE vector (
	INPUT = vector_in,
	OUTPUT = vector_out,
	TYPMOD_IN = vector_typmod_in,
	RECEIVE = vector_recv,
	SEND = vector_send,
	STORAGE = external
);

COMMENT ON TYPE vector IS 'dense vector of single-precision floats';

-- functions

CREATE FUNCTION distance_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_distance_support' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION inner_product_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_inner_product_support' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION l2_distance(vector, vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_l2_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

COMMENT ON FUNCTION l2_distance(vector, vector) IS 'Euclidean distance';

CREATE FUNCTION inner_product(vector, vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_inner_product' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT inner_product_support;

COMMENT ON FUNCTION inner_product(vector, vector) IS 'inner product';

CREATE FUNCTION cosine_distance(vector, vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_cosine_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

COMMENT ON FUNCTION cosine_distance(vector, vector) IS '1 - cosine of the angle; NaN for a zero vector';

CREATE FUNCTION l1_distance(vector, vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_l1_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

COMMENT ON FUNCTION l1_distance(vector, vector) IS 'taxicab distance';

CREATE FUNCTION vector_dims(vector) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_vector_dims' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION vector_dims(vector) IS 'number of dimensions';

CREATE FUNCTION vector_norm(vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_norm' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

COMMENT ON FUNCTION vector_norm(vector) IS 'Euclidean norm';

CREATE FUNCTION l2_norm(vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_norm' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

COMMENT ON FUNCTION l2_norm(vector) IS 'Euclidean norm';

CREATE FUNCTION l2_normalize(vector) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_normalize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

COMMENT ON FUNCTION l2_normalize(vector) IS 'the vector divided by its Euclidean norm; a zero vector stays one';

CREATE FUNCTION binary_quantize(vector) RETURNS bit
	AS 'MODULE_PATHNAME', 'vecext_vector_binary_quantize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

COMMENT ON FUNCTION binary_quantize(vector) IS 'a bit for each element: is it positive';

CREATE FUNCTION subvector(vector, integer, integer) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_subvector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

COMMENT ON FUNCTION subvector(vector, integer, integer) IS 'elements from a position that counts from 1';

-- behind operators, aggregates and indexes

CREATE FUNCTION vector_add(vector, vector) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_add' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_sub(vector, vector) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_sub' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_mul(vector, vector) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_mul' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_concat(vector, vector) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_concat' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

CREATE FUNCTION vector_lt(vector, vector) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_vector_lt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_le(vector, vector) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_vector_le' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_eq(vector, vector) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_vector_eq' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_ne(vector, vector) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_vector_ne' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_ge(vector, vector) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_vector_ge' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_gt(vector, vector) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_vector_gt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_cmp(vector, vector) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_vector_cmp' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_hash(vector) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_vector_hash' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_hash_extended(vector, bigint) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_vector_hash_extended' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION vector_l2_squared_distance(vector, vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_l2_squared_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_negative_inner_product(vector, vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_negative_inner_product' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_spherical_distance(vector, vector) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_vector_spherical_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_accum(double precision[], vector) RETURNS double precision[]
	AS 'MODULE_PATHNAME', 'vecext_vector_accum' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_avg(double precision[]) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector_avg' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_combine(double precision[], double precision[]) RETURNS double precision[]
	AS 'MODULE_PATHNAME', 'vecext_vector_combine' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

-- aggregates

CREATE AGGREGATE avg(vector) (
	SFUNC = vector_accum,
	STYPE = double precision[],
	FINALFUNC = vector_avg,
	COMBINEFUNC = vector_combine,
	INITCOND = '{0}',
	PARALLEL = SAFE
);

CREATE AGGREGATE sum(vector) (
	SFUNC = vector_add,
	STYPE = vector,
	COMBINEFUNC = vector_add,
	PARALLEL = SAFE
);

-- casts

CREATE FUNCTION vector(vector, integer, boolean) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_vector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION array_to_vector(integer[], integer, boolean) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_array_to_vector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_vector(real[], integer, boolean) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_array_to_vector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_vector(double precision[], integer, boolean) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_array_to_vector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_vector(numeric[], integer, boolean) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_array_to_vector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_to_float4(vector, integer, boolean) RETURNS real[]
	AS 'MODULE_PATHNAME', 'vecext_vector_to_float4' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE CAST (vector AS vector)
	WITH FUNCTION vector(vector, integer, boolean) AS IMPLICIT;

CREATE CAST (vector AS real[])
	WITH FUNCTION vector_to_float4(vector, integer, boolean) AS IMPLICIT;

CREATE CAST (integer[] AS vector)
	WITH FUNCTION array_to_vector(integer[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (real[] AS vector)
	WITH FUNCTION array_to_vector(real[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (double precision[] AS vector)
	WITH FUNCTION array_to_vector(double precision[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (numeric[] AS vector)
	WITH FUNCTION array_to_vector(numeric[], integer, boolean) AS ASSIGNMENT;

-- operators

CREATE OPERATOR <-> (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = l2_distance,
	COMMUTATOR = <->
);

CREATE OPERATOR <#> (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_negative_inner_product,
	COMMUTATOR = <#>
);

CREATE OPERATOR <=> (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = cosine_distance,
	COMMUTATOR = <=>
);

CREATE OPERATOR <+> (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = l1_distance,
	COMMUTATOR = <+>
);

CREATE OPERATOR + (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_add,
	COMMUTATOR = +
);

CREATE OPERATOR - (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_sub
);

CREATE OPERATOR * (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_mul,
	COMMUTATOR = *
);

CREATE OPERATOR || (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_concat
);

CREATE OPERATOR < (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_lt,
	COMMUTATOR = >, NEGATOR = >=,
	RESTRICT = scalarltsel, JOIN = scalarltjoinsel
);

CREATE OPERATOR <= (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_le,
	COMMUTATOR = >=, NEGATOR = >,
	RESTRICT = scalarlesel, JOIN = scalarlejoinsel
);

CREATE OPERATOR = (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_eq,
	COMMUTATOR = =, NEGATOR = <>,
	RESTRICT = eqsel, JOIN = eqjoinsel,
	HASHES, MERGES
);

CREATE OPERATOR <> (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_ne,
	COMMUTATOR = <>, NEGATOR = =,
	RESTRICT = neqsel, JOIN = neqjoinsel
);

CREATE OPERATOR >= (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_ge,
	COMMUTATOR = <=, NEGATOR = <,
	RESTRICT = scalargesel, JOIN = scalargejoinsel
);

CREATE OPERATOR > (
	LEFTARG = vector, RIGHTARG = vector, FUNCTION = vector_gt,
	COMMUTATOR = <, NEGATOR = <=,
	RESTRICT = scalargtsel, JOIN = scalargtjoinsel
);

-- operator classes for sorting, btree and hash

CREATE OPERATOR CLASS vector_ops
	DEFAULT FOR TYPE vector USING btree AS
	OPERATOR 1 <,
	OPERATOR 2 <=,
	OPERATOR 3 =,
	OPERATOR 4 >=,
	OPERATOR 5 >,
	FUNCTION 1 vector_cmp(vector, vector);

CREATE OPERATOR CLASS vector_ops
	DEFAULT FOR TYPE vector USING hash AS
	OPERATOR 1 =,
	FUNCTION 1 vector_hash(vector),
	FUNCTION 2 vector_hash_extended(vector, bigint);

-- halfvec: dense vectors of half-precision floats

CREATE TYPE halfvec;

CREATE FUNCTION halfvec_in(cstring, oid, integer) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

CREATE FUNCTION halfvec_out(halfvec) RETURNS cstring
	AS 'MODULE_PATHNAME', 'vecext_halfvec_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

CREATE FUNCTION halfvec_typmod_in(cstring[]) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_halfvec_typmod_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_recv(internal, oid, integer) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_recv' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_send(halfvec) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_halfvec_send' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE TYPE halfvec (
	INPUT = halfvec_in,
	OUTPUT = halfvec_out,
	TYPMOD_IN = halfvec_typmod_in,
	RECEIVE = halfvec_recv,
	SEND = halfvec_send,
	STORAGE = external
);

COMMENT ON TYPE halfvec IS 'dense vector of half-precision floats';

-- functions

CREATE FUNCTION l2_distance(halfvec, halfvec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_halfvec_l2_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

COMMENT ON FUNCTION l2_distance(halfvec, halfvec) IS 'Euclidean distance';

CREATE FUNCTION inner_product(halfvec, halfvec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_halfvec_inner_product' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT inner_product_support;

COMMENT ON FUNCTION inner_product(halfvec, halfvec) IS 'inner product';

CREATE FUNCTION cosine_distance(halfvec, halfvec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_halfvec_cosine_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

COMMENT ON FUNCTION cosine_distance(halfvec, halfvec) IS '1 - cosine of the angle; NaN for a zero vector';

CREATE FUNCTION l1_distance(halfvec, halfvec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_halfvec_l1_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

COMMENT ON FUNCTION l1_distance(halfvec, halfvec) IS 'taxicab distance';

CREATE FUNCTION vector_dims(halfvec) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_halfvec_dims' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION vector_dims(halfvec) IS 'number of dimensions';

CREATE FUNCTION l2_norm(halfvec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_halfvec_norm' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

COMMENT ON FUNCTION l2_norm(halfvec) IS 'Euclidean norm';

CREATE FUNCTION l2_normalize(halfvec) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_normalize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

COMMENT ON FUNCTION l2_normalize(halfvec) IS 'the vector divided by its Euclidean norm; a zero vector stays one';

CREATE FUNCTION binary_quantize(halfvec) RETURNS bit
	AS 'MODULE_PATHNAME', 'vecext_halfvec_binary_quantize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

COMMENT ON FUNCTION binary_quantize(halfvec) IS 'a bit for each element: is it positive';

CREATE FUNCTION subvector(halfvec, integer, integer) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_subvector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

COMMENT ON FUNCTION subvector(halfvec, integer, integer) IS 'elements from a position that counts from 1';

-- behind operators, aggregates and indexes

CREATE FUNCTION halfvec_add(halfvec, halfvec) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_add' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_sub(halfvec, halfvec) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_sub' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_mul(halfvec, halfvec) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_mul' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_concat(halfvec, halfvec) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_concat' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

CREATE FUNCTION halfvec_lt(halfvec, halfvec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_halfvec_lt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_le(halfvec, halfvec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_halfvec_le' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_eq(halfvec, halfvec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_halfvec_eq' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_ne(halfvec, halfvec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_halfvec_ne' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_ge(halfvec, halfvec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_halfvec_ge' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_gt(halfvec, halfvec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_halfvec_gt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_cmp(halfvec, halfvec) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_halfvec_cmp' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_hash(halfvec) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_halfvec_hash' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_hash_extended(halfvec, bigint) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_halfvec_hash_extended' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION halfvec_l2_squared_distance(halfvec, halfvec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_halfvec_l2_squared_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_negative_inner_product(halfvec, halfvec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_halfvec_negative_inner_product' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_spherical_distance(halfvec, halfvec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_halfvec_spherical_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_accum(double precision[], halfvec) RETURNS double precision[]
	AS 'MODULE_PATHNAME', 'vecext_halfvec_accum' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_avg(double precision[]) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_avg' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_combine(double precision[], double precision[]) RETURNS double precision[]
	AS 'MODULE_PATHNAME', 'vecext_vector_combine' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

-- aggregates

CREATE AGGREGATE avg(halfvec) (
	SFUNC = halfvec_accum,
	STYPE = double precision[],
	FINALFUNC = halfvec_avg,
	COMBINEFUNC = halfvec_combine,
	INITCOND = '{0}',
	PARALLEL = SAFE
);

CREATE AGGREGATE sum(halfvec) (
	SFUNC = halfvec_add,
	STYPE = halfvec,
	COMBINEFUNC = halfvec_add,
	PARALLEL = SAFE
);

-- casts

CREATE FUNCTION halfvec(halfvec, integer, boolean) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_halfvec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION array_to_halfvec(integer[], integer, boolean) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_array_to_halfvec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_halfvec(real[], integer, boolean) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_array_to_halfvec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_halfvec(double precision[], integer, boolean) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_array_to_halfvec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_halfvec(numeric[], integer, boolean) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_array_to_halfvec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_to_float4(halfvec, integer, boolean) RETURNS real[]
	AS 'MODULE_PATHNAME', 'vecext_halfvec_to_float4' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION vector_to_halfvec(vector, integer, boolean) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_vector_to_halfvec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_to_vector(halfvec, integer, boolean) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_halfvec_to_vector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE CAST (halfvec AS halfvec)
	WITH FUNCTION halfvec(halfvec, integer, boolean) AS IMPLICIT;

CREATE CAST (halfvec AS vector)
	WITH FUNCTION halfvec_to_vector(halfvec, integer, boolean) AS ASSIGNMENT;

CREATE CAST (vector AS halfvec)
	WITH FUNCTION vector_to_halfvec(vector, integer, boolean) AS IMPLICIT;

CREATE CAST (halfvec AS real[])
	WITH FUNCTION halfvec_to_float4(halfvec, integer, boolean) AS ASSIGNMENT;

CREATE CAST (integer[] AS halfvec)
	WITH FUNCTION array_to_halfvec(integer[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (real[] AS halfvec)
	WITH FUNCTION array_to_halfvec(real[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (double precision[] AS halfvec)
	WITH FUNCTION array_to_halfvec(double precision[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (numeric[] AS halfvec)
	WITH FUNCTION array_to_halfvec(numeric[], integer, boolean) AS ASSIGNMENT;

-- operators

CREATE OPERATOR <-> (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = l2_distance,
	COMMUTATOR = <->
);

CREATE OPERATOR <#> (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_negative_inner_product,
	COMMUTATOR = <#>
);

CREATE OPERATOR <=> (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = cosine_distance,
	COMMUTATOR = <=>
);

CREATE OPERATOR <+> (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = l1_distance,
	COMMUTATOR = <+>
);

CREATE OPERATOR + (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_add,
	COMMUTATOR = +
);

CREATE OPERATOR - (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_sub
);

CREATE OPERATOR * (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_mul,
	COMMUTATOR = *
);

CREATE OPERATOR || (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_concat
);

CREATE OPERATOR < (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_lt,
	COMMUTATOR = >, NEGATOR = >=,
	RESTRICT = scalarltsel, JOIN = scalarltjoinsel
);

CREATE OPERATOR <= (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_le,
	COMMUTATOR = >=, NEGATOR = >,
	RESTRICT = scalarlesel, JOIN = scalarlejoinsel
);

CREATE OPERATOR = (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_eq,
	COMMUTATOR = =, NEGATOR = <>,
	RESTRICT = eqsel, JOIN = eqjoinsel,
	HASHES, MERGES
);

CREATE OPERATOR <> (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_ne,
	COMMUTATOR = <>, NEGATOR = =,
	RESTRICT = neqsel, JOIN = neqjoinsel
);

CREATE OPERATOR >= (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_ge,
	COMMUTATOR = <=, NEGATOR = <,
	RESTRICT = scalargesel, JOIN = scalargejoinsel
);

CREATE OPERATOR > (
	LEFTARG = halfvec, RIGHTARG = halfvec, FUNCTION = halfvec_gt,
	COMMUTATOR = <, NEGATOR = <=,
	RESTRICT = scalargtsel, JOIN = scalargtjoinsel
);

-- operator classes for sorting, btree and hash

CREATE OPERATOR CLASS halfvec_ops
	DEFAULT FOR TYPE halfvec USING btree AS
	OPERATOR 1 <,
	OPERATOR 2 <=,
	OPERATOR 3 =,
	OPERATOR 4 >=,
	OPERATOR 5 >,
	FUNCTION 1 halfvec_cmp(halfvec, halfvec);

CREATE OPERATOR CLASS halfvec_ops
	DEFAULT FOR TYPE halfvec USING hash AS
	OPERATOR 1 =,
	FUNCTION 1 halfvec_hash(halfvec),
	FUNCTION 2 halfvec_hash_extended(halfvec, bigint);

-- sparsevec: a vector that stores its non-zero elements

CREATE TYPE sparsevec;

CREATE FUNCTION sparsevec_in(cstring, oid, integer) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_out(sparsevec) RETURNS cstring
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_typmod_in(cstring[]) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_typmod_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_recv(internal, oid, integer) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_recv' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_send(sparsevec) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_send' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE TYPE sparsevec (
	INPUT     = sparsevec_in,
	OUTPUT    = sparsevec_out,
	TYPMOD_IN = sparsevec_typmod_in,
	RECEIVE   = sparsevec_recv,
	SEND      = sparsevec_send,
	STORAGE   = external
);

COMMENT ON TYPE sparsevec IS 'vector of up to 16,000 non-zero single-precision elements';

-- distances and norms

CREATE FUNCTION l2_distance(sparsevec, sparsevec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_l2_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

CREATE FUNCTION inner_product(sparsevec, sparsevec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_inner_product' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT inner_product_support;

CREATE FUNCTION cosine_distance(sparsevec, sparsevec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_cosine_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

CREATE FUNCTION l1_distance(sparsevec, sparsevec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_l1_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10
	SUPPORT distance_support;

CREATE FUNCTION l2_norm(sparsevec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_l2_norm' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

CREATE FUNCTION l2_normalize(sparsevec) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_l2_normalize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

COMMENT ON FUNCTION l2_distance(sparsevec, sparsevec) IS 'Euclidean distance';
COMMENT ON FUNCTION inner_product(sparsevec, sparsevec) IS 'inner product';
COMMENT ON FUNCTION cosine_distance(sparsevec, sparsevec) IS 'cosine distance';
COMMENT ON FUNCTION l1_distance(sparsevec, sparsevec) IS 'taxicab distance';
COMMENT ON FUNCTION l2_norm(sparsevec) IS 'Euclidean norm';
COMMENT ON FUNCTION l2_normalize(sparsevec) IS 'vector divided by its Euclidean norm';

-- what operators, operator classes and index access methods call

CREATE FUNCTION sparsevec_l2_squared_distance(sparsevec, sparsevec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_l2_squared_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION sparsevec_negative_inner_product(sparsevec, sparsevec) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_negative_inner_product' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION sparsevec_lt(sparsevec, sparsevec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_lt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_le(sparsevec, sparsevec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_le' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_eq(sparsevec, sparsevec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_eq' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_ne(sparsevec, sparsevec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_ne' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_ge(sparsevec, sparsevec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_ge' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_gt(sparsevec, sparsevec) RETURNS bool
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_gt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_cmp(sparsevec, sparsevec) RETURNS int4
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_cmp' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_hash(sparsevec) RETURNS int4
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_hash' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION sparsevec_hash_extended(sparsevec, bigint) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_hash_extended' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

-- operators

CREATE OPERATOR <-> (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = l2_distance,
	COMMUTATOR = <->
);

CREATE OPERATOR <#> (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_negative_inner_product,
	COMMUTATOR = <#>
);

CREATE OPERATOR <=> (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = cosine_distance,
	COMMUTATOR = <=>
);

CREATE OPERATOR <+> (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = l1_distance,
	COMMUTATOR = <+>
);

CREATE OPERATOR < (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_lt,
	COMMUTATOR = >, NEGATOR = >=,
	RESTRICT = scalarltsel, JOIN = scalarltjoinsel
);

CREATE OPERATOR <= (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_le,
	COMMUTATOR = >=, NEGATOR = >,
	RESTRICT = scalarlesel, JOIN = scalarlejoinsel
);

CREATE OPERATOR = (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_eq,
	COMMUTATOR = =, NEGATOR = <>,
	RESTRICT = eqsel, JOIN = eqjoinsel,
	HASHES, MERGES
);

CREATE OPERATOR <> (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_ne,
	COMMUTATOR = <>, NEGATOR = =,
	RESTRICT = neqsel, JOIN = neqjoinsel
);

CREATE OPERATOR >= (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_ge,
	COMMUTATOR = <=, NEGATOR = <,
	RESTRICT = scalargesel, JOIN = scalargejoinsel
);

CREATE OPERATOR > (
	LEFTARG = sparsevec, RIGHTARG = sparsevec, FUNCTION = sparsevec_gt,
	COMMUTATOR = <, NEGATOR = <=,
	RESTRICT = scalargtsel, JOIN = scalargtjoinsel
);

-- order and hash

CREATE OPERATOR CLASS sparsevec_ops
	DEFAULT FOR TYPE sparsevec USING btree AS
	OPERATOR 1 <,
	OPERATOR 2 <=,
	OPERATOR 3 =,
	OPERATOR 4 >=,
	OPERATOR 5 >,
	FUNCTION 1 sparsevec_cmp(sparsevec, sparsevec);

CREATE OPERATOR CLASS sparsevec_ops
	DEFAULT FOR TYPE sparsevec USING hash AS
	OPERATOR 1 =,
	FUNCTION 1 sparsevec_hash(sparsevec),
	FUNCTION 2 sparsevec_hash_extended(sparsevec, bigint);

-- casts

CREATE FUNCTION sparsevec(sparsevec, integer, boolean) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE CAST (sparsevec AS sparsevec)
	WITH FUNCTION sparsevec(sparsevec, integer, boolean) AS IMPLICIT;

CREATE FUNCTION vector_to_sparsevec(vector, integer, boolean) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_vector_to_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION sparsevec_to_vector(sparsevec, integer, boolean) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_to_vector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION halfvec_to_sparsevec(halfvec, integer, boolean) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_halfvec_to_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION sparsevec_to_halfvec(sparsevec, integer, boolean) RETURNS halfvec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_to_halfvec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_sparsevec(integer[], integer, boolean) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_array_to_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_sparsevec(real[], integer, boolean) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_array_to_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_sparsevec(double precision[], integer, boolean) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_array_to_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

CREATE FUNCTION array_to_sparsevec(numeric[], integer, boolean) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_array_to_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10;

-- Losing no value is implicit; what may raise an error is left to assignments.

CREATE CAST (vector AS sparsevec)
	WITH FUNCTION vector_to_sparsevec(vector, integer, boolean) AS IMPLICIT;

CREATE CAST (halfvec AS sparsevec)
	WITH FUNCTION halfvec_to_sparsevec(halfvec, integer, boolean) AS IMPLICIT;

CREATE CAST (sparsevec AS vector)
	WITH FUNCTION sparsevec_to_vector(sparsevec, integer, boolean) AS ASSIGNMENT;

CREATE CAST (sparsevec AS halfvec)
	WITH FUNCTION sparsevec_to_halfvec(sparsevec, integer, boolean) AS ASSIGNMENT;

CREATE CAST (integer[] AS sparsevec)
	WITH FUNCTION array_to_sparsevec(integer[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (real[] AS sparsevec)
	WITH FUNCTION array_to_sparsevec(real[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (double precision[] AS sparsevec)
	WITH FUNCTION array_to_sparsevec(double precision[], integer, boolean) AS ASSIGNMENT;

CREATE CAST (numeric[] AS sparsevec)
	WITH FUNCTION array_to_sparsevec(numeric[], integer, boolean) AS ASSIGNMENT;
-- multivec: lists of dense vectors, compared by late interaction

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
-- bit: distances between PostgreSQL's own bit strings

CREATE FUNCTION hamming_distance(bit, bit) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_hamming_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5
	SUPPORT distance_support;

COMMENT ON FUNCTION hamming_distance(bit, bit) IS 'number of positions in which two bit strings differ';

CREATE FUNCTION jaccard_distance(bit, bit) RETURNS float8
	AS 'MODULE_PATHNAME', 'vecext_jaccard_distance' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5
	SUPPORT distance_support;

COMMENT ON FUNCTION jaccard_distance(bit, bit) IS '1 - set bits in common / set bits in either';

CREATE OPERATOR <~> (
	LEFTARG = bit, RIGHTARG = bit, FUNCTION = hamming_distance,
	COMMUTATOR = <~>
);

CREATE OPERATOR <%> (
	LEFTARG = bit, RIGHTARG = bit, FUNCTION = jaccard_distance,
	COMMUTATOR = <%>
);
-- hash_embed: text embedding by feature hashing

CREATE FUNCTION hash_embed(text, dims integer) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_hash_embed' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;

COMMENT ON FUNCTION hash_embed(text, integer) IS 'embedding of a text by hashing its words and parts of words';
-- vecquery: a query of several vectors, which score by examples

CREATE TYPE vecquery;

CREATE FUNCTION vecquery_in(cstring) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

CREATE FUNCTION vecquery_out(vecquery) RETURNS cstring
	AS 'MODULE_PATHNAME', 'vecext_vecquery_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

CREATE FUNCTION vecquery_recv(internal) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_recv' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

CREATE FUNCTION vecquery_send(vecquery) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_vecquery_send' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 50;

CREATE TYPE vecquery (
	INPUT = vecquery_in,
	OUTPUT = vecquery_out,
	RECEIVE = vecquery_recv,
	SEND = vecquery_send,
	ALIGNMENT = double,
	STORAGE = extended
);

COMMENT ON TYPE vecquery IS 'query of several vectors: examples and how they score';

-- constructors

CREATE FUNCTION vecquery_best_score(positive vector[], negative vector[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_best_score' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_best_score(vector[], vector[]) IS 'score by the nearest example';

CREATE FUNCTION vecquery_sum_scores(positive vector[], negative vector[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sum_scores' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sum_scores(vector[], vector[]) IS 'score by the sum of similarities to all examples';

CREATE FUNCTION vecquery_discover(target vector, positive vector[], negative vector[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_discover' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_discover(vector, vector[], vector[])
	IS 'score by pairs whose positive vector is nearer than the negative one, then by a target';

CREATE FUNCTION vecquery_context(positive vector[], negative vector[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_context' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_context(vector[], vector[]) IS 'score by pairs whose positive vector is nearer than the negative one';

CREATE FUNCTION vecquery_feedback(target vector, examples vector[], scores double precision[],
		a double precision, b double precision, c double precision) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_feedback' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_feedback(vector, vector[], double precision[], double precision, double precision, double precision)
	IS 'score by a target and examples that were judged';

-- scores

CREATE FUNCTION vecquery_score(vector, vecquery, distance text) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vecquery_score' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_score(vector, vecquery, text) IS 'score under l2, inner_product, cosine or l1';

CREATE FUNCTION vecquery_score(halfvec, vecquery, distance text) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vecquery_score_halfvec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_score(halfvec, vecquery, text) IS 'score under l2, inner_product, cosine or l1';

-- behind operators: minus the score

CREATE FUNCTION vecquery_l2(vector, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vector_vecquery_l2' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_negative_inner_product(vector, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vector_vecquery_ip' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_cosine(vector, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vector_vecquery_cosine' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_l1(vector, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vector_vecquery_l1' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_l2(halfvec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_halfvec_vecquery_l2' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_negative_inner_product(halfvec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_halfvec_vecquery_ip' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_cosine(halfvec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_halfvec_vecquery_cosine' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_l1(halfvec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_halfvec_vecquery_l1' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

-- operators

CREATE OPERATOR <-> (LEFTARG = vector, RIGHTARG = vecquery, FUNCTION = vecquery_l2);
CREATE OPERATOR <#> (LEFTARG = vector, RIGHTARG = vecquery, FUNCTION = vecquery_negative_inner_product);
CREATE OPERATOR <=> (LEFTARG = vector, RIGHTARG = vecquery, FUNCTION = vecquery_cosine);
CREATE OPERATOR <+> (LEFTARG = vector, RIGHTARG = vecquery, FUNCTION = vecquery_l1);

CREATE OPERATOR <-> (LEFTARG = halfvec, RIGHTARG = vecquery, FUNCTION = vecquery_l2);
CREATE OPERATOR <#> (LEFTARG = halfvec, RIGHTARG = vecquery, FUNCTION = vecquery_negative_inner_product);
CREATE OPERATOR <=> (LEFTARG = halfvec, RIGHTARG = vecquery, FUNCTION = vecquery_cosine);
CREATE OPERATOR <+> (LEFTARG = halfvec, RIGHTARG = vecquery, FUNCTION = vecquery_l1);
-- functions for queries that rank by more than one distance

CREATE FUNCTION rrf_score(rank bigint, k double precision DEFAULT 2, weight double precision DEFAULT 1)
	RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_rrf_score' LANGUAGE C IMMUTABLE PARALLEL SAFE;

COMMENT ON FUNCTION rrf_score(bigint, double precision, double precision)
	IS 'what a rank, from 1, is worth in reciprocal rank fusion; 0 for NULL';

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
-- sparsevec in searches: common elements, inverse document frequency, BM25 and examples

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

-- BM25

CREATE FUNCTION bm25_document(document text, options jsonb DEFAULT '{}') RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_bm25_document' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 500;

COMMENT ON FUNCTION bm25_document(text, jsonb) IS 'BM25 weights of the terms of a document';

CREATE FUNCTION bm25_query(query text, options jsonb DEFAULT '{}') RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_bm25_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION bm25_query(text, jsonb) IS 'terms of a BM25 query, each with the weight 1';

-- Sparse examples. The constructors have their own names, because overloads would make
-- calls with untyped literals ambiguous.

CREATE FUNCTION vecquery_sparse_best_score(positive sparsevec[], negative sparsevec[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_best_score' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_best_score(sparsevec[], sparsevec[]) IS 'score by the nearest example';

CREATE FUNCTION vecquery_sparse_sum_scores(positive sparsevec[], negative sparsevec[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_sum_scores' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_sum_scores(sparsevec[], sparsevec[]) IS 'score by the sum of similarities to all examples';

CREATE FUNCTION vecquery_sparse_discover(target sparsevec, positive sparsevec[], negative sparsevec[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_discover' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_discover(sparsevec, sparsevec[], sparsevec[])
	IS 'score by pairs whose positive vector is nearer than the negative one, then by a target';

CREATE FUNCTION vecquery_sparse_context(positive sparsevec[], negative sparsevec[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_context' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_context(sparsevec[], sparsevec[]) IS 'score by pairs whose positive vector is nearer than the negative one';

CREATE FUNCTION vecquery_sparse_feedback(target sparsevec, examples sparsevec[], scores double precision[],
		a double precision, b double precision, c double precision) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_sparse_feedback' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;

COMMENT ON FUNCTION vecquery_sparse_feedback(sparsevec, sparsevec[], double precision[], double precision, double precision, double precision)
	IS 'score by a target and examples that were judged';

CREATE FUNCTION vecquery_score(sparsevec, vecquery, distance text) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vecquery_score_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_score(sparsevec, vecquery, text) IS 'score under l2, inner_product, cosine or l1';

CREATE FUNCTION vecquery_l2(sparsevec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_vecquery_l2' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_negative_inner_product(sparsevec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_vecquery_ip' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_cosine(sparsevec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_vecquery_cosine' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE FUNCTION vecquery_l1(sparsevec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_vecquery_l1' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

CREATE OPERATOR <-> (LEFTARG = sparsevec, RIGHTARG = vecquery, FUNCTION = vecquery_l2);
CREATE OPERATOR <#> (LEFTARG = sparsevec, RIGHTARG = vecquery, FUNCTION = vecquery_negative_inner_product);
CREATE OPERATOR <=> (LEFTARG = sparsevec, RIGHTARG = vecquery, FUNCTION = vecquery_cosine);
CREATE OPERATOR <+> (LEFTARG = sparsevec, RIGHTARG = vecquery, FUNCTION = vecquery_l1);
-- vecquery with multivec examples. The constructors have their own names, because overloads
-- would make calls with untyped literals ambiguous.

CREATE FUNCTION vecquery_multi_best_score(positive multivec[], negative multivec[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_best_score' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_best_score(multivec[], multivec[]) IS 'score by the nearest example';

CREATE FUNCTION vecquery_multi_sum_scores(positive multivec[], negative multivec[] DEFAULT '{}') RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_sum_scores' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_sum_scores(multivec[], multivec[]) IS 'score by the sum of similarities to all examples';

CREATE FUNCTION vecquery_multi_discover(target multivec, positive multivec[], negative multivec[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_discover' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_discover(multivec, multivec[], multivec[])
	IS 'score by pairs whose positive vector is nearer than the negative one, then by a target';

CREATE FUNCTION vecquery_multi_context(positive multivec[], negative multivec[]) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_context' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_context(multivec[], multivec[]) IS 'score by pairs whose positive vector is nearer than the negative one';

CREATE FUNCTION vecquery_multi_feedback(target multivec, examples multivec[], scores double precision[],
		a double precision, b double precision, c double precision) RETURNS vecquery
	AS 'MODULE_PATHNAME', 'vecext_vecquery_multi_feedback' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100;

COMMENT ON FUNCTION vecquery_multi_feedback(multivec, multivec[], double precision[], double precision, double precision, double precision)
	IS 'score by a target and examples that were judged';

CREATE FUNCTION vecquery_score(multivec, vecquery, distance text) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_vecquery_score_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

COMMENT ON FUNCTION vecquery_score(multivec, vecquery, text) IS 'score under l2, inner_product, cosine or l1';

CREATE FUNCTION vecquery_l2(multivec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_multivec_vecquery_l2' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

CREATE FUNCTION vecquery_negative_inner_product(multivec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_multivec_vecquery_ip' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

CREATE FUNCTION vecquery_cosine(multivec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_multivec_vecquery_cosine' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

CREATE FUNCTION vecquery_l1(multivec, vecquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_multivec_vecquery_l1' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2000;

CREATE OPERATOR <-> (LEFTARG = multivec, RIGHTARG = vecquery, FUNCTION = vecquery_l2);
CREATE OPERATOR <#> (LEFTARG = multivec, RIGHTARG = vecquery, FUNCTION = vecquery_negative_inner_product);
CREATE OPERATOR <=> (LEFTARG = multivec, RIGHTARG = vecquery, FUNCTION = vecquery_cosine);
CREATE OPERATOR <+> (LEFTARG = multivec, RIGHTARG = vecquery, FUNCTION = vecquery_l1);
-- 60_hnsw.sql: the access method under its two names, and its operator classes.
-- Each class has the distance operator and one support function, which tells the
-- index what the class means (src/hnsw/pages/opclass.cpp). Those of dense vectors have a
-- second operator, which orders by the score of several examples.

CREATE FUNCTION hnswhandler(internal) RETURNS index_am_handler
	AS 'MODULE_PATHNAME' LANGUAGE C;

CREATE ACCESS METHOD hnsw TYPE INDEX HANDLER hnswhandler;
COMMENT ON ACCESS METHOD hnsw IS 'hnsw index access method';

CREATE FUNCTION ivfflathandler(internal) RETURNS index_am_handler
	AS 'MODULE_PATHNAME' LANGUAGE C;

CREATE ACCESS METHOD ivfflat TYPE INDEX HANDLER ivfflathandler;
COMMENT ON ACCESS METHOD ivfflat IS 'hnsw under the name that dumps of pgvector use for its inverted lists';

CREATE FUNCTION hnsw_vector_l2_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_vector_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_vector_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_vector_l1_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_halfvec_l2_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_halfvec_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_halfvec_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_halfvec_l1_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_bit_hamming_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_bit_jaccard_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_sparsevec_l2_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_sparsevec_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_sparsevec_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION hnsw_sparsevec_l1_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE OPERATOR CLASS vector_l2_ops FOR TYPE vector USING hnsw AS
	OPERATOR 1 <-> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <-> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_vector_l2_traits(internal);

CREATE OPERATOR CLASS vector_ip_ops FOR TYPE vector USING hnsw AS
	OPERATOR 1 <#> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <#> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_vector_ip_traits(internal);

CREATE OPERATOR CLASS vector_cosine_ops FOR TYPE vector USING hnsw AS
	OPERATOR 1 <=> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <=> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_vector_cosine_traits(internal);

CREATE OPERATOR CLASS vector_l1_ops FOR TYPE vector USING hnsw AS
	OPERATOR 1 <+> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <+> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_vector_l1_traits(internal);

CREATE OPERATOR CLASS halfvec_l2_ops FOR TYPE halfvec USING hnsw AS
	OPERATOR 1 <-> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <-> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_halfvec_l2_traits(internal);

CREATE OPERATOR CLASS halfvec_ip_ops FOR TYPE halfvec USING hnsw AS
	OPERATOR 1 <#> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <#> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_halfvec_ip_traits(internal);

CREATE OPERATOR CLASS halfvec_cosine_ops FOR TYPE halfvec USING hnsw AS
	OPERATOR 1 <=> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <=> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_halfvec_cosine_traits(internal);

CREATE OPERATOR CLASS halfvec_l1_ops FOR TYPE halfvec USING hnsw AS
	OPERATOR 1 <+> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <+> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_halfvec_l1_traits(internal);

CREATE OPERATOR CLASS bit_hamming_ops FOR TYPE bit USING hnsw AS
	OPERATOR 1 <~> (bit, bit) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_bit_hamming_traits(internal);

CREATE OPERATOR CLASS bit_jaccard_ops FOR TYPE bit USING hnsw AS
	OPERATOR 1 <%> (bit, bit) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_bit_jaccard_traits(internal);

CREATE OPERATOR CLASS sparsevec_l2_ops FOR TYPE sparsevec USING hnsw AS
	OPERATOR 1 <-> (sparsevec, sparsevec) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_sparsevec_l2_traits(internal);

CREATE OPERATOR CLASS sparsevec_ip_ops FOR TYPE sparsevec USING hnsw AS
	OPERATOR 1 <#> (sparsevec, sparsevec) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_sparsevec_ip_traits(internal);

CREATE OPERATOR CLASS sparsevec_cosine_ops FOR TYPE sparsevec USING hnsw AS
	OPERATOR 1 <=> (sparsevec, sparsevec) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_sparsevec_cosine_traits(internal);

CREATE OPERATOR CLASS sparsevec_l1_ops FOR TYPE sparsevec USING hnsw AS
	OPERATOR 1 <+> (sparsevec, sparsevec) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_sparsevec_l1_traits(internal);

CREATE OPERATOR CLASS vector_l2_ops DEFAULT FOR TYPE vector USING ivfflat AS
	OPERATOR 1 <-> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <-> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_vector_l2_traits(internal);

CREATE OPERATOR CLASS vector_ip_ops FOR TYPE vector USING ivfflat AS
	OPERATOR 1 <#> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <#> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_vector_ip_traits(internal);

CREATE OPERATOR CLASS vector_cosine_ops FOR TYPE vector USING ivfflat AS
	OPERATOR 1 <=> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <=> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_vector_cosine_traits(internal);

CREATE OPERATOR CLASS halfvec_l2_ops FOR TYPE halfvec USING ivfflat AS
	OPERATOR 1 <-> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <-> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_halfvec_l2_traits(internal);

CREATE OPERATOR CLASS halfvec_ip_ops FOR TYPE halfvec USING ivfflat AS
	OPERATOR 1 <#> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <#> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_halfvec_ip_traits(internal);

CREATE OPERATOR CLASS halfvec_cosine_ops FOR TYPE halfvec USING ivfflat AS
	OPERATOR 1 <=> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <=> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_halfvec_cosine_traits(internal);

CREATE OPERATOR CLASS bit_hamming_ops FOR TYPE bit USING ivfflat AS
	OPERATOR 1 <~> (bit, bit) FOR ORDER BY float_ops,
	FUNCTION 1 hnsw_bit_hamming_traits(internal);
-- 62_pgvector_support.sql: the names of pgvector's support functions. A dump names them
-- after GRANT ON ALL FUNCTIONS. No operator class uses them, and SQL cannot call them.

CREATE FUNCTION hnsw_bit_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'pgvector_type_support' LANGUAGE C;
CREATE FUNCTION hnsw_halfvec_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'pgvector_type_support' LANGUAGE C;
CREATE FUNCTION hnsw_sparsevec_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'pgvector_type_support' LANGUAGE C;
CREATE FUNCTION ivfflat_bit_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'pgvector_type_support' LANGUAGE C;
CREATE FUNCTION ivfflat_halfvec_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'pgvector_type_support' LANGUAGE C;
-- 65_hnsw_merge.sql: merging the pending segment of an hnsw index by hand.

CREATE FUNCTION hnsw_merge(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C STRICT;
COMMENT ON FUNCTION hnsw_merge(regclass) IS
	'moves all pending rows of an hnsw index into its graph and returns how many';
-- 70_hnsw_functions.sql: looking into an hnsw index. All of them may be called by
-- the owner of the index and by members of pg_read_all_stats; of a VACUUM everybody
-- sees as much as in pg_stat_progress_vacuum.

CREATE FUNCTION hnsw_check(
	index regclass,
	exclusive boolean DEFAULT false,
	heap boolean DEFAULT true,
	OUT level text,
	OUT block bigint,
	OUT slot integer,
	OUT message text)
	RETURNS SETOF record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_check(regclass, boolean, boolean) IS
	'verify an hnsw index; no row means that it is clean';

CREATE FUNCTION hnsw_stats(
	index regclass,
	OUT format_version integer,
	OUT element_type text,
	OUT metric text,
	OUT dims integer,
	OUT m integer,
	OUT ef_construction integer,
	OUT code_bits integer,
	OUT values_in text,
	OUT node_bytes integer,
	OUT nodes bigint,
	OUT rows bigint,
	OUT deleted_nodes bigint,
	OUT upper_records bigint,
	OUT average_degree double precision,
	OUT levels integer,
	OUT pending_rows bigint,
	OUT centre_version integer,
	OUT index_bytes bigint,
	OUT node_pages bigint,
	OUT upper_pages bigint,
	OUT value_pages bigint,
	OUT pending_pages bigint,
	OUT free_pages bigint,
	OUT layout text,
	OUT quantization text,
	OUT exact text,
	OUT trained_rows integer,
	OUT estimate_error double precision,
	OUT error_ratio double precision,
	OUT saturated double precision,
	OUT displacement double precision,
	OUT placement text,
	OUT placement_state text,
	OUT buffered_bytes bigint,
	OUT cached_bytes bigint,
	OUT node_pages_buffered bigint,
	OUT node_pages_cached bigint,
	OUT upper_pages_buffered bigint,
	OUT upper_pages_cached bigint,
	OUT value_pages_buffered bigint,
	OUT value_pages_cached bigint,
	OUT pending_pages_buffered bigint,
	OUT pending_pages_cached bigint)
	RETURNS record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_stats(regclass) IS
	'format, graph and pages of an hnsw index';

CREATE FUNCTION hnsw_copy_stats(
	index regclass,
	OUT state text,
	OUT reason text,
	OUT bytes bigint,
	OUT huge_page_bytes bigint,
	OUT copy_searches bigint,
	OUT page_searches bigint)
	RETURNS record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_copy_stats(regclass) IS
	'state, size and use of the packed copy of an hnsw index';

CREATE FUNCTION hnsw_prewarm(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_prewarm(regclass) IS
	'read an hnsw index into shared buffers; returns its number of blocks';

CREATE FUNCTION hnsw_recall(
	index regclass,
	sample integer DEFAULT 100,
	k integer DEFAULT 10,
	ef_search integer DEFAULT NULL)
	RETURNS double precision
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE;
COMMENT ON FUNCTION hnsw_recall(regclass, integer, integer, integer) IS
	'recall of an hnsw index against exact search, with sampled rows as queries';

CREATE FUNCTION hnsw_pending_rows(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_pending_rows(regclass) IS
	'rows that wait outside the graph of an hnsw index';

-- The numbers are those of src/hnsw/vacuum.cpp, plus one.
CREATE FUNCTION hnsw_vacuum_progress(
	OUT pid integer,
	OUT relid regclass,
	OUT index_relid regclass,
	OUT phase text,
	OUT blocks_total bigint,
	OUT blocks_done bigint)
	RETURNS SETOF record
	LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC
	SELECT p.pid, p.relid::regclass, p.param18::oid::regclass,
		(ARRAY['removing rows', 'marking upper levels', 'repairing graph', 'connecting graph', 'freeing records',
			'merging pending rows'])[p.param19::integer],
		nullif(p.param16, 0), CASE WHEN p.param16 > 0 THEN p.param17 END
	FROM pg_stat_get_progress_info('VACUUM') p
	WHERE p.datid = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database()) AND p.param18 <> 0;
END;
COMMENT ON FUNCTION hnsw_vacuum_progress() IS
	'how far the VACUUMs of hnsw indexes are that go on';
-- 75_inverted.sql: the access method inverted, its operator classes, and the functions that
-- look after its indexes. These need the same privileges as those of hnsw.

CREATE FUNCTION invertedhandler(internal) RETURNS index_am_handler
	AS 'MODULE_PATHNAME' LANGUAGE C;
CREATE FUNCTION inverted_sparsevec_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_sparsevec_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_multivec_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_multivec_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE ACCESS METHOD inverted TYPE INDEX HANDLER invertedhandler;
COMMENT ON ACCESS METHOD inverted IS 'inverted index access method for sparse vectors, multivectors and texts';

CREATE OPERATOR CLASS sparsevec_ip_ops DEFAULT FOR TYPE sparsevec USING inverted AS
	OPERATOR 1 <#> (sparsevec, sparsevec) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_sparsevec_ip_traits(internal);

CREATE OPERATOR CLASS sparsevec_cosine_ops FOR TYPE sparsevec USING inverted AS
	OPERATOR 1 <=> (sparsevec, sparsevec) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_sparsevec_cosine_traits(internal);

CREATE OPERATOR CLASS multivec_ip_ops DEFAULT FOR TYPE multivec USING inverted AS
	OPERATOR 1 <#> (multivec, multivec) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_multivec_ip_traits(internal);

CREATE OPERATOR CLASS multivec_cosine_ops FOR TYPE multivec USING inverted AS
	OPERATOR 1 <=> (multivec, multivec) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_multivec_cosine_traits(internal);

CREATE FUNCTION inverted_merge(index regclass, all_segments boolean DEFAULT false) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_merge(regclass, boolean) IS
	'moves all pending rows of an inverted index into segments and returns how many';

CREATE FUNCTION inverted_check(
	index regclass,
	heap boolean DEFAULT true,
	OUT level text,
	OUT block bigint,
	OUT slot integer,
	OUT message text)
	RETURNS SETOF record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_check(regclass, boolean) IS
	'verify an inverted index; no row means that it is clean';

CREATE FUNCTION inverted_stats(
	index regclass,
	OUT format_version integer,
	OUT metric text,
	OUT segments integer,
	OUT rows bigint,
	OUT dead_rows bigint,
	OUT pending_rows bigint,
	OUT terms bigint,
	OUT postings bigint,
	OUT columns bigint,
	OUT index_bytes bigint,
	OUT segment_pages bigint,
	OUT pending_pages bigint,
	OUT retired_pages bigint,
	OUT free_pages bigint,
	OUT unlisted_pages bigint,
	OUT centroid_cosine double precision,
	OUT placement text,
	OUT placement_state text,
	OUT buffered_bytes bigint,
	OUT cached_bytes bigint)
	RETURNS record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_stats(regclass) IS
	'format, rows and pages of an inverted index';

CREATE FUNCTION inverted_segments(
	index regclass,
	OUT segment bigint,
	OUT rows bigint,
	OUT dead_rows bigint,
	OUT terms bigint,
	OUT postings bigint,
	OUT bytes bigint)
	RETURNS SETOF record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT ROWS 5;
COMMENT ON FUNCTION inverted_segments(regclass) IS
	'the segments of an inverted index';

CREATE FUNCTION inverted_pending_rows(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_pending_rows(regclass) IS
	'rows that wait outside the segments of an inverted index';

CREATE FUNCTION inverted_prewarm(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_prewarm(regclass) IS
	'read an inverted index into shared buffers; returns the number of blocks read';

CREATE FUNCTION inverted_recall(
	index regclass,
	sample integer DEFAULT 20,
	k integer DEFAULT 10,
	candidates integer DEFAULT NULL)
	RETURNS double precision
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE;
COMMENT ON FUNCTION inverted_recall(regclass, integer, integer, integer) IS
	'recall of an inverted index against exact search, with sampled rows as queries';
-- 76_sparsevec_idf.sql: inverse document frequencies from an inverted index.

-- A parallel worker could read other counts than its leader.
CREATE FUNCTION sparsevec_idf(query sparsevec, index regclass) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_idf' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 10;

COMMENT ON FUNCTION sparsevec_idf(sparsevec, regclass) IS 'weights a query by the inverse document frequencies of an inverted index';

-- 77_textquery.sql: BM25 over texts: the type textquery, its operators, and their classes for inverted.

CREATE TYPE textquery;

CREATE FUNCTION textquery_in(cstring) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_textquery_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
CREATE FUNCTION textquery_out(textquery) RETURNS cstring
	AS 'MODULE_PATHNAME', 'vecext_textquery_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
CREATE FUNCTION textquery_recv(internal) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_textquery_recv' LANGUAGE C STABLE STRICT PARALLEL SAFE;
CREATE FUNCTION textquery_send(textquery) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_textquery_send' LANGUAGE C STABLE STRICT PARALLEL SAFE;

CREATE TYPE textquery (
	INPUT = textquery_in,
	OUTPUT = textquery_out,
	RECEIVE = textquery_recv,
	SEND = textquery_send,
	STORAGE = extended
);
COMMENT ON TYPE textquery IS 'the tokens of a BM25 query, with the statistics of a corpus';

-- A parallel worker could read other counts than its leader.
CREATE FUNCTION to_textquery(query text, index regclass, k double precision DEFAULT 1.2, b double precision DEFAULT 0.75)
	RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_to_textquery' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 200;
COMMENT ON FUNCTION to_textquery(text, regclass, double precision, double precision)
	IS 'a BM25 query with the tokenizer and the statistics of an inverted index';

CREATE FUNCTION plain_textquery(query text, parameters jsonb DEFAULT '{}', k double precision DEFAULT 1.2,
		b double precision DEFAULT 0.75) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_plain_textquery' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
COMMENT ON FUNCTION plain_textquery(text, jsonb, double precision, double precision) IS 'a BM25 query without statistics';

CREATE FUNCTION textquery_negative_score(text, textquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_text_negative_bm25' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_negative_score(text[], textquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_text_array_negative_bm25' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_overlaps(text, textquery) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_text_overlaps' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_overlaps(text[], textquery) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_text_array_overlaps' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;

CREATE OPERATOR <#> (LEFTARG = text, RIGHTARG = textquery, FUNCTION = textquery_negative_score);
CREATE OPERATOR <#> (LEFTARG = text[], RIGHTARG = textquery, FUNCTION = textquery_negative_score);
-- Not &&, which would capture tags && '{a,b}' from PostgreSQL's own operator for arrays.
CREATE OPERATOR @@ (LEFTARG = text, RIGHTARG = textquery, FUNCTION = textquery_overlaps);
CREATE OPERATOR @@ (LEFTARG = text[], RIGHTARG = textquery, FUNCTION = textquery_overlaps);
COMMENT ON OPERATOR <#> (text, textquery) IS 'negative BM25 score';
COMMENT ON OPERATOR <#> (text[], textquery) IS 'negative BM25 score of the best element';
COMMENT ON OPERATOR @@ (text, textquery) IS 'has a token of the query';
COMMENT ON OPERATOR @@ (text[], textquery) IS 'some element has a token of the query';

CREATE FUNCTION textquery_corpus_accum(internal, text, textquery) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_text_corpus_accum' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_corpus_accum(internal, text[], textquery) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_text_array_corpus_accum' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_corpus_final(internal) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_text_corpus_final' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;

CREATE AGGREGATE textquery_corpus(value text, query textquery)
	(SFUNC = textquery_corpus_accum, STYPE = internal, FINALFUNC = textquery_corpus_final, PARALLEL = SAFE);
CREATE AGGREGATE textquery_corpus(value text[], query textquery)
	(SFUNC = textquery_corpus_accum, STYPE = internal, FINALFUNC = textquery_corpus_final, PARALLEL = SAFE);
COMMENT ON AGGREGATE textquery_corpus(text, textquery) IS 'the query, with the statistics of the given rows';
COMMENT ON AGGREGATE textquery_corpus(text[], textquery) IS 'the query, with the statistics of the given elements';

CREATE FUNCTION inverted_text_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_text_array_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_text_options(internal) RETURNS void
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE OPERATOR CLASS text_bm25_ops DEFAULT FOR TYPE text USING inverted AS
	OPERATOR 1 <#> (text, textquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_text_traits(internal),
	FUNCTION 2 inverted_text_options(internal);

CREATE OPERATOR CLASS text_array_bm25_ops DEFAULT FOR TYPE text[] USING inverted AS
	OPERATOR 1 <#> (text[], textquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_text_array_traits(internal),
	FUNCTION 2 inverted_text_options(internal);

-- The texts of a payload

CREATE FUNCTION payload_text(payload jsonb) RETURNS text
	AS 'MODULE_PATHNAME', 'vecext_payload_whole_text' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_text(jsonb) IS 'all strings of a payload, one on each line';

CREATE FUNCTION payload_text(payload jsonb, path text) RETURNS text
	AS 'MODULE_PATHNAME', 'vecext_payload_text' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_text(jsonb, text) IS 'the strings at a path, one on each line';

CREATE FUNCTION payload_texts(payload jsonb, path text, nested text) RETURNS text[]
	AS 'MODULE_PATHNAME', 'vecext_payload_texts' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_texts(jsonb, text, text) IS 'the strings at a path, as one text for each object of an array';
-- 78_memory.sql: what is in memory, and reads that leave it there.

CREATE FUNCTION relation_memory(
	relation regclass,
	OUT bytes bigint,
	OUT placement text,
	OUT placement_state text,
	OUT buffered_bytes bigint,
	OUT cached_bytes bigint)
	RETURNS record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION relation_memory(regclass) IS
	'how much of a table or an index is in memory; reads none of its pages';

CREATE FUNCTION reuse_buffers(relation regclass) RETURNS boolean
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION reuse_buffers(regclass) IS
	'a true condition that keeps the scan of a table from evicting other pages';
-- payload filters: Qdrant's conditions on jsonb

CREATE FUNCTION payload_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_support' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_match(payload jsonb, filter jsonb, field_schema jsonb DEFAULT NULL) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_match' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 10 SUPPORT payload_support;

COMMENT ON FUNCTION payload_match(jsonb, jsonb, jsonb) IS 'whether a payload passes a Qdrant filter';

CREATE FUNCTION payload_satisfies(payload jsonb, query jsonb) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_satisfies' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10 SUPPORT payload_support;

COMMENT ON FUNCTION payload_satisfies(jsonb, jsonb) IS 'implementation of ~@ operator';

CREATE FUNCTION payload_selectivity(internal, oid, internal, integer) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_payload_selectivity' LANGUAGE C STABLE STRICT PARALLEL SAFE;

CREATE OPERATOR ~@ (
	LEFTARG = jsonb, RIGHTARG = jsonb, FUNCTION = payload_satisfies,
	RESTRICT = payload_selectivity, JOIN = matchingjoinsel
);

COMMENT ON OPERATOR ~@ (jsonb, jsonb) IS 'payload passes a filter, or a list of a filter and a field schema';

-- The same again, for indexes: the planner asks the support function whether one
-- knows the field of a filter, and puts this operator into its condition.
CREATE OPERATOR @~@ (
	LEFTARG = jsonb, RIGHTARG = jsonb, FUNCTION = payload_satisfies,
	RESTRICT = payload_selectivity, JOIN = matchingjoinsel
);

COMMENT ON OPERATOR @~@ (jsonb, jsonb) IS 'what ~@ becomes where an index of a payload field answers it';

-- Both are one function, so a row that an index condition @~@ has found needs no
-- test by ~@. The planner takes that from the strategies of a B-tree family: what
-- is less (1) is less or equal (2). To relate two different filters it would need
-- strategy 3 or 4, so it proves nothing about them. The family has no class and
-- serves no index.
CREATE OPERATOR FAMILY payload_implication USING btree;
ALTER OPERATOR FAMILY payload_implication USING btree ADD OPERATOR 1 @~@ (jsonb, jsonb), OPERATOR 2 ~@ (jsonb, jsonb);

-- single conditions with an open value: docs/filters.md

CREATE FUNCTION payload_test(payload jsonb, path text, test text, value jsonb DEFAULT 'true', field_schema jsonb DEFAULT NULL) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_test' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 10 SUPPORT payload_support;

COMMENT ON FUNCTION payload_test(jsonb, text, text, jsonb, jsonb) IS 'whether a payload''s field passes one test of a Qdrant filter';

CREATE FUNCTION payload_test_query(path text, test text, value jsonb, field_schema jsonb) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_payload_test_query' LANGUAGE C IMMUTABLE PARALLEL SAFE;

COMMENT ON FUNCTION payload_test_query(text, text, jsonb, jsonb) IS 'what payload_test becomes in a condition of an index';

-- what the planner makes of a nested condition that several indexes answer: src/payload/payload_nested.h

CREATE FUNCTION payload_nested_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_nested_support' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_recheck(payload jsonb, query jsonb) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_satisfies' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10 SUPPORT payload_nested_support;

COMMENT ON FUNCTION payload_recheck(jsonb, jsonb) IS 'for the planner: ~@ without an index';

CREATE FUNCTION payload_lookup(payload jsonb, query jsonb, field text, slot integer) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_lookup' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT payload_nested_support;

COMMENT ON FUNCTION payload_lookup(jsonb, jsonb, text, integer) IS 'for the planner: gives one field of a nested condition to its index';

-- counts of values

CREATE FUNCTION payload_facet_add(internal, payload jsonb, path text, type text, max_values integer) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_facet_add' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE FUNCTION payload_facet_combine(internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_facet_combine' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE FUNCTION payload_facet_serialize(internal) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_payload_facet_serialize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_facet_deserialize(bytea, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_facet_deserialize' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_facet_result(internal) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_payload_facet_result' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE AGGREGATE payload_facet(payload jsonb, path text, type text, max_values integer) (
	SFUNC = payload_facet_add,
	STYPE = internal,
	FINALFUNC = payload_facet_result,
	COMBINEFUNC = payload_facet_combine,
	SERIALFUNC = payload_facet_serialize,
	DESERIALFUNC = payload_facet_deserialize,
	PARALLEL = SAFE
);

COMMENT ON AGGREGATE payload_facet(jsonb, text, text, integer) IS 'the most frequent values of a payload''s field, with their counts';

CREATE FUNCTION payload_facet(index regclass, max_values integer) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_payload_facet_index' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED;

COMMENT ON FUNCTION payload_facet(regclass, integer) IS 'the most frequent values of an indexed field of all rows, with their counts';

-- indexes of payload fields

CREATE FUNCTION payload_compare_bytes(bytea, bytea, smallint, internal) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_payload_compare_bytes' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_compare_integers(bigint, bigint, smallint, internal) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_payload_compare_integers' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_compare_floats(double precision, double precision, smallint, internal) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_payload_compare_floats' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal) RETURNS "char"
	AS 'MODULE_PATHNAME', 'vecext_payload_consistent' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_options(internal) RETURNS void
	AS 'MODULE_PATHNAME', 'vecext_payload_options' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_text_options(internal) RETURNS void
	AS 'MODULE_PATHNAME', 'vecext_payload_text_options' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_keyword_value(jsonb, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_keyword_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_keyword_query(jsonb, internal, smallint, internal, internal, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_keyword_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR CLASS payload_keyword_ops FOR TYPE jsonb USING gin AS
	OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) payload_keyword_value(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_keyword_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_bytes(bytea, bytea, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_options(internal),
	STORAGE bytea;

CREATE FUNCTION payload_integer_value(jsonb, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_integer_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_integer_query(jsonb, internal, smallint, internal, internal, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_integer_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR CLASS payload_integer_ops FOR TYPE jsonb USING gin AS
	OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) payload_integer_value(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_integer_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_integers(bigint, bigint, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_options(internal),
	STORAGE bigint;

CREATE FUNCTION payload_float_value(jsonb, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_float_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_float_query(jsonb, internal, smallint, internal, internal, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_float_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR CLASS payload_float_ops FOR TYPE jsonb USING gin AS
	OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) payload_float_value(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_float_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_floats(double precision, double precision, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_options(internal),
	STORAGE double precision;

CREATE FUNCTION payload_bool_value(jsonb, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_bool_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_bool_query(jsonb, internal, smallint, internal, internal, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_bool_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR CLASS payload_bool_ops FOR TYPE jsonb USING gin AS
	OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) payload_bool_value(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_bool_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_integers(bigint, bigint, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_options(internal),
	STORAGE bigint;

CREATE FUNCTION payload_datetime_value(jsonb, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_datetime_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_datetime_query(jsonb, internal, smallint, internal, internal, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_datetime_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR CLASS payload_datetime_ops FOR TYPE jsonb USING gin AS
	OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) payload_datetime_value(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_datetime_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_integers(bigint, bigint, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_options(internal),
	STORAGE bigint;

CREATE FUNCTION payload_uuid_value(jsonb, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_uuid_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_uuid_query(jsonb, internal, smallint, internal, internal, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_uuid_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR CLASS payload_uuid_ops FOR TYPE jsonb USING gin AS
	OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) payload_uuid_value(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_uuid_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_bytes(bytea, bytea, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_options(internal),
	STORAGE bytea;

CREATE FUNCTION payload_geo_value(jsonb, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_geo_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_geo_query(jsonb, internal, smallint, internal, internal, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_geo_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR CLASS payload_geo_ops FOR TYPE jsonb USING gin AS
	OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) payload_geo_value(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_geo_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_integers(bigint, bigint, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_options(internal),
	STORAGE bigint;

CREATE FUNCTION payload_text_value(jsonb, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_text_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION payload_text_query(jsonb, internal, smallint, internal, internal, internal, internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_text_query' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR CLASS payload_text_ops FOR TYPE jsonb USING gin AS
	OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) payload_text_value(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_text_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_bytes(bytea, bytea, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_text_options(internal),
	STORAGE bytea;
-- point_id: what names a point of a Qdrant collection, a number or a UUID

CREATE TYPE point_id;

CREATE FUNCTION point_id_in(cstring) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_point_id_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_out(point_id) RETURNS cstring
	AS 'MODULE_PATHNAME', 'vecext_point_id_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_recv(internal) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_point_id_recv' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_send(point_id) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_point_id_send' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE TYPE point_id (
	INPUT = point_id_in,
	OUTPUT = point_id_out,
	RECEIVE = point_id_recv,
	SEND = point_id_send,
	INTERNALLENGTH = 17,
	ALIGNMENT = char,
	STORAGE = plain
);

COMMENT ON TYPE point_id IS 'id of a point: an unsigned 64-bit number or a UUID';

CREATE FUNCTION point_id_lt(point_id, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_lt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_le(point_id, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_le' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_eq(point_id, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_ne(point_id, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_ge(point_id, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ge' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_gt(point_id, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_gt' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_cmp(point_id, point_id) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_point_id_cmp' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_sortsupport(internal) RETURNS void
	AS 'MODULE_PATHNAME', 'vecext_point_id_sortsupport' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_hash(point_id) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_point_id_hash' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_hash_extended(point_id, bigint) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_point_id_hash_extended' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OPERATOR < (
	LEFTARG = point_id, RIGHTARG = point_id, FUNCTION = point_id_lt,
	COMMUTATOR = >, NEGATOR = >=, RESTRICT = scalarltsel, JOIN = scalarltjoinsel
);

CREATE OPERATOR <= (
	LEFTARG = point_id, RIGHTARG = point_id, FUNCTION = point_id_le,
	COMMUTATOR = >=, NEGATOR = >, RESTRICT = scalarlesel, JOIN = scalarlejoinsel
);

CREATE OPERATOR = (
	LEFTARG = point_id, RIGHTARG = point_id, FUNCTION = point_id_eq,
	COMMUTATOR = =, NEGATOR = <>, RESTRICT = eqsel, JOIN = eqjoinsel,
	HASHES, MERGES
);

CREATE OPERATOR <> (
	LEFTARG = point_id, RIGHTARG = point_id, FUNCTION = point_id_ne,
	COMMUTATOR = <>, NEGATOR = =, RESTRICT = neqsel, JOIN = neqjoinsel
);

CREATE OPERATOR >= (
	LEFTARG = point_id, RIGHTARG = point_id, FUNCTION = point_id_ge,
	COMMUTATOR = <=, NEGATOR = <, RESTRICT = scalargesel, JOIN = scalargejoinsel
);

CREATE OPERATOR > (
	LEFTARG = point_id, RIGHTARG = point_id, FUNCTION = point_id_gt,
	COMMUTATOR = <, NEGATOR = <=, RESTRICT = scalargtsel, JOIN = scalargtjoinsel
);

CREATE OPERATOR CLASS point_id_ops DEFAULT FOR TYPE point_id USING btree AS
	OPERATOR 1 <, OPERATOR 2 <=, OPERATOR 3 =, OPERATOR 4 >=, OPERATOR 5 >,
	FUNCTION 1 point_id_cmp(point_id, point_id),
	FUNCTION 2 point_id_sortsupport(internal);

CREATE OPERATOR CLASS point_id_ops DEFAULT FOR TYPE point_id USING hash AS
	OPERATOR 1 =,
	FUNCTION 1 point_id_hash(point_id),
	FUNCTION 2 point_id_hash_extended(point_id, bigint);

CREATE FUNCTION point_slice(id point_id, total bigint) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_point_slice' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION point_slice(point_id, bigint) IS 'which of total slices a point belongs to, as in Qdrant''s condition slice';

CREATE FUNCTION point_ring(id point_id, ring integer, shards integer[]) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_point_ring' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

COMMENT ON FUNCTION point_ring(point_id, integer, integer[]) IS 'which of the shards a point belongs to, by the sidecar''s hash ring';
-- changing payloads and selecting from them: docs/filters.md

CREATE FUNCTION payload_set(payload jsonb, patch jsonb, path text DEFAULT NULL) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_payload_set' LANGUAGE C IMMUTABLE PARALLEL SAFE;

COMMENT ON FUNCTION payload_set(jsonb, jsonb, text) IS 'the payload with the members of patch, at the path; a null removes one';

CREATE FUNCTION payload_delete(payload jsonb, paths text[]) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_payload_delete' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_delete(jsonb, text[]) IS 'the payload without what stands at the paths';

CREATE FUNCTION payload_include(payload jsonb, paths text[]) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_payload_include' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_include(jsonb, text[]) IS 'only what stands at the paths, within its surrounding objects';

CREATE FUNCTION payload_exclude(payload jsonb, paths text[]) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_payload_exclude' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_exclude(jsonb, text[]) IS 'all but what stands at the paths';

CREATE FUNCTION payload_integers(payload jsonb, path text) RETURNS bigint[]
	AS 'MODULE_PATHNAME', 'vecext_payload_integers' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_integers(jsonb, text) IS 'integers at the path';

CREATE FUNCTION payload_datetimes(payload jsonb, path text) RETURNS bigint[]
	AS 'MODULE_PATHNAME', 'vecext_payload_datetimes' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_datetimes(jsonb, text) IS 'datetimes at the path, as microseconds since 1970';

CREATE FUNCTION payload_floats(payload jsonb, path text) RETURNS double precision[]
	AS 'MODULE_PATHNAME', 'vecext_payload_floats' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_floats(jsonb, text) IS 'numbers at the path';
-- searches in groups: docs/filters.md

CREATE FUNCTION payload_fills_group(payload jsonb, path text, groups integer, group_size integer) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_fills_group' LANGUAGE C VOLATILE STRICT PARALLEL RESTRICTED;

COMMENT ON FUNCTION payload_fills_group(jsonb, text, integer, integer) IS 'whether the row is one of the first group_size of one of the first groups by the values at the path, in the order of the rows';
-- the values that an index of a field holds: docs/filters.md

CREATE FUNCTION payload_distinct_integers(payload jsonb, path text) RETURNS bigint[]
	AS 'MODULE_PATHNAME', 'vecext_payload_distinct_integers' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_distinct_integers(jsonb, text) IS 'whole numbers at the path, ascending, each once';

CREATE FUNCTION payload_distinct_floats(payload jsonb, path text) RETURNS double precision[]
	AS 'MODULE_PATHNAME', 'vecext_payload_distinct_floats' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_distinct_floats(jsonb, text) IS 'numbers at the path, ascending, each once';

CREATE FUNCTION payload_distinct_datetimes(payload jsonb, path text) RETURNS bigint[]
	AS 'MODULE_PATHNAME', 'vecext_payload_distinct_datetimes' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_distinct_datetimes(jsonb, text) IS 'datetimes at the path as microseconds since 1970, ascending, each once';

CREATE FUNCTION payload_has_value(payload jsonb, path text, type text) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_has_value' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_has_value(jsonb, text, text) IS 'whether an index of the type holds a value at the path';
