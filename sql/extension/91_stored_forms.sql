-- 91_stored_forms.sql: values as a collection of vecextd stores them, for the triggers on its views.

CREATE FUNCTION stored_vector(value vector, form text) RETURNS vector
	AS 'MODULE_PATHNAME', 'vecext_stored_vector' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION stored_vector(value multivec, form text) RETURNS multivec
	AS 'MODULE_PATHNAME', 'vecext_stored_multivec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION stored_vector(pieces vector[], form text, dimensions integer) RETURNS vector[]
	AS 'MODULE_PATHNAME', 'vecext_stored_pieces' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION stored_vector(value sparsevec) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_stored_sparsevec' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION stored_payload(payload jsonb) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_stored_payload' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
