-- 85_point_id.sql: the hash ring of shards.

CREATE OR REPLACE FUNCTION point_ring(id point_id, ring integer, shards integer[]) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_point_ring' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 5;

COMMENT ON FUNCTION point_ring(point_id, integer, integer[]) IS 'which of the shards a point belongs to, by the sidecar''s hash ring';
