-- searches in groups: docs/sql/filters.md

CREATE FUNCTION payload_fills_group(payload jsonb, path text, groups integer, group_size integer) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_fills_group' LANGUAGE C VOLATILE STRICT PARALLEL RESTRICTED;

COMMENT ON FUNCTION payload_fills_group(jsonb, text, integer, integer) IS 'whether the row is one of the first group_size of one of the first groups by the values at the path, in the order of the rows';
