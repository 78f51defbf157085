
-- end.sql: ends the string that head.sql began.
$statements$;

DO $$
DECLARE
	script_path pg_catalog.text := pg_catalog.current_setting('search_path');
	statements pg_catalog.text := pg_catalog.current_setting('vecext_script.statements');
	holder record;
	detail pg_catalog.text;
	hint pg_catalog.text;
BEGIN
	SET LOCAL search_path = pg_catalog, pg_temp;
	SELECT e.oid, e.extname INTO holder
	FROM pg_proc AS p
		JOIN pg_depend AS d ON (d.classid, d.objid, d.deptype) = (p.tableoid, p.oid, 'e')
		JOIN pg_extension AS e ON e.oid = d.refobjid
	WHERE p.proname = 'vector_in' AND p.probin = 'MODULE_PATHNAME';

	IF NOT FOUND THEN
		RAISE object_not_in_prerequisite_state USING MESSAGE = 'extension "vector" of this database is still pgvector',
			HINT = 'Run vecext-adopt on this database.';
	ELSIF holder.extname = '@NAME@' THEN
		PERFORM set_config('search_path', script_path, true);
		EXECUTE statements;
	ELSE
		-- PostgreSQL has just reset the requirements to those of the control file.
		INSERT INTO pg_depend SELECT tableoid, oid, 0, tableoid, holder.oid, 0, 'n' FROM pg_extension WHERE extname = '@NAME@';
	END IF;
EXCEPTION WHEN OTHERS THEN
	-- The rollback has restored the script's path. The original error would quote the whole string.
	SET LOCAL search_path = pg_catalog, pg_temp;
	GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL, hint = PG_EXCEPTION_HINT;
	RAISE USING ERRCODE = SQLSTATE, MESSAGE = concat_ws(': ', SQLERRM, nullif(detail, '')),
		HINT = coalesce(nullif(hint, ''), 'Nothing was updated.');
END
$$;
