-- Any role that can create objects in this schema could overload the polymorphic function. It cannot overload an exact match.
CREATE OR REPLACE FUNCTION payload_first_by_point_id(relation regclass, filter jsonb, wanted bigint, start point_id, payload_column name DEFAULT 'payload') RETURNS tid[]
	AS 'MODULE_PATHNAME', 'vecext_payload_first_by_key' LANGUAGE C STABLE PARALLEL RESTRICTED COST 10000;

COMMENT ON FUNCTION payload_first_by_point_id(regclass, jsonb, bigint, point_id, name) IS 'payload_first_by_key for a key of type point_id';
