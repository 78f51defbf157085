-- rounding.sql: finds what may store pgvector's rounding of a result, and tries it with vecext's.

-- Functions and operators whose results may change. The catalog does not know what a body in a
-- string calls, so all of those count. Comparisons, sizes, bits and casts are exact.
CREATE TEMP VIEW inexact AS
WITH RECURSIVE found (classid, objid) AS (
	SELECT p.tableoid, p.oid FROM pg_proc AS p JOIN pg_language AS l ON l.oid = prolang
	WHERE p.oid >= 16384 AND CASE WHEN (p.tableoid, p.oid) IN (TABLE member) AND lanname IN ('c', 'internal')
		THEN prorettype <> ALL ('{bool, int, bit}'::regtype[]) AND p.oid NOT IN (SELECT castfunc FROM pg_cast)
		ELSE lanname NOT IN ('c', 'internal') AND prosqlbody IS NULL OR p.oid IN (
			SELECT objid FROM pg_depend WHERE classid = 'pg_proc'::regclass
				AND (refclassid = 'pg_class'::regclass OR (refclassid, refobjid) IN (TABLE member))) END
	UNION
	SELECT d.classid, d.objid FROM found AS f JOIN pg_depend AS d ON (refclassid, refobjid) = (f.classid, f.objid)
	WHERE d.classid IN ('pg_proc'::regclass, 'pg_operator'::regclass))
TABLE found;

CREATE TEMP VIEW computed AS
SELECT classid, objid, objsubid FROM pg_depend WHERE (refclassid, refobjid) IN (TABLE inexact);

-- Indexes of other methods that call them, in an expression or in their operator class.
CREATE TEMP VIEW computed_index AS
SELECT c.oid, c.relname, i.indrelid, i.indisvalid
FROM pg_class AS c JOIN pg_index AS i ON i.indexrelid = c.oid
WHERE c.relkind = 'i' AND c.relpersistence <> 't' AND ('pg_am'::regclass, c.relam) NOT IN (TABLE member)
	AND ((c.tableoid, c.oid, 0) IN (TABLE computed) OR i.indclass::oid[] && ARRAY(
		SELECT o.oid FROM pg_opclass AS o JOIN pg_amproc AS a ON amprocfamily = opcfamily
		WHERE (a.tableoid, a.oid, 0) IN (TABLE computed) AND (o.tableoid, o.oid) NOT IN (TABLE member)));

-- The columns of a table, and the SQL for the values that a restore gives them.
CREATE TEMP VIEW restored_column AS
SELECT attrelid AS tbl, attnum, attname, atttypid, attgenerated = 's' AS is_stored, d.oid IS NOT NULL AS is_computed,
	coalesce('(' || pg_get_expr(adbin, adrelid) || ')::' || format_type(atttypid, atttypmod), quote_ident(attname)) AS value
FROM pg_attribute LEFT JOIN pg_attrdef AS d
	ON (adrelid, adnum) = (attrelid, attnum) AND attgenerated <> '' AND (d.tableoid, d.oid, 0) IN (TABLE computed)
WHERE attnum > 0 AND NOT attisdropped;

-- Domains with such a constraint, and the types that contain them.
CREATE TEMP VIEW computed_type AS
WITH RECURSIVE found (type) AS (
	SELECT contypid FROM pg_constraint WHERE contypid <> 0 AND convalidated AND (tableoid, oid, 0) IN (TABLE computed)
	UNION
	SELECT coalesce(c.reltype, objid) FROM found JOIN pg_depend ON refclassid = 'pg_type'::regclass AND refobjid = type
		LEFT JOIN pg_class AS c ON (c.tableoid, c.oid) = (classid, objid) AND objsubid > 0
	WHERE classid = 'pg_type'::regclass OR c.reltype <> 0)
TABLE found;

