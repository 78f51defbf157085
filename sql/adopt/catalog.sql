-- catalog.sql: the first and the last step of vecext-adopt, as temporary objects of its session.
-- Each is one transaction that blocks no read or write.

CREATE TEMP VIEW installed AS
SELECT e.oid, e.extname, e.extversion, e.extnamespace::regnamespace AS home, t.oid AS type, t.typowner, t.typstorage,
	p.probin AS library, p.prosrc = 'vecext_vector_in' AS is_vecext
FROM pg_type AS t
	JOIN pg_proc AS p ON p.oid = t.typinput
	JOIN pg_depend AS d ON (d.classid, d.objid, d.deptype) = (t.tableoid, t.oid, 'e')
	JOIN pg_extension AS e ON e.oid = d.refobjid
WHERE t.typname = 'vector' AND e.extname IN ('vector', 'vecext');

CREATE TEMP VIEW member AS
SELECT classid, objid FROM pg_depend WHERE deptype = 'e' AND refobjid = (SELECT oid FROM installed);

CREATE TEMP VIEW old_method AS SELECT * FROM pg_am WHERE amname IN ('pgvector_hnsw', 'pgvector_ivfflat');

CREATE TEMP VIEW old_function AS
SELECT * FROM pg_proc WHERE proname ^@ 'pgvector_' AND (tableoid, oid) IN (TABLE member);

CREATE PROCEDURE pg_temp.switch_catalog(final_name name) LANGUAGE plpgsql AS $$
DECLARE
	pgvector record;
	old_objects oid[] := ARRAY(SELECT objid FROM member);
BEGIN
	SELECT * INTO STRICT pgvector FROM installed;
	IF pgvector.is_vecext THEN
		CALL pg_temp.retire_without_library();
		RETURN;
	END IF;
	CALL pg_temp.require_known_version();
	CALL pg_temp.require_no_additions();
	CALL pg_temp.set_methods_aside();
	CALL pg_temp.require_no_dependents();
	CALL pg_temp.retire_without_library();
	CALL pg_temp.replace_objects();
	CALL pg_temp.require_no_callers(pgvector.library);
	CALL pg_temp.require_no_namesakes(old_objects);
	CALL pg_temp.move_grants();
	CALL pg_temp.store_uncompressed();
	CALL pg_temp.name_extension(final_name);
	-- A hypertable's rows are in its chunks, which have their own indexes.
	EXECUTE pg_temp.listing(ARRAY(SELECT oid FROM computed_index WHERE indrelid NOT IN (SELECT pg_temp.hypertables())));
	PERFORM pg_temp.creation(o, '') FROM old_index AS o WHERE is_wanted; -- may refuse
	CALL pg_temp.try_stored_results();
END $$;

CREATE PROCEDURE pg_temp.require_known_version() LANGUAGE plpgsql AS $$
DECLARE
	version text := extversion FROM installed;
BEGIN
	IF version !~ '^0\.(4\.[0-4]|5\.[01]|6\.[0-2]|7\.[0-4]|8\.[0-7])$' THEN
		RAISE 'pgvector % is unknown; versions 0.4.0 to 0.8.7 can be adopted', version
			USING HINT = 'Update an older pgvector first. For a newer one, update vecext or move the data with pg_dump.';
	END IF;
	IF NOT EXISTS (SELECT FROM pg_available_extensions AS e, pg_extension_update_paths(e.name)
		WHERE e.name = 'vecext' AND source = 'pgvector' AND target = e.default_version AND path IS NOT NULL)
	THEN
		RAISE 'vecext 0.3.0 or later is not installed on the server';
	END IF;
END $$;

