-- indexes.sql: the steps of vecext-adopt that replace indexes. Names hold their state:
-- vecext_adopt_new_OID will replace the index with that OID, and vecext_adopt_old_OID was replaced.
-- No concurrent step takes more than SHARE UPDATE EXCLUSIVE on a table, so neither it nor its wait blocks a write.

CREATE TEMP VIEW old_index AS
SELECT c.oid, c.relname, c.relkind, c.relpersistence, i.indrelid,
	'vecext_adopt_new_' || c.oid AS new_name,
	(SELECT n.oid FROM pg_class AS n JOIN pg_index AS ni ON ni.indexrelid = n.oid
		WHERE n.relname = ('vecext_adopt_new_' || c.oid)::name AND ni.indrelid = i.indrelid) AS replacement,
	i.indisvalid OR c.relispartition AS is_wanted
FROM pg_class AS c JOIN old_method AS m ON m.oid = c.relam JOIN pg_index AS i ON i.indexrelid = c.oid;

-- From builds that were interrupted, or whose old index has been dropped since.
CREATE TEMP VIEW leftover AS
SELECT c.oid, i.indrelid FROM pg_class AS c JOIN pg_index AS i ON i.indexrelid = c.oid
WHERE c.relname ~ '^vecext_adopt_new_\d+$' AND ('pg_am'::regclass, c.relam) IN (TABLE member)
	AND NOT (i.indisvalid AND c.relname::text IN (SELECT new_name FROM old_index))
UNION ALL
SELECT oid, indrelid FROM computed_index WHERE NOT indisvalid AND relname ~ '_cc(new|old)\d*$';

-- The computed indexes that are still to be rebuilt. REINDEX CONCURRENTLY gives an index a new OID,
-- which strikes it from this list.
CREATE FUNCTION pg_temp.listed() RETURNS oid[] STABLE
RETURN (SELECT obj_description(oid, 'pg_am')::oid[] FROM old_method WHERE amname = 'pgvector_ivfflat');

CREATE FUNCTION pg_temp.listing(indexes oid[]) RETURNS text
RETURN format('COMMENT ON ACCESS METHOD pgvector_ivfflat IS %L', indexes);

-- Any role could make a view with the name of TimescaleDB's table.
CREATE FUNCTION pg_temp.hypertables() RETURNS SETOF oid STABLE LANGUAGE plpgsql AS $$
DECLARE
	catalog oid := to_regclass('_timescaledb_catalog.hypertable');
BEGIN
	IF catalog IS NOT NULL AND pg_temp.ordinary_owner(catalog) IS NULL
		AND (SELECT rolsuper FROM pg_namespace JOIN pg_roles AS r ON r.oid = nspowner WHERE nspname = '_timescaledb_catalog')
	THEN
		RETURN QUERY SELECT format('%I.%I', schema_name, table_name)::regclass::oid FROM _timescaledb_catalog.hypertable;
	END IF;
END $$;

-- Shows the event triggers a DROP INDEX. With CONCURRENTLY, it fails if they write before it.
-- The caller's transaction must not have written yet.
CREATE FUNCTION pg_temp.has_writing_trigger(OUT has_written boolean) LANGUAGE plpgsql AS $$
BEGIN
	DROP INDEX IF EXISTS pg_temp.vecext_adopt_absent;
	has_written := pg_current_xact_id_if_assigned() IS NOT NULL;
	RAISE SQLSTATE 'VA001';
EXCEPTION WHEN SQLSTATE 'VA001' THEN
END $$;

-- What is left to do. The tool always takes the first step. It finishes one index before it builds
-- the next, to save disk space. TimescaleDB replaces the indexes of chunks with their hypertable's.
-- `obstacle` says why the step cannot be concurrent.
CREATE TEMP VIEW step AS
SELECT array_position('{drop unfinished, drop, drop invalid, convert, swap, reindex, rebuild}', action)
		+ CASE WHEN obstacle IS NOT NULL AND current_setting('vecext_adopt.blocking') = 'never' THEN 10 ELSE 0 END
		+ is_chunk::int AS turn,
	steps.*, obstacle
