-- indexes.sql: the steps of vecext-adopt that replace indexes. Names hold their state:
-- vecext_adopt_new_OID will replace the index with that OID, and vecext_adopt_old_OID was replaced.

CREATE TEMP VIEW old_index AS
SELECT c.oid, c.relname, c.relkind, c.relnamespace, c.reltablespace, c.relpersistence, i.indrelid, i.indisvalid, m.amname,
	coalesce(pg_partition_root(c.oid), c.oid)::oid AS root,
	(SELECT inhparent FROM pg_inherits WHERE inhrelid = c.oid) AS parent,
	'vecext_adopt_new_' || c.oid AS new_name,
	(SELECT n.oid FROM pg_class AS n JOIN pg_index AS ni ON ni.indexrelid = n.oid
		WHERE n.relname = ('vecext_adopt_new_' || c.oid)::name AND ni.indrelid = i.indrelid) AS replacement,
	c.relname <> 'vecext_adopt_old_' || c.oid AND (i.indisvalid OR c.relispartition OR c.relkind = 'I') AS is_wanted
FROM pg_class AS c JOIN old_method AS m ON m.oid = c.relam JOIN pg_index AS i ON i.indexrelid = c.oid;

-- From builds that were interrupted, or whose old index has been dropped since.
CREATE TEMP VIEW leftover AS
SELECT c.oid, i.indrelid FROM pg_class AS c JOIN pg_index AS i ON i.indexrelid = c.oid
WHERE c.relname ~ '^vecext_adopt_new_\d+$' AND ('pg_am'::regclass, c.relam) IN (TABLE member)
	AND NOT (i.indisvalid AND c.relname::text IN (SELECT new_name FROM old_index))
UNION ALL
SELECT oid, indrelid FROM computed_index WHERE NOT indisvalid AND relname ~ '_cc(new|old)\d*$';

-- What is left to do. The tool always takes the first step. It finishes one index before it builds
-- the next, to save disk space. `locked` is a table that the step needs for itself.
CREATE TEMP VIEW step (turn, root, index, tbl, action, locked) AS
SELECT 1, oid, oid, indrelid, 'drop unfinished', NULL::regclass FROM leftover
UNION ALL
SELECT 1, root, oid, indrelid, CASE WHEN relname ^@ 'vecext_adopt_old_' THEN 'drop' ELSE 'drop invalid' END, NULL
FROM old_index WHERE NOT is_wanted AND relpersistence <> 't'
UNION ALL
SELECT 2, root, oid, indrelid, 'swap', CASE relkind WHEN 'I' THEN indrelid END FROM old_index
WHERE oid = root AND is_wanted AND relpersistence <> 't'
	AND root NOT IN (SELECT root FROM old_index WHERE relkind = 'i' AND replacement IS NULL)
UNION ALL
SELECT 3, oid, oid, indrelid, 'reindex', NULL FROM computed_index WHERE indisvalid AND oid IN (
	SELECT unnest(obj_description(oid, 'pg_am')::oid[]) FROM old_method WHERE amname = 'pgvector_ivfflat')
UNION ALL
SELECT 4, root, oid, indrelid, 'rebuild', NULL FROM old_index
WHERE relkind = 'i' AND is_wanted AND replacement IS NULL AND relpersistence <> 't';

CREATE FUNCTION pg_temp.describe(s step) RETURNS text
RETURN format('%s index %s on %s', s.action, s.index::regclass, s.tbl::regclass);

CREATE FUNCTION pg_temp.tablespace_of(index oid) RETURNS text
RETURN coalesce((SELECT spcname FROM pg_class AS c JOIN pg_tablespace AS t ON t.oid = reltablespace WHERE c.oid = index), '');

-- Its caller sets default_tablespace. Names can contain anything, so the old head is cut off by its length.
CREATE FUNCTION pg_temp.creation(o old_index) RETURNS text LANGUAGE sql AS $$
	SELECT format('CREATE INDEX %s %I ON %s USING %s', CASE o.relkind WHEN 'i' THEN 'CONCURRENTLY' END, o.new_name, target,
		substr(pg_get_indexdef(o.oid), 1 + length(format('CREATE INDEX %I ON %s USING pgvector_', o.relname, target))))
	FROM concat(CASE o.relkind WHEN 'I' THEN 'ONLY ' END, o.indrelid::regclass) AS target
