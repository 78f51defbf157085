-- For the payload indexes of a collection under SQL.

CREATE OR REPLACE FUNCTION payload_is_plain(value jsonb, type text) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_is_plain' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION payload_is_plain(jsonb, text) IS 'whether the value is null, or one that SQL compares as an index of the type does';
