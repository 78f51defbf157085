
-- owners.sql: undoes an update that has replaced or used an ordinary role's function, operator or type.
--
-- The extension's owner can add its own objects to the extension, and CREATE OR REPLACE keeps their owner.
-- The check comes last, because another session can do that while the script runs. An object that is
-- newer than the transaction's snapshot has no visible owner, so it fails the check too.
SET LOCAL search_path = pg_catalog, pg_temp;

DO $$
DECLARE
	culprit text;
BEGIN
	WITH member AS (
		SELECT classid, objid FROM pg_depend
		WHERE deptype = 'e' AND refobjid IN (SELECT oid FROM pg_extension WHERE extname IN ('vecext', 'vector'))
		UNION SELECT tableoid, oid FROM pg_proc WHERE probin = 'MODULE_PATHNAME'
	), used AS (
		TABLE member UNION SELECT refclassid, refobjid FROM pg_depend JOIN member USING (classid, objid)
	), owned (classid, objid, owner) AS (
		SELECT tableoid, oid, proowner FROM pg_proc
		UNION ALL SELECT tableoid, oid, oprowner FROM pg_operator
		UNION ALL SELECT tableoid, oid, typowner FROM pg_type
	), trusted AS (
		-- A role that a superuser has given our C functions has nothing more to gain.
		SELECT oid FROM pg_roles WHERE rolsuper
		UNION SELECT proowner FROM pg_proc WHERE proname = 'vector_in' AND probin = 'MODULE_PATHNAME'
	)
	SELECT pg_describe_object(classid, objid, 0) INTO culprit
	FROM (SELECT * FROM used WHERE classid::regclass IN ('pg_proc'::regclass, 'pg_operator'::regclass, 'pg_type'::regclass)
		EXCEPT SELECT classid, objid FROM owned WHERE owner IN (TABLE trusted)) AS untrusted
	ORDER BY 1;

	IF FOUND THEN
		RAISE insufficient_privilege USING
			MESSAGE = format('the extension contains or uses %s, whose owner is not a superuser', culprit),
			HINT = 'Remove it with ALTER EXTENSION ... DROP and rename it, or let a superuser inspect it and become its owner.';
	END IF;
END
$$;
