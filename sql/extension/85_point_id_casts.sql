-- point_id beside integers and uuid. Implicit casts would make uuid = bigint legal everywhere.

CREATE FUNCTION int2_to_point_id(smallint) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_int2_to_point_id' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION int4_to_point_id(integer) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_int4_to_point_id' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION int8_to_point_id(bigint) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_int8_to_point_id' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION uuid_to_point_id(uuid) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_uuid_to_point_id' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_to_int4(point_id) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_point_id_to_int4' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_to_int8(point_id) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_point_id_to_int8' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_to_uuid(point_id) RETURNS uuid
	AS 'MODULE_PATHNAME', 'vecext_point_id_to_uuid' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_number(id point_id) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_point_number' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION point_number(point_id) IS 'the id as a bigint, or NULL if it is none';

CREATE FUNCTION point_uuid(id point_id) RETURNS uuid
	AS 'MODULE_PATHNAME', 'vecext_point_uuid' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION point_uuid(point_id) IS 'the id as a uuid, or NULL if it is a number';

-- for the planner: src/search/plan/id_conditions.h
CREATE FUNCTION point_id_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_point_id_support' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_key(internal) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_point_id_key_int8' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE FUNCTION point_id_eq_other(point_id, bigint) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE FUNCTION point_id_ne_other(point_id, bigint) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE FUNCTION point_id_eq_other(bigint, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE FUNCTION point_id_ne_other(bigint, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE FUNCTION point_id_eq_other(point_id, uuid) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE FUNCTION point_id_ne_other(point_id, uuid) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE FUNCTION point_id_eq_other(uuid, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE FUNCTION point_id_ne_other(uuid, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE CAST (smallint AS point_id) WITH FUNCTION int2_to_point_id(smallint) AS ASSIGNMENT;
CREATE CAST (integer AS point_id) WITH FUNCTION int4_to_point_id(integer) AS ASSIGNMENT;
CREATE CAST (bigint AS point_id) WITH FUNCTION int8_to_point_id(bigint) AS ASSIGNMENT;
CREATE CAST (uuid AS point_id) WITH FUNCTION uuid_to_point_id(uuid) AS ASSIGNMENT;
CREATE CAST (point_id AS integer) WITH FUNCTION point_id_to_int4(point_id) AS ASSIGNMENT;
CREATE CAST (point_id AS bigint) WITH FUNCTION point_id_to_int8(point_id) AS ASSIGNMENT;
CREATE CAST (point_id AS uuid) WITH FUNCTION point_id_to_uuid(point_id) AS ASSIGNMENT;

CREATE OPERATOR = (LEFTARG = point_id, RIGHTARG = bigint, FUNCTION = point_id_eq_other,
	COMMUTATOR = =, NEGATOR = <>, RESTRICT = eqsel, JOIN = eqjoinsel);
CREATE OPERATOR <> (LEFTARG = point_id, RIGHTARG = bigint, FUNCTION = point_id_ne_other,
	COMMUTATOR = <>, NEGATOR = =, RESTRICT = neqsel, JOIN = neqjoinsel);
CREATE OPERATOR = (LEFTARG = bigint, RIGHTARG = point_id, FUNCTION = point_id_eq_other,
	COMMUTATOR = =, NEGATOR = <>, RESTRICT = eqsel, JOIN = eqjoinsel);
CREATE OPERATOR <> (LEFTARG = bigint, RIGHTARG = point_id, FUNCTION = point_id_ne_other,
	COMMUTATOR = <>, NEGATOR = =, RESTRICT = neqsel, JOIN = neqjoinsel);
CREATE OPERATOR = (LEFTARG = point_id, RIGHTARG = uuid, FUNCTION = point_id_eq_other,
	COMMUTATOR = =, NEGATOR = <>, RESTRICT = eqsel, JOIN = eqjoinsel);
CREATE OPERATOR <> (LEFTARG = point_id, RIGHTARG = uuid, FUNCTION = point_id_ne_other,
	COMMUTATOR = <>, NEGATOR = =, RESTRICT = neqsel, JOIN = neqjoinsel);
CREATE OPERATOR = (LEFTARG = uuid, RIGHTARG = point_id, FUNCTION = point_id_eq_other,
	COMMUTATOR = =, NEGATOR = <>, RESTRICT = eqsel, JOIN = eqjoinsel);
CREATE OPERATOR <> (LEFTARG = uuid, RIGHTARG = point_id, FUNCTION = point_id_ne_other,
	COMMUTATOR = <>, NEGATOR = =, RESTRICT = neqsel, JOIN = neqjoinsel);