$$;

-- The statements of a step, to be sent one by one. `path` is for the bodies of the user's functions.
CREATE FUNCTION pg_temp.statements(s step, path text) RETURNS text[] LANGUAGE sql AS $$
	SELECT CASE
	WHEN s.locked IS NOT NULL THEN ARRAY[
		-- lock_timeout would apply to each partition anew. A short deadlock_timeout makes autovacuum give way.
		format('SET LOCAL deadlock_timeout = 100; SET LOCAL statement_timeout = 300; LOCK TABLE %s; '
			'SET LOCAL statement_timeout = 0; SET LOCAL lock_timeout = 100; CALL pg_temp.swap(%s)', s.locked, s.index)]
	WHEN s.action = 'swap' THEN ARRAY[format('CALL pg_temp.swap(%s)', s.index)]
	WHEN s.action ^@ 'drop' THEN ARRAY[format('DROP INDEX CONCURRENTLY IF EXISTS %s', s.index::regclass)]
	ELSE ARRAY[
		format('SET default_tablespace = %L', pg_temp.tablespace_of(s.index)),
		format('SELECT WHERE set_config(%L, %L, false) IS NULL', 'search_path', concat_ws(', ', 'pg_catalog', nullif(path, ''), 'pg_temp')),
		CASE s.action WHEN 'reindex' THEN format('REINDEX INDEX CONCURRENTLY %s', s.index::regclass)
			ELSE (SELECT pg_temp.creation(o) FROM old_index AS o WHERE oid = s.index) END]
	END
$$;

-- Gives the replacements of an index and its partitions their final names. A partitioned index
-- cannot be created or dropped concurrently, so both happen here, where they touch no data.
CREATE PROCEDURE pg_temp.swap(top oid) LANGUAGE plpgsql AS $$
DECLARE
	o old_index;
	tree old_index[];
BEGIN
	IF EXISTS (SELECT FROM old_index WHERE root = top AND relkind = 'i' AND replacement IS NULL) THEN
		RETURN; -- a partition has been added
	END IF;
	FOR o IN SELECT * FROM old_index WHERE root = top AND relkind = 'I' LOOP
		PERFORM set_config('default_tablespace', pg_temp.tablespace_of(o.oid), true);
		EXECUTE pg_temp.creation(o);
	END LOOP;
	tree := ARRAY(SELECT i FROM old_index AS i WHERE root = top);
	FOREACH o IN ARRAY tree LOOP
		CALL pg_temp.pass_on_identity(o);
		CONTINUE WHEN o.parent IS NULL;
		EXECUTE format('ALTER INDEX %s ATTACH PARTITION %s',
			(SELECT replacement::regclass FROM unnest(tree) WHERE oid = o.parent), o.replacement::regclass);
	END LOOP;
	-- ATTACH leaves the parent invalid if a partition is a foreign table.
	UPDATE pg_index SET indisvalid = true
	WHERE NOT indisvalid AND indexrelid IN (SELECT replacement FROM unnest(tree) WHERE relkind = 'I' AND indisvalid);
	IF EXISTS (SELECT FROM unnest(tree) WHERE relkind = 'I') THEN
		EXECUTE format('DROP INDEX %s', top::regclass);
	END IF;
END $$;

CREATE PROCEDURE pg_temp.pass_on_identity(o old_index) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('ALTER INDEX %s RENAME TO %I', o.oid::regclass, 'vecext_adopt_old_' || o.oid);
	EXECUTE format('ALTER INDEX %s RENAME TO %I', o.replacement::regclass, o.relname);
	UPDATE pg_description SET objoid = o.replacement WHERE classoid = 'pg_class'::regclass AND objoid = o.oid;
	UPDATE pg_depend SET objid = o.replacement WHERE classid = 'pg_class'::regclass AND objid = o.oid AND deptype = 'x';
	UPDATE pg_attribute AS n SET attstattarget = a.attstattarget FROM pg_attribute AS a
	WHERE n.attrelid = o.replacement AND a.attrelid = o.oid AND a.attstattarget >= 0;
END $$;