-- `condition` finds the rows that are wrong now. For an index, it only calls what a build would call.
CREATE FUNCTION pg_temp.trials() RETURNS TABLE (tbl oid, kind text, object text, condition text) LANGUAGE plpgsql AS $$
#variable_conflict use_column
BEGIN
	RETURN QUERY
	SELECT conrelid, 'constraint', format('constraint %I', conname), format('NOT (%s)', pg_get_expr(conbin, conrelid))
	FROM pg_constraint WHERE contype = 'c' AND convalidated
		AND ((tableoid, oid, 0) IN (TABLE computed) OR conrelid IN (SELECT tbl FROM restored_column WHERE is_computed))
	UNION
	SELECT relid, 'constraint', 'the partition constraint', format('NOT (%s)', coalesce(pg_get_partition_constraintdef(relid), 'true'))
	FROM computed JOIN pg_partitioned_table ON classid = 'pg_class'::regclass AND objid = partrelid, pg_partition_tree(partrelid)
	UNION
	SELECT tbl, 'constraint', format('the domain in column %I', attname),
		format('num_nulls(%I::pg_catalog.text::%s) > 1', attname, atttypid::regtype)
	FROM restored_column WHERE atttypid IN (TABLE computed_type)
	UNION
	SELECT tbl, 'column', quote_ident(attname), format('%I::pg_catalog.text IS DISTINCT FROM %s::pg_catalog.text', attname, value)
	FROM restored_column WHERE is_computed AND is_stored
	UNION
	SELECT indrelid, 'index', format('index %s', index::regclass), format('CASE WHEN %s THEN num_nulls(%s) < 0 END',
		coalesce(pg_get_expr(indpred, indrelid), 'true'), coalesce(pg_get_expr(indexprs, indrelid), '0'))
	FROM step JOIN pg_index ON indexrelid = index
	WHERE action IN ('rebuild', 'reindex') AND ('pg_class'::regclass, index, 0) IN (TABLE computed);
END $$;

-- NULL for a superuser's table.
CREATE FUNCTION pg_temp.ordinary_owner(tbl oid) RETURNS name
RETURN (SELECT rolname FROM pg_class AS c JOIN pg_roles AS r ON r.oid = relowner WHERE c.oid = tbl AND NOT rolsuper);

-- The search_path for the bodies of the user's functions. An index is built with the rights of its
-- table's owner. So a superuser's table does without the schemas that ordinary roles can change.
CREATE FUNCTION pg_temp.path_for(is_superuser boolean) RETURNS text
RETURN concat_ws(', ', 'pg_catalog', (
	SELECT string_agg(quote_ident(name), ', ' ORDER BY place)
	FROM unnest(current_setting('vecext_adopt.schemas')::name[]) WITH ORDINALITY AS s (name, place)
		JOIN pg_namespace AS n ON nspname = name
	WHERE NOT is_superuser OR NOT EXISTS (
		SELECT FROM pg_roles AS r WHERE NOT rolsuper AND r.oid >= 16384
			AND (has_schema_privilege(r.oid, n.oid, 'CREATE') OR pg_has_role(r.oid, nspowner, 'MEMBER') OR r.oid IN (
				SELECT proowner FROM pg_proc WHERE pronamespace = n.oid
				UNION ALL SELECT oprowner FROM pg_operator WHERE oprnamespace = n.oid
				UNION ALL SELECT typowner FROM pg_type WHERE typnamespace = n.oid)))), 'pg_temp');

-- Returns the count of a query on pg_temp.all_rows, which is the table without its policies.
-- This parses and runs the user's code, so it does that as the table's owner, and never as a superuser.
-- Unlike SET ROLE, SECURITY DEFINER cannot be left from within. Whatever the code does is rolled back.
CREATE FUNCTION pg_temp.count_unprivileged(tbl oid, path text, query text, OUT total bigint) LANGUAGE plpgsql AS $$
DECLARE
	reader name := pg_temp.ordinary_owner(tbl);