FROM (
	SELECT oid, indrelid, 'drop unfinished' FROM leftover
	UNION ALL
	SELECT oid, indrelid, CASE
		WHEN relkind = 'I' THEN 'convert'
		WHEN relname = 'vecext_adopt_old_' || oid THEN 'drop'
		WHEN NOT is_wanted THEN 'drop invalid'
		WHEN replacement IS NULL THEN 'rebuild'
		ELSE 'swap' END
	FROM old_index WHERE relpersistence <> 't'
	UNION ALL
	SELECT oid, indrelid, 'reindex' FROM computed_index WHERE indisvalid AND oid IN (SELECT unnest(pg_temp.listed()))
) AS steps (index, tbl, action),
LATERAL (SELECT action = 'rebuild' AND tbl IN (SELECT inhrelid FROM pg_inherits WHERE inhparent IN (SELECT pg_temp.hypertables()))) AS c (is_chunk),
LATERAL (SELECT CASE
	WHEN action IN ('convert', 'swap') THEN NULL
	WHEN is_chunk OR tbl IN (SELECT pg_temp.hypertables()) THEN 'it belongs to a hypertable'
	WHEN (SELECT indisexclusion FROM pg_index WHERE indexrelid = index) THEN 'it belongs to an exclusion constraint'
	WHEN action ^@ 'drop' AND current_setting('vecext_adopt.has_writing_trigger')::boolean THEN 'an event trigger writes first'
	END) AS o (obstacle);

CREATE FUNCTION pg_temp.is_blocking(s step) RETURNS boolean
RETURN s.action NOT IN ('convert', 'swap') AND (s.obstacle IS NOT NULL OR current_setting('vecext_adopt.blocking') = 'always');

CREATE FUNCTION pg_temp.describe(s step) RETURNS text
RETURN format('%s index %s on %s%s', s.action, s.index::regclass, s.tbl::regclass,
	CASE WHEN pg_temp.is_blocking(s) THEN ', which blocks the table' END);

CREATE PROCEDURE pg_temp.require_no_obstacles() LANGUAGE plpgsql AS $$
DECLARE
	obstacles text := string_agg(format('%s (%s)', index::regclass, obstacle), ', ' ORDER BY index) FROM step WHERE obstacle IS NOT NULL;
BEGIN
	IF current_setting('vecext_adopt.blocking') <> 'never' THEN
		RETURN;
	ELSIF current_setting('vecext_adopt.has_writing_trigger')::boolean AND EXISTS (SELECT FROM old_index WHERE relkind = 'i') THEN
		RAISE 'indexes cannot be dropped concurrently, because one of these event triggers writes: %',
			(SELECT string_agg(quote_ident(evtname), ', ') FROM pg_event_trigger
				WHERE evtevent = 'ddl_command_start' AND evtenabled <> 'D' AND evtname <> 'vecext_command_start')
			USING HINT = 'Disable it during the adoption, or use --blocking=needed.';
	ELSIF obstacles IS NOT NULL THEN
		RAISE 'these indexes cannot be replaced concurrently: %', obstacles USING HINT = 'Use --blocking=needed.';
	END IF;
END $$;

-- An event trigger may refuse the commands of the steps.
CREATE PROCEDURE pg_temp.try_commands() LANGUAGE plpgsql AS $$
BEGIN
	CREATE TEMP TABLE vecext_adopt_trial (id int);
	CREATE INDEX vecext_adopt_new ON vecext_adopt_trial (id);
	ALTER INDEX vecext_adopt_new RENAME TO vecext_adopt_old;
	REINDEX INDEX vecext_adopt_old;
	DROP INDEX vecext_adopt_old;
	RAISE SQLSTATE 'VA001';
EXCEPTION WHEN SQLSTATE 'VA001' THEN
END $$;

CREATE FUNCTION pg_temp.tablespace_of(index oid) RETURNS text
RETURN coalesce((SELECT spcname FROM pg_class AS c JOIN pg_tablespace AS t ON t.oid = reltablespace WHERE c.oid = index), '');