-- The extension's owner can add objects to it. A replaced one would stay that role's, even as a C function.
CREATE PROCEDURE pg_temp.require_no_additions() LANGUAGE plpgsql AS $$
DECLARE
	additions text := string_agg(pg_describe_object(classid, objid, 0), ', ')
		FROM member JOIN pg_shdepend USING (classid, objid) JOIN pg_roles AS r ON r.oid = refobjid
			JOIN pg_database AS d ON d.oid = dbid AND datname = current_database()
		WHERE deptype = 'o' AND NOT rolsuper AND r.oid <> (SELECT typowner FROM installed);
BEGIN
	IF additions IS NOT NULL THEN
		RAISE 'these members of pgvector belong to an ordinary role: %', additions
			USING HINT = 'Remove added objects with ALTER EXTENSION vector DROP. Give pgvector''s own to a superuser.';
	END IF;
END $$;

-- The old indexes go on working, under other names for their methods and for what only they call.
CREATE PROCEDURE pg_temp.set_methods_aside() LANGUAGE sql AS $$
	UPDATE pg_am SET amname = 'pgvector_' || amname WHERE amname IN ('hnsw', 'ivfflat') AND (tableoid, oid) IN (TABLE member);
	UPDATE pg_proc SET proname = 'pgvector_' || proname
	WHERE proname ~ '^(hnsw|ivfflat)(handler|_(bit|halfvec|sparsevec)_support)$' AND (tableoid, oid) IN (TABLE member);
$$;

CREATE PROCEDURE pg_temp.require_no_dependents() LANGUAGE plpgsql AS $$
DECLARE
	dependents text;
BEGIN
	SELECT string_agg(type || ' ' || replace(identity, ' USING pgvector_', ' USING '), ', ') INTO dependents
	FROM (
		SELECT tableoid, oid FROM pg_opclass WHERE opcmethod IN (SELECT oid FROM old_method)
		UNION SELECT tableoid, oid FROM pg_opfamily WHERE opfmethod IN (SELECT oid FROM old_method)
		UNION SELECT tableoid, oid FROM pg_am WHERE amhandler IN (SELECT oid FROM old_function)
		UNION SELECT classid, objid FROM pg_depend
			WHERE deptype = 'n' AND refclassid = 'pg_class'::regclass AND refobjid IN (SELECT oid FROM old_index)
		EXCEPT TABLE member) AS d (catalog, object), pg_identify_object(catalog, object, 0);
	IF dependents IS NOT NULL THEN
		RAISE 'these objects depend on an index or index method of pgvector: %', dependents
			USING HINT = 'Drop them, and create them again after the adoption.';
	END IF;
END $$;

-- A retired index misses changes, so there is no way back from this.
CREATE PROCEDURE pg_temp.retire_without_library() LANGUAGE plpgsql AS $$
BEGIN
	PERFORM pg_indexam_has_property(oid, 'can_order') FROM old_method; -- calls the handlers