BEGIN
	SET LOCAL session_replication_role = replica; -- spares the event triggers
	IF reader IS NULL THEN
		reader := 'vecext_adopt_' || pg_backend_pid();
		EXECUTE format('CREATE ROLE %1$I; GRANT USAGE ON SCHEMA %2$s TO %1$I', reader, (
			SELECT string_agg(DISTINCT schema::regnamespace::text, ', ')
			FROM (SELECT pronamespace FROM pg_proc UNION SELECT typnamespace FROM pg_type WHERE typtype IN ('d', 'e')) AS s (schema)));
	END IF;
	CREATE FUNCTION pg_temp.run_query(path text, query text, OUT total bigint) LANGUAGE plpgsql SECURITY DEFINER
		AS 'BEGIN PERFORM set_config(''search_path'', path, true); EXECUTE query INTO total; END';
	EXECUTE format('CREATE TEMP VIEW all_rows AS TABLE ONLY %1$s; GRANT SELECT ON all_rows TO %2$I;
		ALTER FUNCTION pg_temp.run_query OWNER TO %2$I', tbl::regclass, reader);
	SET LOCAL transaction_read_only = on;
	total := pg_temp.run_query(path, query);
	RAISE SQLSTATE 'VA001';
EXCEPTION WHEN SQLSTATE 'VA001' THEN
END $$;

CREATE FUNCTION pg_temp.count_wrong_rows(t pg_class, kind text, condition text) RETURNS bigint
RETURN pg_temp.count_unprivileged(t.oid,
	CASE WHEN kind <> 'index' THEN pg_temp.path_for(false)
		WHEN current_setting('server_version_num')::int < 170000 THEN pg_temp.path_for(pg_temp.ordinary_owner(t.oid) IS NULL)
		ELSE 'pg_catalog, pg_temp' END,
	format('SELECT count(*) FROM (SELECT %s FROM pg_temp.all_rows LIMIT %s) AS %I WHERE %s',
		CASE kind WHEN 'constraint' THEN (
			SELECT string_agg(format('%s AS %I', value, attname), ', ' ORDER BY attnum) FROM restored_column WHERE tbl = t.oid)
		ELSE '*' END,
		CASE kind WHEN 'index' THEN '100' ELSE 'ALL' END, t.relname, condition));

-- PostgreSQL computes a generated column again only if one of its inputs is assigned.
CREATE FUNCTION pg_temp.renewal(tbl oid) RETURNS text
RETURN format('UPDATE ONLY %s SET %s', tbl::regclass, (
	SELECT string_agg(DISTINCT format('%1$I = %1$I', attname), ', ')
	FROM computed JOIN pg_depend USING (classid, objid) JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid)
	WHERE classid = 'pg_attrdef'::regclass AND deptype = 'n' AND attrelid = tbl AND attidentity = ''));

CREATE PROCEDURE pg_temp.try_stored_results() LANGUAGE plpgsql AS $$
DECLARE
	trial record;
	wrong bigint;
	broken text[];
	unbuildable text[];
BEGIN
	FOR trial IN SELECT t.*, c, format('%s of %s', object, tbl::regclass) AS name
		FROM pg_temp.trials() AS t JOIN pg_class AS c ON c.oid = tbl
		WHERE relkind IN ('r', 'm') AND relispopulated AND relpersistence <> 't' ORDER BY name
	LOOP
		BEGIN
			wrong := pg_temp.count_wrong_rows(trial.c, trial.kind, trial.condition);
			IF wrong > 0 AND trial.kind = 'column' THEN
				RAISE WARNING 'generated column % keeps pgvector''s rounding in % of its rows', trial.name, wrong
					USING HINT = 'After the adoption, run: ' || pg_temp.renewal(trial.tbl);
			ELSIF wrong > 0 THEN
				broken := broken || format('%s (rows: %s)', trial.name, wrong);
			END IF;
		EXCEPTION
		WHEN lock_not_available OR transaction_rollback THEN
			RAISE;
		WHEN check_violation THEN
			broken := broken || format('%s (%s)', trial.name, SQLERRM);
		WHEN OTHERS OR assert_failure THEN
			IF trial.kind = 'index' AND SQLSTATE IN ('42883', '42704', '42P01') THEN -- an unknown name
				unbuildable := unbuildable || format('%s (%s)', trial.name, SQLERRM);
			ELSE
				RAISE WARNING '% could not be checked: %', trial.name, SQLERRM;
			END IF;
		END;
	END LOOP;
	IF broken IS NOT NULL THEN
		RAISE 'with vecext''s rounding, stored rows would violate %', array_to_string(broken, ', ')
			USING HINT = 'Give the limits a tolerance, or change those rows.';
	ELSIF unbuildable IS NOT NULL THEN
		RAISE 'a function would fail in the build of %', array_to_string(unbuildable, ', ')
			USING HINT = 'Qualify the names in its body, or use ALTER FUNCTION ... SET search_path.';
	END IF;
END $$;