-- Names can contain anything, so the head of the old definition is cut off by its length.
-- The superuser parses the result, and a literal that contains a domain would run that domain's constraints.
CREATE FUNCTION pg_temp.creation(o old_index, manner text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	container regtype := min(t.oid)
		FROM pg_index, regexp_matches(concat(indexprs, indpred), ':consttype (\d+)', 'g') AS literal
			JOIN pg_type AS t ON t.oid = literal[1]::oid JOIN pg_type AS part ON part.oid IN (t.oid, t.typelem)
		WHERE indexrelid = o.oid AND part.oid >= 16384 AND part.typtype NOT IN ('b', 'e');
BEGIN
	IF container IS NOT NULL THEN
		RAISE 'index % has a literal of type %, whose input could run code as a superuser', o.oid::regclass, container
			USING HINT = 'Drop the index, and let its owner create it again after the adoption.';
	END IF;
	RETURN format('CREATE INDEX %s %I ON %s USING %s', manner, o.new_name, o.indrelid::regclass,
		substr(pg_get_indexdef(o.oid), 1 + length(format('CREATE INDEX %I ON %s USING pgvector_', o.relname, o.indrelid::regclass))));
END $$;

-- The statements of a step, to be sent one by one.
CREATE FUNCTION pg_temp.statements(s step) RETURNS text[] LANGUAGE sql AS $$
	SELECT CASE
	WHEN s.action IN ('convert', 'swap') THEN ARRAY[format('CALL pg_temp.%s(%s)', s.action, s.index)]
	WHEN s.obstacle IS NOT NULL AND current_setting('vecext_adopt.blocking') = 'never' THEN '{CALL pg_temp.require_no_obstacles()}'
	WHEN s.action ^@ 'drop' THEN ARRAY[format('DROP INDEX %s IF EXISTS %s', manner, s.index::regclass)]
	ELSE ARRAY[
		format('SET default_tablespace = %L', pg_temp.tablespace_of(s.index)),
		format('SELECT WHERE set_config(%L, %L, false) IS NULL', 'search_path', pg_temp.path_for(pg_temp.ordinary_owner(s.tbl) IS NULL)),
		CASE WHEN s.action = 'rebuild' THEN (SELECT pg_temp.creation(o, manner) FROM old_index AS o WHERE oid = s.index)
			WHEN manner <> '' THEN format('REINDEX INDEX CONCURRENTLY %s', s.index::regclass)
			ELSE format('REINDEX INDEX %s; %s', s.index::regclass, pg_temp.listing(array_remove(pg_temp.listed(), s.index))) END]
	END
	FROM (SELECT CASE WHEN pg_temp.is_blocking(s) THEN '' ELSE 'CONCURRENTLY' END) AS m (manner)
$$;

-- Dropping a partitioned index would lock all partitions. It has no pages, so it changes its method instead.
CREATE PROCEDURE pg_temp.convert(index oid) LANGUAGE plpgsql AS $$
DECLARE
	successor record;
BEGIN
	SELECT n.oid, n.opcmethod, i.indrelid INTO STRICT successor
	FROM pg_index AS i
		JOIN pg_opclass AS o ON o.oid = i.indclass[0]
		JOIN old_method AS om ON om.oid = o.opcmethod
		JOIN pg_am AS nm ON 'pgvector_' || nm.amname = om.amname
		JOIN pg_opclass AS n ON (n.opcmethod, n.opcname, n.opcnamespace) = (nm.oid, o.opcname, o.opcnamespace)
	WHERE i.indexrelid = index;
	EXECUTE format('LOCK TABLE ONLY %s IN SHARE UPDATE EXCLUSIVE MODE', successor.indrelid::regclass);
	WITH method AS (UPDATE pg_class SET relam = successor.opcmethod WHERE oid = index)
	UPDATE pg_index SET indclass = successor.oid::text::oidvector WHERE indexrelid = index;
	UPDATE pg_depend SET refobjid = successor.oid
	WHERE classid = 'pg_class'::regclass AND objid = index AND refclassid = 'pg_opclass'::regclass;
END $$;

-- The replacement gets the name, comment, statistics target and parent, as in REINDEX CONCURRENTLY.
-- Renaming comes first, because it locks both indexes against other DDL.
CREATE PROCEDURE pg_temp.swap(index oid) LANGUAGE plpgsql AS $$
DECLARE
	o old_index;
BEGIN
	SELECT * INTO STRICT o FROM old_index WHERE oid = index;
	EXECUTE format('ALTER INDEX %s RENAME TO %I', o.oid::regclass, 'vecext_adopt_old_' || o.oid);
	EXECUTE format('ALTER INDEX %s RENAME TO %I', o.replacement::regclass, o.relname);
	UPDATE pg_description SET objoid = o.replacement WHERE classoid = 'pg_class'::regclass AND objoid = o.oid;
	UPDATE pg_attribute AS n SET attstattarget = a.attstattarget FROM pg_attribute AS a
	WHERE n.attrelid = o.replacement AND a.attrelid = o.oid AND a.attstattarget >= 0;
	UPDATE pg_depend SET objid = o.replacement
	WHERE classid = 'pg_class'::regclass AND objid = o.oid AND deptype IN ('x', 'P', 'S');
	UPDATE pg_inherits SET inhrelid = o.replacement WHERE inhrelid = o.oid;
	IF FOUND THEN
		UPDATE pg_class SET relispartition = (oid = o.replacement) WHERE oid IN (o.oid, o.replacement);
	END IF;
END $$;
