-- Ranges of point_id with integers, and min and max.

CREATE OR REPLACE FUNCTION point_id_bound(number bigint, is_after boolean) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_point_id_bound' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION point_id_lt_other(point_id, bigint) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN $1 < point_id_bound($2, false);
CREATE OR REPLACE FUNCTION point_id_le_other(point_id, bigint) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN $1 < point_id_bound($2, true);
CREATE OR REPLACE FUNCTION point_id_ge_other(point_id, bigint) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN $1 >= point_id_bound($2, false);
CREATE OR REPLACE FUNCTION point_id_gt_other(point_id, bigint) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN $1 >= point_id_bound($2, true);
CREATE OR REPLACE FUNCTION point_id_lt_other(bigint, point_id) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN $2 >= point_id_bound($1, true);
CREATE OR REPLACE FUNCTION point_id_le_other(bigint, point_id) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN $2 >= point_id_bound($1, false);
CREATE OR REPLACE FUNCTION point_id_ge_other(bigint, point_id) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN $2 < point_id_bound($1, true);
CREATE OR REPLACE FUNCTION point_id_gt_other(bigint, point_id) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN $2 < point_id_bound($1, false);

DO $$
BEGIN
	IF EXISTS (SELECT FROM pg_catalog.pg_operator WHERE oprcode OPERATOR(pg_catalog.=) 'point_id_lt_other(point_id, bigint)'::regprocedure) THEN
		RETURN;
	END IF;

	CREATE OPERATOR < (LEFTARG = point_id, RIGHTARG = bigint, FUNCTION = point_id_lt_other,
		COMMUTATOR = >, NEGATOR = >=, RESTRICT = scalarltsel, JOIN = scalarltjoinsel);
	CREATE OPERATOR <= (LEFTARG = point_id, RIGHTARG = bigint, FUNCTION = point_id_le_other,
		COMMUTATOR = >=, NEGATOR = >, RESTRICT = scalarlesel, JOIN = scalarlejoinsel);
	CREATE OPERATOR >= (LEFTARG = point_id, RIGHTARG = bigint, FUNCTION = point_id_ge_other,
		COMMUTATOR = <=, NEGATOR = <, RESTRICT = scalargesel, JOIN = scalargejoinsel);
	CREATE OPERATOR > (LEFTARG = point_id, RIGHTARG = bigint, FUNCTION = point_id_gt_other,
		COMMUTATOR = <, NEGATOR = <=, RESTRICT = scalargtsel, JOIN = scalargtjoinsel);
	CREATE OPERATOR < (LEFTARG = bigint, RIGHTARG = point_id, FUNCTION = point_id_lt_other,
		COMMUTATOR = >, NEGATOR = >=, RESTRICT = scalarltsel, JOIN = scalarltjoinsel);
	CREATE OPERATOR <= (LEFTARG = bigint, RIGHTARG = point_id, FUNCTION = point_id_le_other,
		COMMUTATOR = >=, NEGATOR = >, RESTRICT = scalarlesel, JOIN = scalarlejoinsel);
	CREATE OPERATOR >= (LEFTARG = bigint, RIGHTARG = point_id, FUNCTION = point_id_ge_other,
		COMMUTATOR = <=, NEGATOR = <, RESTRICT = scalargesel, JOIN = scalargejoinsel);
	CREATE OPERATOR > (LEFTARG = bigint, RIGHTARG = point_id, FUNCTION = point_id_gt_other,
		COMMUTATOR = <, NEGATOR = <=, RESTRICT = scalargtsel, JOIN = scalargtjoinsel);
END $$;

CREATE OR REPLACE FUNCTION point_id_min(point_id, point_id) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_point_id_min' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
CREATE OR REPLACE AGGREGATE min(point_id)
	(SFUNC = point_id_min, STYPE = point_id, COMBINEFUNC = point_id_min, SORTOP = <, PARALLEL = SAFE);
CREATE OR REPLACE FUNCTION point_id_max(point_id, point_id) RETURNS point_id
	AS 'MODULE_PATHNAME', 'vecext_point_id_max' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
CREATE OR REPLACE AGGREGATE max(point_id)
	(SFUNC = point_id_max, STYPE = point_id, COMBINEFUNC = point_id_max, SORTOP = >, PARALLEL = SAFE);
