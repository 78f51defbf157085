-- indexes.sql: the steps of vecext-adopt that replace indexes. Names hold their state:
-- vecext_adopt_new_OID will replace the index with that OID, and vecext_adopt_old_OID was replaced.
-- No step takes more than SHARE UPDATE EXCLUSIVE on a table, so neither it nor its wait blocks a write.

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

-- What is left to do. The tool always takes the first step. It finishes one index before it builds
-- the next, to save disk space.
CREATE TEMP VIEW step AS
SELECT array_position('{drop unfinished, drop, drop invalid, convert, swap, reindex, rebuild}', action) AS turn, *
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
	SELECT oid, indrelid, 'reindex' FROM computed_index WHERE indisvalid AND oid IN (
		SELECT unnest(obj_description(oid, 'pg_am')::oid[]) FROM old_method WHERE amname = 'pgvector_ivfflat')
) AS steps (index, tbl, action);

CREATE FUNCTION pg_temp.describe(s step) RETURNS text
RETURN format('%s index %s on %s', s.action, s.index::regclass, s.tbl::regclass);

CREATE FUNCTION pg_temp.tablespace_of(index oid) RETURNS text
RETURN coalesce((SELECT spcname FROM pg_class AS c JOIN pg_tablespace AS t ON t.oid = reltablespace WHERE c.oid = index), '');

-- Names can contain anything, so the head of the old definition is cut off by its length.
CREATE FUNCTION pg_temp.creation(o old_index) RETURNS text
RETURN format('CREATE INDEX CONCURRENTLY %I ON %s USING %s', o.new_name, o.indrelid::regclass,
	substr(pg_get_indexdef(o.oid), 1 + length(format('CREATE INDEX %I ON %s USING pgvector_', o.relname, o.indrelid::regclass))));

-- The statements of a step, to be sent one by one. `path` is for the bodies of the user's functions.
CREATE FUNCTION pg_temp.statements(s step, path text) RETURNS text[] LANGUAGE sql AS $$
	SELECT CASE
	WHEN s.action IN ('convert', 'swap') THEN ARRAY[format('CALL pg_temp.%s(%s)', s.action, s.index)]
	WHEN s.action ^@ 'drop' THEN ARRAY[format('DROP INDEX CONCURRENTLY IF EXISTS %s', s.index::regclass)]
	ELSE ARRAY[
		format('SET default_tablespace = %L', pg_temp.tablespace_of(s.index)),
		format('SELECT WHERE set_config(%L, %L, false) IS NULL', 'search_path', concat_ws(', ', 'pg_catalog', nullif(path, ''), 'pg_temp')),
		CASE s.action WHEN 'reindex' THEN format('REINDEX INDEX CONCURRENTLY %s', s.index::regclass)
			ELSE (SELECT pg_temp.creation(o) FROM old_index AS o WHERE oid = s.index) END]
	END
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
