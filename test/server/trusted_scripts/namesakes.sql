-- namesakes.sql: functions that make an object with the name of one that an update will create, and then update.
CREATE SCHEMA probe;

-- How to name and imitate each member of the extension. Ordinary roles cannot imitate those of pseudo-types.
CREATE VIEW probe.members (object, imitation) AS
WITH member AS (SELECT classid, objid FROM pg_depend WHERE deptype = 'e')
SELECT 'FUNCTION ' || oid::regprocedure, format('CREATE FUNCTION %I(%s) RETURNS %s LANGUAGE plpgsql AS ''BEGIN END''',
	proname, pg_get_function_arguments(oid), pg_get_function_result(oid))
FROM pg_proc WHERE (tableoid, oid) IN (TABLE member) AND prokind = 'f'
	AND NOT (proargtypes::oid[] || prorettype) && '{internal, cstring, \"any\"}'::regtype[]::oid[]
UNION ALL
SELECT 'OPERATOR ' || oid::regoperator, format('CREATE FUNCTION own(%s, %s) RETURNS %s LANGUAGE plpgsql AS ''BEGIN END'';
	CREATE OPERATOR %s (LEFTARG = %1$s, RIGHTARG = %2$s, FUNCTION = own)', oprleft::regtype, oprright::regtype, oprresult::regtype, oprname)
FROM pg_operator WHERE (tableoid, oid) IN (TABLE member)
UNION ALL
SELECT 'TYPE ' || typname, format('CREATE DOMAIN %I AS bigint', typname)
FROM pg_type WHERE (tableoid, oid) IN (TABLE member) AND typcategory <> 'A';

-- The current role's objects with their comments, and all that refers to them.
CREATE VIEW probe.property AS
WITH own (classid, objid, definition) AS (
	SELECT tableoid, oid, p::text FROM pg_proc p WHERE proowner = (SELECT current_user::regrole)
	UNION ALL SELECT tableoid, oid, o::text FROM pg_operator o WHERE oprowner = (SELECT current_user::regrole)
	UNION ALL SELECT tableoid, oid, t::text FROM pg_type t WHERE typowner = (SELECT current_user::regrole))
SELECT array_agg((definition, obj_description(objid, classid::regclass::name),
	(SELECT count(*) FROM pg_depend WHERE (refclassid, refobjid) = (own.classid, own.objid)))::text ORDER BY objid)
FROM own;

-- These two functions undo their work by raising transaction_rollback.
CREATE FUNCTION probe.new_members(update text) RETURNS SETOF probe.members LANGUAGE plpgsql AS $$
DECLARE
	present text[] := ARRAY(SELECT object FROM probe.members);
BEGIN
	EXECUTE update;
	RETURN QUERY SELECT * FROM probe.members WHERE object <> ALL (present);
	RAISE transaction_rollback;
EXCEPTION WHEN transaction_rollback THEN
END $$;

CREATE FUNCTION probe.outcome(preparation text, update text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	property text[];
BEGIN
	BEGIN
		EXECUTE preparation;
	EXCEPTION WHEN undefined_object THEN
		RETURN 'needs a new type';
	END;
	property := (TABLE probe.property);
	EXECUTE update;
	RAISE transaction_rollback USING MESSAGE = CASE property WHEN (TABLE probe.property) THEN 'kept' ELSE 'taken over' END;
EXCEPTION
	WHEN transaction_rollback THEN
		RETURN SQLERRM;
	WHEN insufficient_privilege OR duplicate_object OR duplicate_function OR object_not_in_prerequisite_state THEN
		RETURN 'refused';
END $$;
