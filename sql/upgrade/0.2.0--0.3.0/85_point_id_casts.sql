-- point_id beside integers and uuid. Implicit casts would make uuid = bigint legal everywhere.

CREATE OR REPLACE FUNCTION int2_to_point_id(smallint) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_int2_to_point_id' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION int4_to_point_id(integer) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_int4_to_point_id' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION int8_to_point_id(bigint) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_int8_to_point_id' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION uuid_to_point_id(uuid) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_uuid_to_point_id' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION point_id_to_int4(point_id) RETURNS integer
	AS 'MODULE_PATHNAME', 'vecext_point_id_to_int4' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION point_id_to_int8(point_id) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_point_id_to_int8' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION point_id_to_uuid(point_id) RETURNS uuid
	AS 'MODULE_PATHNAME', 'vecext_point_id_to_uuid' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION point_number(id point_id) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_point_number' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION point_number(point_id) IS 'the id as a bigint, or NULL if it is none';

CREATE OR REPLACE FUNCTION point_uuid(id point_id) RETURNS uuid
	AS 'MODULE_PATHNAME', 'vecext_point_uuid' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

COMMENT ON FUNCTION point_uuid(point_id) IS 'the id as a uuid, or NULL if it is a number';

-- for the planner: src/search/plan/id_conditions.h
CREATE OR REPLACE FUNCTION point_id_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_point_id_support' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION point_id_key(internal) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_point_id_key_int8' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION point_id_eq_other(point_id, bigint) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE OR REPLACE FUNCTION point_id_ne_other(point_id, bigint) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE OR REPLACE FUNCTION point_id_eq_other(bigint, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE OR REPLACE FUNCTION point_id_ne_other(bigint, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE OR REPLACE FUNCTION point_id_eq_other(point_id, uuid) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE OR REPLACE FUNCTION point_id_ne_other(point_id, uuid) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE OR REPLACE FUNCTION point_id_eq_other(uuid, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_eq_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

CREATE OR REPLACE FUNCTION point_id_ne_other(uuid, point_id) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_point_id_ne_other' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT point_id_support;

-- A cast or an operator that a user has made stays, and ours get no link to it.
DO $$
DECLARE
	script_path pg_catalog.text := pg_catalog.current_setting('search_path');
	id regtype := 'point_id';
	home regnamespace;
	statement text;
BEGIN
	SET LOCAL search_path = pg_catalog, pg_temp;
	SELECT typnamespace INTO STRICT home FROM pg_type WHERE oid = id;
	FOREACH statement IN ARRAY ARRAY(
		WITH casts (source, target, function) AS (VALUES
			('smallint'::regtype, id, 'int2_to_point_id'), ('integer', id, 'int4_to_point_id'),
			('bigint', id, 'int8_to_point_id'), ('uuid', id, 'uuid_to_point_id'),
			(id, 'integer', 'point_id_to_int4'), (id, 'bigint', 'point_id_to_int8'), (id, 'uuid', 'point_id_to_uuid')
		), operators AS (
			SELECT *, EXISTS (SELECT FROM pg_operator
				WHERE (oprname, oprleft, oprright, oprnamespace) = (name, leftarg, rightarg, home) AND oprcode <> 0) AS is_taken
			FROM unnest('{bigint, uuid}'::regtype[]) AS other,
				LATERAL (VALUES (id, other), (other, id)) AS sides (leftarg, rightarg),
				(VALUES ('=', '<>', 'point_id_eq_other', 'eq'), ('<>', '=', 'point_id_ne_other', 'neq'))
					AS kinds (name, negator, function, estimator)
		)
		SELECT format('CREATE CAST (%s AS %s) WITH FUNCTION %s.%s(%1$s) AS ASSIGNMENT', source, target, home, function)
		FROM casts WHERE NOT EXISTS (SELECT FROM pg_cast WHERE (castsource, casttarget) = (source, target))
		UNION ALL
		SELECT format('CREATE OPERATOR %s.%s (LEFTARG = %s, RIGHTARG = %s, FUNCTION = %1$s.%5$s, '
				'RESTRICT = %6$ssel, JOIN = %6$sjoinsel %s)', home, name, leftarg, rightarg, function, estimator,
			CASE WHEN other NOT IN (SELECT other FROM operators WHERE is_taken) THEN
				format(', COMMUTATOR = OPERATOR(%s.%s), NEGATOR = OPERATOR(%s.%s)', home, name, home, negator) END)
		FROM operators WHERE NOT is_taken)
	LOOP
		EXECUTE statement;
	END LOOP;
	PERFORM set_config('search_path', script_path, true);
END $$;
