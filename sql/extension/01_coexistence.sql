-- A database has one set of vector types and index methods, whatever the schemas. So pgvector
-- is refused. Of our two names, vecext and vector, the first one owns all objects. The second
-- one stays empty and requires the first, which gives dumps and pg_upgrade their order.
DO $$
DECLARE
	script_path pg_catalog.text := pg_catalog.current_setting('search_path');
	holder record;
	second record;
BEGIN
	-- This runs as a superuser, and others may have put operators into the target schema.
	SET LOCAL search_path = pg_catalog, pg_temp;
	SELECT e.*, p.probin IS NOT DISTINCT FROM 'MODULE_PATHNAME' AS is_vecext INTO holder
	FROM pg_type AS t
		JOIN pg_proc AS p ON p.oid = t.typinput
		JOIN pg_depend AS d ON (d.classid, d.objid, d.deptype) = (t.tableoid, t.oid, 'e')
		JOIN pg_extension AS e ON e.oid = d.refobjid
	WHERE t.typname = 'vector' AND t.typtype = 'b'
	ORDER BY is_vecext;

	IF NOT holder.is_vecext THEN
		RAISE duplicate_object USING
			MESSAGE = format('extension "%s" already defines the type vector in this database', holder.extname),
			DETAIL = 'Both extensions define the same types, operators and index access methods.',
			HINT = CASE holder.extname WHEN 'vector' THEN 'Run vecext-adopt on this database to replace pgvector.'
				ELSE format('Use a database without extension "%s".', holder.extname) END;
	ELSIF FOUND THEN
		SELECT tableoid, * INTO STRICT second FROM pg_extension WHERE extname IN ('vecext', 'vector') AND oid <> holder.oid;
		-- A control file cannot require another extension only sometimes.
		INSERT INTO pg_depend VALUES (second.tableoid, second.oid, 0, second.tableoid, holder.oid, 0, 'n');
		-- Clients look for the types in the schema of the extension that they know.
		IF second.extnamespace <> holder.extnamespace THEN
			RAISE WARNING 'extension "%" goes into schema %, where extension "%" has its objects',
				second.extname, holder.extnamespace::regnamespace, holder.extname;
			UPDATE pg_extension SET extnamespace = holder.extnamespace WHERE oid = second.oid;
			UPDATE pg_depend SET refobjid = holder.extnamespace
			WHERE (classid, objid, refclassid) = (second.tableoid, second.oid, 'pg_namespace'::regclass);
		END IF;
	END IF;
	PERFORM set_config('search_path', script_path, true);
END
$$;

-- The parts up to 99_end.sql form one string, so that the second name can skip them.
-- It stays outside the block that runs it, because errors in PostgreSQL 18 quote that block.
SET LOCAL vecext_script.statements = $statements$;

