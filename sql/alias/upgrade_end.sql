
-- upgrade_end.sql: ends the string that upgrade_head.sql began.
$statements$;

DO $$
DECLARE
	statements pg_catalog.text := pg_catalog.current_setting('vecext_script.statements');
	holder record;
	hint pg_catalog.text;
BEGIN
	SELECT e.oid, e.extname INTO holder
	FROM pg_catalog.pg_proc AS p
		JOIN pg_catalog.pg_depend AS d ON (d.classid, d.objid, d.deptype) = (p.tableoid, p.oid, 'e')
		JOIN pg_catalog.pg_extension AS e ON e.oid = d.refobjid
	WHERE p.proname = 'vector_in' AND p.probin = 'MODULE_PATHNAME';

	IF NOT FOUND THEN
		RAISE object_not_in_prerequisite_state USING MESSAGE = 'extension "vector" of this database is still pgvector',
			HINT = 'Run vecext-adopt on this database.';
	ELSIF holder.extname = 'vector' THEN
		EXECUTE statements;
	ELSE
		-- PostgreSQL has just reset the requirements to those of the control file.
		INSERT INTO pg_catalog.pg_depend
		SELECT tableoid, oid, 0, tableoid, holder.oid, 0, 'n' FROM pg_catalog.pg_extension WHERE extname = 'vector';
	END IF;
EXCEPTION WHEN OTHERS THEN
	-- The original error would quote the whole string.
	GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
	RAISE USING ERRCODE = SQLSTATE, MESSAGE = SQLERRM, HINT = coalesce(nullif(hint, ''), 'Nothing was updated.');
END
$$;