EXCEPTION WHEN undefined_file OR undefined_function OR object_not_in_prerequisite_state OR internal_error THEN
	UPDATE pg_proc SET probin = '$libdir/vecext', prosrc = 'vecext_retired_handler'
	WHERE oid IN (SELECT amhandler FROM old_method);
	-- Older sessions may still have pgvector in memory and write these indexes. They find the library
	-- by its full path even without the file. Without operators, they cannot search the indexes.
	UPDATE pg_proc SET probin = (SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR') || '/vector.'
		|| CASE WHEN version() ~ 'darwin' AND current_setting('server_version_num')::int >= 160000 THEN 'dylib' ELSE 'so' END
	WHERE oid IN (SELECT oid FROM old_function EXCEPT SELECT amhandler FROM old_method);
	WITH gone AS (DELETE FROM pg_amop WHERE amopmethod IN (SELECT oid FROM old_method) RETURNING tableoid, oid)
	DELETE FROM pg_depend WHERE (classid, objid) IN (TABLE gone);
END $$;

-- The script compares descriptions of objects, so they must be in English.
CREATE PROCEDURE pg_temp.replace_objects() LANGUAGE plpgsql SET lc_messages = 'C' AS $$
DECLARE
	operator text := current_setting('role');
BEGIN
	DELETE FROM pg_description WHERE (classoid, objoid) IN (TABLE member) AND classoid <> 'pg_class'::regclass;
	UPDATE pg_extension SET extname = 'vecext', extversion = 'pgvector' WHERE extname = 'vector';
	-- New objects get the owner of the old ones, if that role may still create them.
	PERFORM set_config('role', rolname, true) FROM installed JOIN pg_roles AS r ON r.oid = typowner WHERE rolsuper;
	ALTER EXTENSION vecext UPDATE;
	PERFORM set_config('role', operator, true);
END $$;

CREATE PROCEDURE pg_temp.require_no_callers(old_library text) LANGUAGE plpgsql AS $$
DECLARE
	callers text := string_agg(oid::regprocedure::text, ', ') FROM pg_proc
		WHERE probin IN (old_library, 'vector') AND oid NOT IN (SELECT oid FROM old_function);
BEGIN
	IF callers IS NOT NULL THEN
		RAISE 'vecext has no replacement for these functions of pgvector''s library: %', callers;
	END IF;
END $$;

CREATE FUNCTION pg_temp.argument_counts(f pg_proc) RETURNS int4range
RETURN int4range(f.pronargs - f.pronargdefaults, CASE f.provariadic WHEN 0 THEN f.pronargs END, '[]');

-- Whether a value may fit both types.
CREATE FUNCTION pg_temp.are_akin(own oid, other oid) RETURNS boolean
RETURN EXISTS (SELECT FROM pg_type AS t WHERE t.oid = other AND (own IN (other, typbasetype) OR typtype = 'p'))
	OR EXISTS (SELECT FROM pg_cast WHERE castcontext = 'i' AND (castsource, casttarget) IN ((own, other), (other, own)));

-- A new object could win where the application means its own, or make that name ambiguous.
-- Each session chooses its search_path, so all schemas count.
CREATE PROCEDURE pg_temp.require_no_namesakes(old_objects oid[]) LANGUAGE plpgsql AS $$
DECLARE
	added oid[] := ARRAY(SELECT objid FROM member EXCEPT SELECT unnest(old_objects));
	namesakes text;
BEGIN
	SELECT string_agg(pg_describe_object(catalog, object, 0), ', ' ORDER BY object) INTO namesakes
	FROM (
		SELECT o.tableoid, o.oid, o.pronamespace FROM pg_proc AS n JOIN pg_proc AS o USING (proname)
		WHERE n.oid = ANY (added) AND pg_temp.argument_counts(n) && pg_temp.argument_counts(o)
			-- Only a literal fits a new type, and it has fitted pgvector's function of that name too.
			AND NOT (n.proargtypes::oid[] && added AND proname IN (SELECT proname FROM pg_proc WHERE oid = ANY (old_objects)))
		UNION
		SELECT o.tableoid, o.oid, o.oprnamespace FROM pg_operator AS n JOIN pg_operator AS o USING (oprname)
		WHERE n.oid = ANY (added) AND NOT ARRAY[n.oprleft, n.oprright] && added
			AND pg_temp.are_akin(n.oprleft, o.oprleft) AND pg_temp.are_akin(n.oprright, o.oprright)
		UNION
		SELECT o.tableoid, o.oid, o.typnamespace FROM pg_type AS n JOIN pg_type AS o USING (typname)
		WHERE n.oid = ANY (added) AND n.typelem = 0) AS o (catalog, object, schema)
	WHERE (catalog, object) NOT IN (TABLE member) AND schema::regnamespace::text !~ '^pg_';
	IF namesakes IS NOT NULL THEN
		RAISE 'vecext has objects with the same names as these: %', namesakes
			USING DETAIL = 'SQL that uses them could get vecext''s instead.', HINT = 'Rename them.';
	END IF;
END $$;

-- From the functions that were set aside to their successors. All others have kept their grants.
CREATE PROCEDURE pg_temp.move_grants() LANGUAGE plpgsql AS $$
DECLARE
	catalog CONSTANT oid := 'pg_proc'::regclass;
	database CONSTANT oid := oid FROM pg_database WHERE datname = current_database();
	f record;
BEGIN
	FOR f IN SELECT o.*, n.oid AS successor FROM old_function AS o JOIN pg_proc AS n
		ON ('pgvector_' || n.proname, n.proargtypes, n.pronamespace) = (o.proname, o.proargtypes, o.pronamespace)
	LOOP
		UPDATE pg_proc SET proacl = f.proacl, proowner = f.proowner WHERE oid = f.successor;
		UPDATE pg_proc SET proacl = NULL WHERE oid = f.oid;
		DELETE FROM pg_shdepend WHERE (dbid, classid, objid) = (database, catalog, f.successor);
		UPDATE pg_shdepend SET objid = f.successor WHERE (dbid, classid, objid) = (database, catalog, f.oid);
		DELETE FROM pg_init_privs WHERE (classoid, objoid) = (catalog, f.successor);
		UPDATE pg_init_privs SET objoid = f.successor WHERE (classoid, objoid) = (catalog, f.oid);
	END LOOP;
END $$;

-- Before 0.6.0, pgvector tried to compress vectors. The change affects only new values.
CREATE PROCEDURE pg_temp.store_uncompressed() LANGUAGE sql AS $$
	WITH RECURSIVE with_domains AS (
		SELECT type FROM installed WHERE typstorage = 'x'
		UNION SELECT oid FROM pg_type JOIN with_domains ON typbasetype = type),
	types AS (UPDATE pg_type SET typstorage = 'e' WHERE oid IN (TABLE with_domains))
	UPDATE pg_attribute SET attstorage = 'e' WHERE attstorage = 'x' AND atttypid IN (TABLE with_domains);
$$;

-- The server may still have pgvector's control file, so the alias's version and comment are repeated here.
CREATE PROCEDURE pg_temp.name_extension(final_name name) LANGUAGE sql AS $$
	UPDATE pg_extension SET extname = 'vector', extversion = '0.8.6' WHERE extname = 'vecext' AND final_name = 'vector';
	UPDATE pg_description
	SET description = CASE final_name WHEN 'vector' THEN 'vecext under pgvector''s name: ' ELSE '' END ||
		(SELECT comment FROM pg_available_extensions WHERE name = 'vecext')
	WHERE classoid = 'pg_extension'::regclass AND objoid = (SELECT oid FROM installed)
		AND description ~ '^vector data type and ivfflat (access method|and hnsw access methods)$';
$$;

-- Nothing cascades, so an index that has appeared meanwhile stops this.
CREATE PROCEDURE pg_temp.drop_old_methods() LANGUAGE plpgsql AS $$
DECLARE
	object text;
BEGIN
	-- A session that had a partitioned index open at its conversion has reloaded only a part of it.
	UPDATE pg_class SET relam = relam WHERE relkind = 'I' AND ('pg_am'::regclass, relam) IN (TABLE member);
	FOR object IN
		SELECT type || ' ' || identity FROM (
			SELECT 1, tableoid, oid FROM pg_opclass WHERE opcmethod IN (SELECT oid FROM old_method)
			UNION ALL SELECT 2, tableoid, oid FROM pg_opfamily WHERE opfmethod IN (SELECT oid FROM old_method)
			UNION ALL SELECT 3, 'pg_am'::regclass, oid FROM old_method
			UNION ALL SELECT 4, 'pg_proc'::regclass, oid FROM old_function
		) AS o (turn, catalog, id), pg_identify_object(catalog, id, 0) ORDER BY turn
	LOOP
		EXECUTE format('ALTER EXTENSION %I DROP %2$s; DROP %2$s', (SELECT extname FROM installed), object);
	END LOOP;
END $$;

