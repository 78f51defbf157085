
-- 99_end.sql: ends the string that 01_coexistence.sql began. The first of our two names runs it.
$statements$;

DO $$
DECLARE
	script_path pg_catalog.text := pg_catalog.current_setting('search_path');
	statements pg_catalog.text := pg_catalog.current_setting('vecext_script.statements');
	holder pg_catalog.name;
	detail pg_catalog.text;
BEGIN
	SET LOCAL search_path = pg_catalog, pg_temp;
	SELECT e.extname INTO holder
	FROM pg_catalog.pg_proc AS p
		JOIN pg_catalog.pg_depend AS d ON (d.classid, d.objid, d.deptype) = (p.tableoid, p.oid, 'e')
		JOIN pg_catalog.pg_extension AS e ON e.oid = d.refobjid
	WHERE p.proname = 'vector_in' AND p.probin = 'MODULE_PATHNAME';

	IF NOT FOUND THEN
		BEGIN
			PERFORM set_config('search_path', script_path, true);
			EXECUTE statements;
		EXCEPTION WHEN OTHERS THEN
			-- The original error would quote the whole string.
			GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
			RAISE USING ERRCODE = SQLSTATE, MESSAGE = pg_catalog.concat_ws(': ', SQLERRM, nullif(detail, ''));
		END;
	ELSIF holder = 'vector' AND EXISTS (
		SELECT (pg_catalog.regexp_matches(statements, '^CREATE FUNCTION (\w+)', 'gn'))[1]::name
		EXCEPT SELECT proname FROM pg_catalog.pg_proc)
	THEN
		RAISE object_not_in_prerequisite_state USING
			MESSAGE = 'extension "vector" has the objects of an older vecext',
			HINT = 'First run: ALTER EXTENSION vector UPDATE TO ''latest''; ALTER EXTENSION vector UPDATE;';
	END IF;
END
$$;
