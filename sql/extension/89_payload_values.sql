-- the values that an index of a field holds: docs/sql/filters.md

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

CREATE FUNCTION payload_is_plain(value jsonb, type text) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_is_plain' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_is_plain(jsonb, text) IS 'whether the value is null, or one that SQL compares as an index of the type does';
