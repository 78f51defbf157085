-- 80_payload.sql: what 0.2.0 changes in payload filters and their indexes.

DO $$
DECLARE
	script_path pg_catalog.text := pg_catalog.current_setting('search_path');
	operators oid[] := ARRAY['~@(jsonb, jsonb)', '@~@(jsonb, jsonb)']::regoperator[];
	functions oid[] := ARRAY['payload_match(jsonb, jsonb, jsonb)', 'payload_satisfies(jsonb, jsonb)',
		'payload_test(jsonb, text, text, jsonb, jsonb)']::regprocedure[];
	indexes regclass[];
	outdated regclass;
BEGIN
	IF NOT EXISTS (SELECT FROM pg_catalog.pg_amop
		WHERE amopopr OPERATOR(pg_catalog.=) '@~@(jsonb, jsonb)'::regoperator AND amopstrategy OPERATOR(pg_catalog.=) 3) THEN
		RETURN;
	END IF;

	-- As "equal", @~@ made the planner take one filter for implied by another.
	ALTER OPERATOR FAMILY payload_implication USING btree DROP OPERATOR 3 (jsonb, jsonb);
	ALTER OPERATOR FAMILY payload_implication USING btree ADD OPERATOR 1 @~@ (jsonb, jsonb);

	-- Partial indexes and expression indexes store results of functions that were corrected
	-- (src/payload/payload_outdated.h). A user's function may call them; a body that is a string
	-- has no dependencies, so its text is searched.
	SET LOCAL search_path = pg_catalog, pg_temp;
	indexes := ARRAY(
		WITH RECURSIVE corrected (class, object, name) AS (
			SELECT tableoid, oid, oprname FROM pg_catalog.pg_operator WHERE oid = ANY (operators)
			UNION
			SELECT tableoid, oid, proname FROM pg_catalog.pg_proc WHERE oid = ANY (functions)
			UNION
			SELECT p.tableoid, p.oid, p.proname FROM corrected, pg_catalog.pg_proc p
			WHERE p.oid >= 16384::oid AND p.probin IS NULL AND (
				pg_catalog.strpos(pg_catalog.lower(p.prosrc), pg_catalog.lower(name::text)) > 0 OR
				EXISTS (SELECT FROM pg_catalog.pg_depend WHERE (classid, objid, refclassid, refobjid) = (p.tableoid, p.oid, class, object))))
		SELECT DISTINCT c.oid
		FROM corrected JOIN pg_catalog.pg_depend d ON (d.refclassid, d.refobjid) = (class, object)
			JOIN pg_catalog.pg_class c ON (d.classid, d.objid) = (c.tableoid, c.oid)
		WHERE c.relkind = 'i' AND NOT pg_catalog.pg_is_other_temp_schema(c.relnamespace));
	PERFORM set_config('search_path', script_path, true);

	-- PostgreSQL runs an index's functions as the owner of its table.
	FOREACH outdated IN ARRAY indexes LOOP
		BEGIN
			EXECUTE pg_catalog.format('REINDEX INDEX %s', outdated);
		EXCEPTION WHEN syntax_error_or_access_rule_violation THEN
			RAISE EXCEPTION 'could not rebuild index %: %', outdated, SQLERRM USING ERRCODE = SQLSTATE,
				HINT = 'Set search_path on the functions that the index calls, or drop the index and create it again after the update.';
		END;
	END LOOP;
END $$;

-- what the planner makes of a nested condition that several indexes answer: src/payload/payload_nested.h

CREATE OR REPLACE FUNCTION payload_nested_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_payload_nested_support' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION payload_recheck(payload jsonb, query jsonb) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_satisfies' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 10 SUPPORT payload_nested_support;

COMMENT ON FUNCTION payload_recheck(jsonb, jsonb) IS 'for the planner: ~@ without an index';

CREATE OR REPLACE FUNCTION payload_lookup(payload jsonb, query jsonb, field text, slot integer) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_payload_lookup' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE SUPPORT payload_nested_support;

COMMENT ON FUNCTION payload_lookup(jsonb, jsonb, text, integer) IS 'for the planner: gives one field of a nested condition to its index';
