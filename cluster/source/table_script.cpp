/*
 * table_script.cpp: see table_script.h. `t` is one table of the description in publisher.cpp, and `c` one column.
 *
 * The source must not run code here. So its names are always quoted, and its types are looked up in our catalog.
 */
#include "source/table_script.h"

namespace vecext::source {

namespace {

/* The texts of some built-in types mean something only on their own server. */
constexpr char kSourceHelpers[] = R"sql(
CREATE OR REPLACE FUNCTION qdrant_storage.refuse_source_write() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	RAISE insufficient_privilege USING MESSAGE = format('%s follows a source, so write to the source instead', TG_RELID::regclass);
END $$;

CREATE OR REPLACE FUNCTION qdrant_storage.is_reserved_schema(home name) RETURNS boolean
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
	SELECT home ~ '^(pg_|(information_schema|qdrant(_admin|_cluster|_remote|_storage)?)$)'
$$;

CREATE OR REPLACE FUNCTION qdrant_storage.source_columns(t jsonb) RETURNS TABLE (number integer, name name, type text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
	SELECT number, name, coalesce((SELECT format_type(CASE WHEN is_array THEN typarray ELSE y.oid END, modifier) FROM pg_type y
		WHERE typname = c.type AND typtype IN ('b', 'r', 'm') AND typarray <> 0 AND CASE
			WHEN home = 'pg_catalog' THEN typnamespace = 'pg_catalog'::regnamespace AND typname !~ '^(reg|pg_|money$|aclitem$)'
			WHEN home IN ('vector', 'vecext') THEN EXISTS (SELECT FROM pg_depend JOIN pg_extension e ON e.oid = refobjid
				WHERE (classid, objid, deptype) = (y.tableoid, y.oid, 'e') AND extname IN ('vector', 'vecext')) END),
		CASE WHEN is_array THEN 'text[]' ELSE 'text' END)
	FROM jsonb_to_recordset(t -> 'columns') c (number integer, name name, type name, modifier integer, is_array boolean, home name)
$$;

-- `pattern` has %1$I for a column's name, and %2$s for its type.
CREATE OR REPLACE FUNCTION qdrant_storage.source_list(t jsonb, pattern text) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
	SELECT string_agg(format(pattern, name, type), ', ' ORDER BY number) FROM qdrant_storage.source_columns(t)
$$;

-- `matches` pairs the local row t with the fresh row f. It compares texts where their types differ.
CREATE OR REPLACE FUNCTION qdrant_storage.source_names(t jsonb, OUT shown text, OUT fresh text, OUT key text, OUT matches text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
	SELECT shown, format('pg_temp.%I', 'fresh_' || (t ->> 'origin')), string_agg(quote_ident(name), ', ' ORDER BY place),
		string_agg(format(CASE WHEN format_type(atttypid, atttypmod) = c.type THEN 't.%1$I OPERATOR(%2$s.=) f.%1$I'
			ELSE 't.%1$I::text = f.%1$I::text' END, name, typnamespace::regnamespace), ' AND ')
	FROM format('%I.%I', t ->> 'schema', t ->> 'name') shown, jsonb_array_elements_text(t -> 'key') WITH ORDINALITY k (part, place)
		JOIN qdrant_storage.source_columns(t) c ON name = part JOIN pg_attribute ON attname = name JOIN pg_type y ON y.oid = atttypid
	WHERE attrelid = to_regclass(shown) GROUP BY shown
$$;

-- The subscription and a resync run as replicas. The first trigger stops everybody else, and the second checks them.
-- A user's triggers may set local columns. So its name sorts before theirs, and it skips their statements.
CREATE OR REPLACE FUNCTION qdrant_storage.guard_source_table(t jsonb) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	EXECUTE format('CREATE OR REPLACE TRIGGER vecext_source BEFORE INSERT OR DELETE OR TRUNCATE OR UPDATE OF %s ON %I.%I'
		' EXECUTE FUNCTION qdrant_storage.refuse_source_write()', qdrant_storage.source_list(t, '%1$I'), t ->> 'schema', t ->> 'name');
	EXECUTE format('CREATE OR REPLACE TRIGGER "!vecext_source" BEFORE UPDATE ON %I.%I FOR EACH ROW WHEN (pg_trigger_depth() = 0)'
		' EXECUTE FUNCTION %s(%s); ALTER TABLE %1$I.%2$I ENABLE REPLICA TRIGGER "!vecext_source"', t ->> 'schema', t ->> 'name',
		(SELECT p.oid::regproc FROM pg_proc p JOIN pg_language l ON l.oid = prolang WHERE (proname, lanname) = ('vecext_guard_columns', 'c')),
		qdrant_storage.source_list(t, '%1$L'));
END $$;

CREATE OR REPLACE FUNCTION qdrant_storage.release_source_tables(is_all boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET lock_timeout = '1500ms' AS $$
DECLARE
	relation regclass;
BEGIN
	FOR relation IN SELECT tgrelid FROM qdrant_storage.followed_tables JOIN pg_trigger
		ON (tgrelid, tgname) = (to_regclass(format('%I.%I', schema_name, table_name)), 'vecext_source') WHERE is_all OR NOT is_published
	LOOP
		EXECUTE format('DROP TRIGGER vecext_source ON %s; DROP TRIGGER IF EXISTS "!vecext_source" ON %1$s', relation);
	END LOOP;
END $$;
)sql";

/* These run at each poll that finds a change. They lose no data, because the source may be the wrong one.
 *
 * A name counts before a number. So a migration that replaces a column or a table by a new one keeps our indexes. */
constexpr char kSourceGrowth[] = R"sql(
CREATE OR REPLACE FUNCTION qdrant_storage.place_source_table(t jsonb, tables jsonb) RETURNS qdrant_storage.followed_tables
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	home name := t ->> 'schema';
	wanted name := t ->> 'name';
	own qdrant_storage.followed_tables;
BEGIN
	SELECT * INTO own FROM qdrant_storage.followed_tables WHERE (schema_name, table_name) = (home, wanted);
	IF FOUND THEN
		RETURN own;
	ELSIF qdrant_storage.is_reserved_schema(home) THEN
		RAISE reserved_name USING MESSAGE = format('the schema of %I.%I is reserved here. Take the table out of the publication.', home, wanted);
	ELSIF to_regclass(format('%I.%I', home, wanted)) IS NOT NULL THEN
		RAISE duplicate_table USING MESSAGE = format('the source publishes %I.%I, but a local table has that name. Rename or drop it.', home, wanted);
	ELSIF EXISTS (SELECT FROM pg_type WHERE (typnamespace, typname, typelem) = (to_regnamespace(quote_ident(home)), wanted, 0)) THEN
		RAISE duplicate_object USING MESSAGE = format('%I.%I is the name of a type here. Take the table out of the publication.', home, wanted);
	END IF;
	EXECUTE format('CREATE SCHEMA IF NOT EXISTS %I', home);
	SELECT * INTO own FROM qdrant_storage.followed_tables WHERE origin = (t ->> 'origin')::oid
		AND NOT tables @> jsonb_build_array(jsonb_build_object('schema', schema_name, 'name', table_name));
	IF NOT FOUND THEN
		EXECUTE format('CREATE TABLE %I.%I (%s, PRIMARY KEY (%s))', home, wanted, qdrant_storage.source_list(t, '%1$I %2$s'),
			(SELECT string_agg(quote_ident(part), ', ') FROM jsonb_array_elements_text(t -> 'key') part));
		INSERT INTO qdrant_storage.followed_tables SELECT home, wanted, (t ->> 'origin')::oid, jsonb_object_agg(name, number)
		FROM qdrant_storage.source_columns(t) RETURNING * INTO own;
		RETURN own;
	END IF;
	EXECUTE format('ALTER TABLE %I.%I RENAME TO vecext_moved_table; ALTER TABLE %1$I.vecext_moved_table SET SCHEMA %3$I;'
		' ALTER TABLE %3$I.vecext_moved_table RENAME TO %4$I', own.schema_name, own.table_name, home, wanted);
	UPDATE qdrant_storage.attachments SET (schema_name, table_name) = (home, wanted) WHERE (schema_name, table_name) = (own.schema_name, own.table_name);
	DELETE FROM qdrant_storage.embedded_columns WHERE (schema_name, table_name) = (home, wanted); -- of a dropped table
	UPDATE qdrant_storage.embedded_columns SET (schema_name, table_name) = (home, wanted) WHERE (schema_name, table_name) = (own.schema_name, own.table_name);
	EXECUTE coalesce((SELECT string_agg(format('GRANT USAGE ON SCHEMA %I TO %I', home, rolname), '; ') FROM pg_roles
		WHERE rolname IN ('qdrant_api', 'qdrant_embedder') AND has_any_column_privilege(oid, format('%I.%I', home, wanted), 'SELECT')), '');
	UPDATE qdrant_storage.followed_tables SET (schema_name, table_name) = (home, wanted)
	WHERE (schema_name, table_name) = (own.schema_name, own.table_name) RETURNING * INTO own;
	RETURN own;
END $$;

CREATE OR REPLACE FUNCTION qdrant_storage.rename_source_column(own qdrant_storage.followed_tables, former name, wanted name) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	EXECUTE format('ALTER TABLE %I.%I RENAME %I TO %I', own.schema_name, own.table_name, former, wanted);
	UPDATE qdrant_storage.embedded_columns SET source = array_replace(source, former, wanted)
	WHERE (schema_name, table_name) = (own.schema_name, own.table_name);
	UPDATE qdrant_storage.attachments SET id_column = CASE id_column WHEN former THEN wanted ELSE id_column END,
		payload_column = CASE payload_column WHEN former THEN wanted ELSE payload_column END,
		default_vector = CASE default_vector WHEN former THEN wanted ELSE default_vector END,
		distances = jsonb_strip_nulls(distances - former::text || jsonb_build_object(wanted, distances -> former::text))
	WHERE (schema_name, table_name) = (own.schema_name, own.table_name);
END $$;

-- True if somebody has dropped or retyped one of its columns here, or has removed the trigger.
CREATE OR REPLACE FUNCTION qdrant_storage.grow_source_table(t jsonb, tables jsonb) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	own qdrant_storage.followed_tables := qdrant_storage.place_source_table(t, tables);
	relation regclass := format('%I.%I', own.schema_name, own.table_name);
	known jsonb := own.columns;
	is_guarded boolean := EXISTS (SELECT FROM pg_trigger WHERE (tgrelid, tgname) = (relation, 'vecext_source'));
	is_harmed boolean := NOT is_guarded;
	former name;
	c record;
BEGIN
	FOR c IN SELECT s.*, format_type(atttypid, atttypmod) AS local_type FROM qdrant_storage.source_columns(t) s
		LEFT JOIN pg_attribute ON (attrelid, attname) = (relation, name) ORDER BY number
	LOOP
		is_harmed := is_harmed OR known ? c.name AND c.local_type IS DISTINCT FROM c.type;
		IF c.local_type IS NOT NULL AND NOT known ? c.name THEN
			RAISE duplicate_column USING MESSAGE = format('the source has added the column %I to %s, but a local column has that name.'
				' Rename or drop the local one.', c.name, relation);
		ELSIF c.local_type IS NULL THEN
			SELECT key INTO former FROM jsonb_each(own.columns) JOIN pg_attribute ON (attrelid, attname) = (relation, key::name)
			WHERE value = to_jsonb(c.number) AND own.origin = (t ->> 'origin')::oid
				AND NOT t -> 'columns' @> jsonb_build_array(jsonb_build_object('name', key));
			IF FOUND THEN
				PERFORM qdrant_storage.rename_source_column(own, former, c.name);
				known := known - former::text;
			ELSE
				EXECUTE format('ALTER TABLE %s ADD %I %s', relation, c.name, c.type);
			END IF;
		END IF;
		known := known || jsonb_build_object(c.name, c.number);
	END LOOP;
	IF NOT is_guarded OR known <> own.columns THEN
		PERFORM qdrant_storage.guard_source_table(t);
	END IF;
	UPDATE qdrant_storage.followed_tables SET (origin, columns) = ((t ->> 'origin')::oid, known)
	WHERE (schema_name, table_name) = (own.schema_name, own.table_name) AND (origin, columns) <> ((t ->> 'origin')::oid, known);
	RETURN is_harmed;
END $$;

-- A schema may have had another name between two polls. That stops the stream, unless a table here has that name too.
CREATE OR REPLACE FUNCTION qdrant_storage.may_have_swapped(old jsonb, new jsonb) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
	SELECT old -> 'schema_revision' <> new -> 'schema_revision' AND (SELECT count(*) FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
		WHERE relname = (new ->> 'name')::name AND relkind IN ('r', 'p') AND NOT qdrant_storage.is_reserved_schema(nspname)) > 1
$$;

-- Whether rows may have changed without a record in the stream. ALTER TYPE ... USING changes both the file and the
-- column's revision. VACUUM FULL and TRUNCATE change only the file, and SET NOT NULL only the revision.
-- The stream has the names of its time. Of several new or altered columns, one may have had another's name between two polls.
-- No poll has seen the labels that the type of a new column had at its first writes.
CREATE OR REPLACE FUNCTION qdrant_storage.has_migrated(old jsonb, new jsonb) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
	SELECT (SELECT old - apart IS DISTINCT FROM new - apart FROM CAST('{columns,file,generated,may_have_gap,query,schema_revision,width}' AS text[]) apart)
		OR qdrant_storage.may_have_swapped(old, new)
		OR old -> 'file' <> new -> 'file' AND (new -> 'may_have_gap')::boolean
		OR (SELECT bool_or(old -> 'file' <> new -> 'file' AND a -> 'revision' IS DISTINCT FROM b -> 'revision' OR CASE
					WHEN a IS NULL THEN (b -> 'has_default')::boolean OR old -> 'generated' ? (b ->> 'number') OR b -> 'labels' NOT IN ('null', '{}')
					ELSE a - '{revision,has_default}'::text[] IS DISTINCT FROM b - '{revision,has_default}'::text[] END)
				OR count(*) FILTER (WHERE a -> 'revision' <> b -> 'revision')
					+ coalesce(CASE WHEN bool_or(a IS NULL) THEN (new -> 'width')::integer - (old -> 'width')::integer END, 0) > 1
			FROM jsonb_array_elements(old -> 'columns') a FULL JOIN jsonb_array_elements(new -> 'columns') b ON a -> 'number' = b -> 'number')
$$;

-- `is_migrating` says that the source's tables have changed since the last poll. `generated` names new columns that are left out.
CREATE OR REPLACE FUNCTION qdrant_storage.follow_source(seen jsonb, OUT due text, OUT is_migrating boolean, OUT generated text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET lock_timeout = '1500ms' AS $$
DECLARE
	last jsonb := (SELECT description FROM qdrant_storage.source);
	tables jsonb := seen -> 'tables';
	migrated text;
	harmed text;
	t jsonb;
BEGIN
	SELECT min(format('%I.%I', coalesce(b, a) ->> 'schema', coalesce(b, a) ->> 'name')) FILTER (WHERE qdrant_storage.has_migrated(a, b)),
		last IS NOT NULL AND bool_or(a - 'file' - 'may_have_gap' - 'schema_revision' IS DISTINCT FROM b - 'file' - 'may_have_gap' - 'schema_revision'
			OR qdrant_storage.may_have_swapped(a, b)),
		string_agg(format('%I.%I %s', b ->> 'schema', b ->> 'name', jsonb_path_query_array(b, '$.generated.*')), ', ')
			FILTER (WHERE NOT coalesce(a -> 'generated', '{}') @> (b -> 'generated'))
	INTO migrated, is_migrating, generated
	FROM jsonb_array_elements(last -> 'tables') a FULL JOIN jsonb_array_elements(tables) b ON a -> 'origin' = b -> 'origin';
	DELETE FROM qdrant_storage.followed_tables WHERE to_regclass(format('%I.%I', schema_name, table_name)) IS NULL;
	FOR t IN SELECT value FROM jsonb_array_elements(tables) WHERE value -> 'key' <> 'null' LOOP
		IF qdrant_storage.grow_source_table(t, tables) THEN
			harmed := format('%I.%I', t ->> 'schema', t ->> 'name');
		END IF;
	END LOOP;
	UPDATE qdrant_storage.followed_tables SET is_published = NOT is_published
	WHERE is_published <> tables @> jsonb_build_array(jsonb_build_object('schema', schema_name, 'name', table_name));
	PERFORM qdrant_storage.release_source_tables(false);
	due := coalesce((SELECT s.due FROM qdrant_storage.source s), CASE
		WHEN last -> 'timeline' <> seen -> 'timeline' THEN 'the source has failed over or was restored'
		WHEN last -> 'publication' <> seen -> 'publication' THEN 'the publication has changed'
		WHEN migrated IS NOT NULL THEN format('%s has changed in the source', migrated)
		WHEN harmed IS NOT NULL THEN format('%s was altered here', harmed) END);
	UPDATE qdrant_storage.source s SET (description, due) = (seen, follow_source.due)
	WHERE (description, s.due) IS DISTINCT FROM (seen, follow_source.due);
END $$;
)sql";

/* The steps of a resync, in their order. */
constexpr char kSourceResync[] = R"sql(
-- It drops and retypes columns, and replaces the key. PostgreSQL names the local objects that are in the way.
-- A change of the key deletes rows, so it is left to the transaction that brings them back.
CREATE OR REPLACE FUNCTION qdrant_storage.reshape_source_table(t jsonb, may_delete boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET lock_timeout = '1500ms' AS $$
DECLARE
	n record := qdrant_storage.source_names(t);
	relation regclass := n.shown;
	gone name[] := ARRAY(SELECT jsonb_object_keys(columns) FROM qdrant_storage.followed_tables
		WHERE (schema_name, table_name) = (t ->> 'schema', t ->> 'name') EXCEPT SELECT name FROM qdrant_storage.source_columns(t));
	retyped name[] := ARRAY(SELECT name FROM qdrant_storage.source_columns(t) JOIN pg_attribute ON (attrelid, attname) = (relation, name)
		WHERE format_type(atttypid, atttypmod) <> type);
	has_new_key boolean := (qdrant_storage.key_sql_of(relation) ->> 'names') IS DISTINCT FROM n.key;
	deletes boolean := has_new_key OR t -> 'key' ?| retyped::text[];
	conversion text;
	step text;
	c record;
BEGIN
	IF gone = '{}' AND retyped = '{}' AND NOT has_new_key OR deletes AND NOT may_delete THEN
		RETURN;
	END IF;
	EXECUTE format('DROP TRIGGER IF EXISTS vecext_source ON %s', relation);
	IF deletes THEN
		EXECUTE format('DELETE FROM %s t WHERE NOT EXISTS (SELECT FROM %s f WHERE %s)', relation, n.fresh, n.matches);
		EXECUTE format('DELETE FROM %s WHERE ctid IN (SELECT ctid FROM (SELECT ctid, row_number() OVER (PARTITION BY %s) FROM %1$s) r'
			' WHERE row_number > 1)', relation, n.key);
	END IF;
	FOR step IN SELECT format('ALTER TABLE %s DROP CONSTRAINT %I; ALTER TABLE %1$s %3$s', relation, conname, (SELECT string_agg(
			format('ALTER %I DROP NOT NULL', attname), ', ') FROM pg_attribute WHERE attrelid = relation AND attnum = ANY (conkey)))
		FROM pg_constraint WHERE has_new_key AND (conrelid, contype) = (relation, 'p')
		UNION ALL SELECT format('ALTER TABLE %s DROP IF EXISTS %I', relation, name) FROM unnest(gone) name
	LOOP
		EXECUTE step;
	END LOOP;
	FOR c IN SELECT * FROM qdrant_storage.source_columns(t) WHERE name = ANY (retyped) LOOP
		-- The first needs no rewrite for a longer varchar. The merge corrects the values anyway.
		FOREACH conversion IN ARRAY ARRAY['', format('USING %I::text::%s', c.name, c.type), 'USING NULL'] LOOP
			BEGIN
				EXECUTE format('ALTER TABLE %s ALTER %I TYPE %s %s', relation, c.name, c.type, conversion);
				EXIT;
			EXCEPTION WHEN data_exception OR datatype_mismatch THEN
				IF conversion = 'USING NULL' THEN
					RAISE;
				END IF;
			END;
		END LOOP;
	END LOOP;
	IF has_new_key THEN
		EXECUTE format('ALTER TABLE %s ADD PRIMARY KEY (%s)', relation, n.key);
		FOR step IN SELECT qdrant_storage.embed_column(relation, column_name, model, source, false, false)
			FROM qdrant_storage.embedded_columns e WHERE (qdrant_storage.check_embedding(e)).lack = 'index'
				AND (schema_name, table_name) = (t ->> 'schema', t ->> 'name')
		LOOP
			EXECUTE step;
		END LOOP;
	END IF;
	UPDATE qdrant_storage.followed_tables SET columns = columns - gone::text[] WHERE (schema_name, table_name) = (t ->> 'schema', t ->> 'name');
	PERFORM qdrant_storage.guard_source_table(t);
EXCEPTION WHEN dependent_objects_still_exist OR feature_not_supported OR datatype_mismatch OR undefined_function THEN
	GET STACKED DIAGNOSTICS step = PG_EXCEPTION_DETAIL;
	RAISE object_not_in_prerequisite_state USING MESSAGE = format('%s cannot follow a migration of the source: %s. Drop what is in the way,'
		' and CALL qdrant_admin.resync().', relation, concat_ws(': ', SQLERRM, nullif(step, '')));
END $$;

-- It returns where COPY puts the rows. An empty table takes them itself, so that a first copy writes them only once.
CREATE OR REPLACE FUNCTION qdrant_storage.stage_source_table(t jsonb, OUT target text, OUT needs_merge boolean)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	n record := qdrant_storage.source_names(t);
BEGIN
	EXECUTE format('CREATE TEMPORARY TABLE %s (%s)', n.fresh, qdrant_storage.source_list(t, '%1$I %2$s'));
	EXECUTE format('SELECT EXISTS (SELECT FROM %s)', n.shown) INTO needs_merge;
	IF NOT needs_merge THEN
		PERFORM qdrant_storage.reshape_source_table(t, true);
	END IF;
	target := format('%s (%s)', CASE WHEN needs_merge THEN n.fresh ELSE n.shown END, qdrant_storage.source_list(t, '%1$I'));
END $$;

CREATE OR REPLACE FUNCTION qdrant_storage.check_source_table(t jsonb, is_requested boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	n record := qdrant_storage.source_names(t);
	total bigint;
	lost bigint;
BEGIN
	EXECUTE format('ANALYZE %s (%s)', n.fresh, n.key);
	IF NOT is_requested THEN
		EXECUTE format('SELECT (SELECT count(*) FROM %s), count(*) FROM %1$s t WHERE NOT EXISTS (SELECT FROM %s f WHERE %s)',
			n.shown, n.fresh, n.matches) INTO total, lost;
	END IF;
	IF lost >= 10 AND 2 * lost > total THEN
		RAISE object_not_in_prerequisite_state USING MESSAGE = format('a resync would delete %s of the %s rows of %s.'
			' If the source is the right one, or its keys have changed, CALL qdrant_admin.resync().', lost, total, n.shown);
	END IF;
END $$;

-- Values are compared by their bytes, because some types have no equality. An equal value keeps its place in TOAST.
CREATE OR REPLACE FUNCTION qdrant_storage.merge_source_table(t jsonb, OUT deleted bigint, OUT written bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	n record;
BEGIN
	PERFORM qdrant_storage.reshape_source_table(t, true);
	n := qdrant_storage.source_names(t);
	EXECUTE format('DELETE FROM %s t WHERE NOT EXISTS (SELECT FROM %s f WHERE %s)', n.shown, n.fresh, n.matches);
	GET DIAGNOSTICS deleted = ROW_COUNT;
	EXECUTE format('MERGE INTO %s t USING %s f ON %s WHEN MATCHED AND ROW(%s)::record *<> ROW(%s)::record THEN UPDATE SET %s'
		' WHEN NOT MATCHED THEN INSERT (%s) VALUES (%5$s)', n.shown, n.fresh, n.matches, qdrant_storage.source_list(t, 't.%1$I'),
		qdrant_storage.source_list(t, 'f.%1$I'),
		qdrant_storage.source_list(t, '%1$I = CASE WHEN ROW(t.%1$I)::record *= ROW(f.%1$I)::record THEN t.%1$I ELSE f.%1$I END'),
		qdrant_storage.source_list(t, '%1$I'));
	GET DIAGNOSTICS written = ROW_COUNT;
END $$;
)sql";

} /* namespace */

std::string table_script()
{
	return std::string(kSourceHelpers) + kSourceGrowth + kSourceResync;
}

} /* namespace vecext::source */
