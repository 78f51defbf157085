/*
 * catalog_views.cpp: see catalog_views.h.
 */
#include "collection/catalog/catalog_views.h"

#include <fmt/format.h>

#include <algorithm>

#include "collection/catalog/view_writes.h"
#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "postgres/sql_text.h"
#include "shard/sql/row_columns.h"

namespace vecext::collection {

using postgres::bounded_name;
using postgres::quote_identifier;
using postgres::quote_literal;

namespace {

/* PostgreSQL does not write through a view of a subquery, but plans its reads in the same way. */
constexpr char kSubquery[] = "read_only_points";
constexpr char kRemoteAlias[] = "all_points";

/* It reads the catalog in the query's snapshot, so the states fit the rows. Replacing the view at each
 * change of a state would make a failover wait for readers. Updates wait for an initializing replica,
 * so that lacks none. The stored JSON is searched as text, since a shard key may hold U+0000. */
constexpr char kViewCheck[] = R"sql(
CREATE OR REPLACE FUNCTION qdrant_cluster.why_not_whole(wanted bigint, tables regclass[]) RETURNS text
LANGUAGE plpgsql STABLE PARALLEL SAFE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	self numeric := (SELECT value ->> 'peer' FROM qdrant_storage.settings WHERE name = 'cluster');
	reason text;
BEGIN
	IF EXISTS (SELECT FROM qdrant_storage.collections WHERE number = wanted AND sharding LIKE '%"migration":%') THEN
		reason := 'its points are moving between shards';
	ELSIF cardinality(tables) <> (SELECT count(*) FROM qdrant_storage.placement WHERE collection = wanted) OR
		cardinality(tables) <> (SELECT count(*) FROM pg_class WHERE oid = ANY (tables::oid[]) AND relname !~ '^staged') THEN
		reason := 'its shards have changed since the transaction''s snapshot';
	ELSIF cardinality(tables) <> (SELECT count(*) FROM qdrant_storage.shards WHERE collection = wanted
		AND format('c%s_s%s', collection, shard) IN (SELECT relname::text FROM pg_class WHERE oid = ANY (tables::oid[]))) THEN
		reason := 'a replica has left this peer';
	ELSE
		SELECT format('the replica of shard %s is %s', shard, fault) INTO reason
		FROM qdrant_storage.placement p JOIN qdrant_storage.replicas r USING (collection, shard)
			JOIN qdrant_storage.shards s USING (collection, shard),
			LATERAL (SELECT CASE
				WHEN r.state NOT IN ('Active', 'Initializing') THEN 'in state ' || r.state
				WHEN p.details ~ format('"leaving":\[[^]]*\m%s\M', self) THEN 'leaving'
				WHEN s.copy_from IS NOT NULL OR EXISTS (SELECT FROM qdrant_storage.backlog b
					WHERE b.collection = wanted AND b.shard = s.shard) THEN 'being repaired' END) AS found (fault)
		WHERE collection = wanted AND r.peer = self AND fault IS NOT NULL;
	END IF;
	RETURN reason;
END $$;
CREATE OR REPLACE FUNCTION qdrant_cluster.require_whole(wanted bigint, view_name text, tables regclass[]) RETURNS boolean
LANGUAGE plpgsql STABLE PARALLEL SAFE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	reason text := qdrant_cluster.why_not_whole(wanted, tables);
BEGIN
	IF reason IS NULL THEN
		RETURN true;
	END IF;
	RAISE object_not_in_prerequisite_state USING
		MESSAGE = format('this peer cannot show collection "%s" now: %s', view_name, reason),
		HINT = format('Try again later, or use the API. qdrant_local.%I shows this peer''s rows as they are.', view_name);
END $$;
GRANT EXECUTE ON FUNCTION qdrant_cluster.require_whole, qdrant_cluster.why_not_whole TO PUBLIC;
DO $$ BEGIN
	EXECUTE format('ALTER FUNCTION qdrant_cluster.require_whole OWNER TO %1$s;'
		'ALTER FUNCTION qdrant_cluster.why_not_whole OWNER TO %1$s',
		(SELECT relowner::regrole FROM pg_class WHERE oid = 'qdrant_storage.collections'::regclass));
END $$;
)sql";

/* A block that gives a view its query. CREATE OR REPLACE alone would reset options such as security_invoker.
 * A view cannot lose a column. Then a new one takes its name and all that users have attached to it. */
constexpr char kReplaceView[] = R"sql(
<<replacement>> DECLARE
	target text := {target};
	former oid := to_regclass(target);
	creation text := format('CREATE OR REPLACE VIEW %s %s AS %s', target,
		(SELECT 'WITH (' || array_to_string(reloptions, ', ') || ')' FROM pg_class WHERE oid = former), {query});
	views oid[];
	heads text[];
	used oid[];
	usual_path text := current_setting('search_path');
	reading_path text;
	dependents text;
	triggers text;
	trees text;
	untrusted text;
	successor oid;
	step text;
BEGIN
	IF former IS NULL OR {keeps_columns} THEN
		EXECUTE creation;
		EXIT replacement;
	END IF;
	SELECT coalesce(array_agg(oid ORDER BY oid DESC), '{{}}'), array_agg(format('CREATE OR REPLACE VIEW %s.%I %s AS ',
		relnamespace::regnamespace, relname, 'WITH (' || array_to_string(reloptions, ', ') || ')') ORDER BY oid DESC),
		string_agg((SELECT string_agg(ev_action::text, '') FROM pg_rewrite WHERE ev_class = pg_class.oid), '') INTO views, heads, trees
	FROM pg_class WHERE relkind = 'v' AND oid <> former AND oid IN (SELECT r.ev_class FROM pg_rewrite r JOIN pg_depend d
		ON (d.classid, d.objid, d.refclassid, d.refobjid) = ('pg_rewrite'::regclass, r.oid, 'pg_class'::regclass, former));
	SELECT coalesce(string_agg(pg_get_triggerdef(oid), ';'), ''), concat(trees, string_agg(tgqual::text, '')) INTO triggers, trees
	FROM pg_trigger WHERE tgrelid = former;
	trees := concat(trees, (SELECT string_agg(adbin::text, '') FROM pg_attrdef WHERE adrelid = former));
	-- Reading a constant runs the constraints of the domains within it as our role. The owner of a row type can add one.
	WITH RECURSIVE parts (part) AS (
		SELECT (regexp_matches(trees, ':consttype ([0-9]+) [^{{}}]*:constisnull false', 'g'))[1]::oid
		UNION SELECT inner_part FROM parts JOIN pg_type ON oid = part, LATERAL (VALUES (typelem), (typbasetype)
			UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0
			UNION ALL SELECT rngsubtype FROM pg_range WHERE part IN (rngtypid, rngmultitypid)) AS i (inner_part))
	SELECT min(part::regtype::text) INTO untrusted FROM parts JOIN pg_type ON oid = part
	WHERE typtype IN ('c', 'd') AND NOT pg_has_role(typowner, current_user, 'USAGE');
	IF untrusted IS NOT NULL THEN
		RAISE dependent_objects_still_exist;
	END IF;
	-- A view's text cannot qualify the operator of USING, NULLIF or CASE. So the second try finds the extension's.
	-- Neither try runs the views, and each must find the same functions and operators that they have now.
	used := ARRAY({used_objects});
	FOREACH reading_path IN ARRAY ARRAY[usual_path, 'pg_catalog, ' || {home} || ', pg_temp', NULL] LOOP
		IF reading_path IS NULL THEN
			RAISE dependent_objects_still_exist;
		END IF;
		BEGIN
			dependents := '';
			FOR i IN 1 .. cardinality(views) LOOP
				PERFORM pg_catalog.set_config('search_path', reading_path, true);
				step := pg_catalog.pg_get_viewdef(views[i]);
				PERFORM pg_catalog.set_config('search_path', usual_path, true);
				dependents := dependents || heads[i] || step;
			END LOOP;
			dependents := format('SET LOCAL search_path = %s; %s; SET LOCAL search_path = %s;', reading_path, dependents, usual_path);
			EXECUTE dependents; -- locks them first, as their readers do
			EXIT WHEN used = ARRAY({used_objects});
			RAISE undefined_function;
		EXCEPTION WHEN undefined_function OR ambiguous_function THEN
		END;
	END LOOP;
	EXECUTE format('ALTER VIEW %s RENAME TO %I', target, 'former/' || former);
	EXECUTE creation;
	successor := to_regclass(target);
	EXECUTE format('ALTER VIEW %s OWNER TO %s', target, (SELECT relowner::regrole FROM pg_class WHERE oid = former));
	FOR step IN
		WITH kept AS (SELECT attname, o.attnum, o.attacl FROM pg_attribute o JOIN pg_attribute n USING (attname)
			WHERE o.attrelid = former AND n.attrelid = successor),
		lists (relation, part, acl) AS (
			SELECT oid, '', coalesce(relacl, acldefault('r', relowner)) FROM pg_class WHERE oid IN (former, successor)
			UNION ALL SELECT former, format('(%I)', attname), attacl FROM kept)
		-- Default privileges may have given the new view what was revoked from the old.
		(SELECT format(CASE relation WHEN former THEN 'GRANT %s %s ON %s TO %s %s' ELSE 'REVOKE %s %s ON %s FROM %s' END,
			privilege_type, part, target, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
			CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
		FROM lists, aclexplode(acl) ORDER BY relation = former)
		UNION ALL SELECT format('COMMENT ON VIEW %s IS %L', target, obj_description(former, 'pg_class'))
		UNION ALL SELECT format('COMMENT ON COLUMN %s.%I IS %L', target, attname, col_description(former, attnum)) FROM kept
		UNION ALL SELECT format('ALTER VIEW %s ALTER %I SET DEFAULT %s', target, attname, pg_get_expr(adbin, former))
			FROM kept JOIN pg_attrdef ON (adrelid, adnum) = (former, attnum)
	LOOP
		EXECUTE step;
	END LOOP;
	EXECUTE dependents || triggers;
	IF used <> ARRAY({used_objects}) THEN
		RAISE dependent_objects_still_exist;
	END IF;
	EXECUTE format('DROP VIEW %s', former::regclass);
EXCEPTION WHEN dependent_objects_still_exist OR undefined_column THEN
	RAISE dependent_objects_still_exist USING
		DETAIL = coalesce((SELECT string_agg(DISTINCT pg_describe_object('pg_class'::regclass, r.ev_class, 0), ', ')
			FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid, d.refobjid) = ('pg_rewrite'::regclass, r.oid, former)
			WHERE r.ev_class <> former), CASE WHEN untrusted IS NULL THEN SQLERRM ELSE 'a default or a trigger' END)
			|| coalesce(' (a constant has another role''s type ' || untrusted || ')', ''),
		MESSAGE = format('cannot drop a column of view %s because other objects depend on it', target);
END)sql";

/* The functions and operators of the block's `views`. Built-in ones are not recorded. */
constexpr char kUsedObjects[] = R"sql(SELECT DISTINCT refobjid FROM pg_rewrite r JOIN pg_depend
	ON (classid, objid) = ('pg_rewrite'::regclass, r.oid)
	WHERE ev_class = ANY (views) AND refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass) ORDER BY 1)sql";

/* Surrounds that block for a peer's view in qdrant. An unchanged view is left alone, so that moves
 * need not wait for its readers. It gains the shard key when the peer first lacks a shard, and then keeps it. */
constexpr char kPeerView[] = R"sql(
DECLARE
	own text := 'qdrant.' || {name};
	remote text := 'qdrant_remote.' || {name};
	is_remote boolean := to_regnamespace('qdrant_remote') IS NOT NULL;
	key_place integer := (SELECT attnum FROM pg_attribute
		WHERE attrelid = to_regclass(own) AND attnum > 3 AND atttypid = 'jsonb'::regtype);
	had_key boolean := key_place IS NOT NULL;
	has_key boolean := is_remote AND (had_key OR {gains_key});
	names text[] := ARRAY[{names}];
	types text[] := ARRAY[{types}];
	shown text := (SELECT string_agg(format('%I AS %I', name, label), ', '
			ORDER BY CASE WHEN is_key AND had_key THEN key_place - 0.5 ELSE place END)
		FROM unnest(names, types, ARRAY[{labels}]) WITH ORDINALITY AS c (name, type, label, place),
			LATERAL (SELECT place > 3 AND type = 'jsonb') AS k (is_key)
		WHERE has_key OR NOT is_key);
	modifier text := '[(][^()]*[)]$';
	change text;
BEGIN
	IF is_remote AND {is_unchanged} AND has_key = had_key AND EXISTS (SELECT FROM pg_rewrite r JOIN pg_depend d
			ON (d.classid, d.objid, d.refobjid) = ('pg_rewrite'::regclass, r.oid, to_regclass(remote))
			WHERE r.ev_class = to_regclass(own)) AND NOT EXISTS (SELECT FROM pg_rewrite r JOIN pg_depend d
			ON (d.classid, d.objid) = ('pg_rewrite'::regclass, r.oid)
			WHERE r.ev_class = to_regclass(own) AND d.refobjid IN (SELECT oid FROM ({retired}) AS retired)) THEN
		RETURN;
	END IF;
	SET LOCAL client_min_messages = warning;
	IF to_regclass(own) IS NOT NULL THEN
		EXECUTE format('DROP TRIGGER IF EXISTS vecext_insert ON %s', own); -- locks the view before its table
	END IF;
	IF is_remote THEN
		EXECUTE format('CREATE FOREIGN TABLE IF NOT EXISTS %s () SERVER vecextd OPTIONS (collection %L)', remote, {collection});
		FOR change IN
			WITH wanted AS (SELECT * FROM unnest(names, types) WITH ORDINALITY AS w (name, type, place))
			SELECT step FROM (SELECT * FROM pg_attribute WHERE attrelid = remote::regclass AND attnum > 0 AND NOT attisdropped) a
				FULL JOIN wanted ON name = attname AND atttypid = type::regtype
					AND replace(coalesce(substring(type FROM modifier), ''), ' ', '')
						= replace(coalesce(substring(format_type(atttypid, atttypmod) FROM modifier), ''), ' ', ''),
				LATERAL (SELECT CASE WHEN name IS NULL THEN format('RENAME %I TO %I', attname, 'former/' || attnum)
					WHEN attnum IS NULL THEN format('ADD %I %s', name, type) END) AS needed (step)
			WHERE step IS NOT NULL ORDER BY place NULLS FIRST
		LOOP
			EXECUTE format('ALTER FOREIGN TABLE %s %s', remote, change);
		END LOOP;
	END IF;
	{replacement};
	IF is_remote THEN
		FOR change IN SELECT attname FROM pg_attribute
			WHERE attrelid = remote::regclass AND attnum > 0 AND NOT attisdropped AND attname <> ALL (names)
		LOOP
			EXECUTE format('ALTER FOREIGN TABLE %s DROP %I', remote, change);
		END LOOP;
		FOR change IN SELECT relowner::regrole FROM pg_class WHERE oid = own::regclass AND pg_get_userbyid(relowner) <> current_user LOOP
			EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON %s TO %s', remote, change);
		END LOOP;
		EXECUTE format('CREATE TRIGGER vecext_insert INSTEAD OF INSERT ON %s FOR EACH ROW'
			' EXECUTE FUNCTION qdrant_admin.insert_remote()', own);
	END IF;
END)sql";

/* `numbers` is a regular expression for those of the collections. */
std::string retired_tables_query(const std::string &numbers)
{
	return fmt::format(
		"SELECT oid, relname FROM pg_class WHERE relnamespace = 'qdrant_storage'::regnamespace::oid AND relkind = 'r'"
		" AND relname ~ '^c{0}_s[0-9]+$' AND relname::text NOT IN (SELECT pg_catalog.format('c%s_s%s', collection, "
		"shard)"
		" FROM qdrant_storage.shards)",
		numbers);
}

std::vector<std::string> viewed_tables(const StoredCollection &collection, const StagedTables &staged)
{
	std::vector<std::string> tables;
	tables.reserve(collection.shards.size());
	for (const shard::ShardState &shard : collection.shards)
		tables.push_back("qdrant_storage." + (staged.contains(shard.shard)
												  ? staged.at(shard.shard).name
												  : shard::shard_table(collection.number, shard.shard)));
	return tables;
}

std::string read_only(const std::string &select)
{
	return fmt::format("SELECT * FROM ({}) AS {}", select, kSubquery);
}

std::string view_name(const StoredCollection &collection)
{
	return quote_identifier(bounded_name(collection.name));
}

enum class KeyColumn : uint8_t { kWithout, kIfAny };

bool has_key_column(const StoredCollection &collection)
{
	return collection.config.sharding_method == model::ShardingMethod::kCustom;
}

/* The view's columns, each written as `pattern`. {0} is the table's column, or `key`. {1} is the view's column, {2} its
 * type. {3} and {4} are its names in the view and in the foreign table, and {5} is its type, as constants. */
std::string view_columns(const StoredCollection &collection, const char *pattern, KeyColumn with = KeyColumn::kWithout,
						 const std::string &key = "")
{
	const shard::ShardSchema schema = schema_of(collection);
	std::string list;
	for (const auto &column : shard::table_columns(schema, with == KeyColumn::kIfAny && has_key_column(collection))) {
		list += list.empty() ? "" : ", ";
		list += fmt::format(fmt::runtime(pattern), column.stored.empty() ? key : column.stored,
							quote_identifier(column.name), postgres::type_sql(column.type), quote_literal(column.name),
							quote_literal(column.foreign_name), quote_literal(postgres::type_sql(column.type)));
	}
	return list;
}

std::string key_constant(const StoredCollection &collection, model::ShardId shard)
{
	const auto place = collection.placement.find(shard);
	if (place == collection.placement.end() || !place->second.key)
		return "NULL::jsonb";
	return postgres::json_literal(shard::key_json(*place->second.key)) + "::jsonb";
}

std::string select_local_points(const StoredCollection &collection, const StagedTables &staged,
								KeyColumn with = KeyColumn::kWithout)
{
	if (collection.shards.empty())
		return read_only("SELECT " + view_columns(collection, "NULL::{2} AS {1}", with) + " WHERE false");
	std::string sql;
	auto shard = collection.shards.begin();
	for (const std::string &table : viewed_tables(collection, staged))
		sql +=
			fmt::format("{}SELECT {} FROM {}", sql.empty() ? "" : " UNION ALL ",
						view_columns(collection, "{0} AS {1}", with, key_constant(collection, shard++->shard)), table);
	return read_only(sql);
}

bool lacks_shards(const StoredCollection &collection)
{
	return collection.shards.size() < collection.placement.size();
}

std::string table_array(const StoredCollection &collection, const StagedTables &staged)
{
	if (collection.shards.empty())
		return "ARRAY[]::regclass[]";
	return fmt::format("ARRAY['{}']::regclass[]", fmt::join(viewed_tables(collection, staged), "', '"));
}

/* The condition is always true. It carries the query that src/foreign/local_reads.h reads instead. */
std::string from_remote_points(const StoredCollection &collection, const StagedTables &staged)
{
	const std::string table = "qdrant_remote." + view_name(collection);
	std::string sql = fmt::format(" FROM {} AS {}", table, kRemoteAlias);
	if (lacks_shards(collection))
		return sql;
	return fmt::format("{} WHERE true OR EXISTS ({} WHERE (SELECT qdrant_admin.read_locally({}, "
					   "qdrant_cluster.why_not_whole({}, {}))))",
					   sql, select_local_points(collection, staged, KeyColumn::kIfAny), quote_literal(table),
					   collection.number, table_array(collection, staged));
}

/* Where shards are missing, a function is the source of the rows. The planner could drop a mere
 * condition together with the scan, and the query would return nothing instead of the error. */
std::string select_all_points(const StoredCollection &collection, const StagedTables &staged)
{
	if (collection.placement.empty())
		return select_local_points(collection, staged);
	const std::string name = quote_literal(bounded_name(collection.name));
	if (lacks_shards(collection))
		return fmt::format("SELECT * FROM qdrant_cluster.refuse_part({}, {}, {}) AS {} ({})", name,
						   collection.shards.size(), collection.placement.size(), kSubquery,
						   view_columns(collection, "{1} {2}"));
	/* As a subquery, the check runs once for all shards and rescans. */
	return fmt::format("{} WHERE (SELECT qdrant_cluster.require_whole({}, {}, {}))",
					   select_local_points(collection, staged), collection.number, name,
					   table_array(collection, staged));
}

/* A collection with custom sharding gets its views with its first key. */
bool has_local_view(const StoredCollection &collection)
{
	return !collection.placement.empty() || collection.sharding.last_shard > 0;
}

bool has_whole_view(const StoredCollection &collection)
{
	return has_local_view(collection) || !collection.shards.empty();
}

bool keeps_columns(const StoredCollection &before, const StoredCollection &after)
{
	return before.number == after.number && std::ranges::all_of(before.vectors, [&](const StoredVector &vector) {
			   return find_column(after, vector.column) != nullptr;
		   });
}

/* `query` and `keeps` are expressions. */
std::string replacement_block(const std::string &view, const std::string &query, const std::string &keeps)
{
	return fmt::format(fmt::runtime(kReplaceView), fmt::arg("target", quote_literal(view)), fmt::arg("query", query),
					   fmt::arg("keeps_columns", keeps), fmt::arg("used_objects", kUsedObjects),
					   fmt::arg("home", quote_literal(postgres::own_schema())));
}

std::string do_block(const std::string &block)
{
	return fmt::format("DO {};\n", quote_literal(block));
}

/* A resharding adds a shard and changes the routing in one step. A statement that holds the view may be waiting for
 * that routing, so the view takes the shard only at the end. It reads no local table until then. */
StoredCollection without_coming_shard(StoredCollection collection)
{
	if (const auto &migration = collection.sharding.migration;
		migration && migration->kind == model::MigrationKind::kUp) {
		collection.placement.erase(migration->shard);
		std::erase_if(collection.shards, [&](const auto &shard) { return shard.shard == migration->shard; });
	}
	return collection;
}

std::string peer_view_script(const StoredCollection &before, const StoredCollection &after, const StagedTables &staged,
							 Views stage)
{
	using fmt::arg;
	const bool keeps = keeps_columns(before, after) || !has_whole_view(before);
	const bool is_same = keeps && before.vectors.size() == after.vectors.size();
	const std::string remote = from_remote_points(after, staged);
	const std::string query = fmt::format("CASE WHEN is_remote THEN 'SELECT ' || shown || {} ELSE {} END",
										  quote_literal(remote), quote_literal(select_all_points(after, staged)));
	const std::string replacement =
		replacement_block("qdrant." + view_name(after), query, fmt::format("{} AND (NOT had_key OR has_key)", keeps));
	return do_block(fmt::format(
		fmt::runtime(kPeerView), arg("name", quote_literal(view_name(after))),
		arg("collection", quote_literal(after.name)),
		arg("retired", retired_tables_query(std::to_string(after.number))),
		arg("gains_key", has_key_column(after) && lacks_shards(after) && stage == Views::kFinal),
		arg("names", view_columns(after, "{4}", KeyColumn::kIfAny)),
		arg("labels", view_columns(after, "{3}", KeyColumn::kIfAny)),
		arg("types", view_columns(after, "{5}", KeyColumn::kIfAny)),
		arg("is_unchanged", is_same && from_remote_points(before, {}) == remote), arg("replacement", replacement)));
}

} /* namespace */

std::string views_script(const StoredCollection &before, const StoredCollection &after, const StagedTables &staged,
						 Views stage)
{
	const auto local_view = [&](bool exists, const char *schema) {
		const std::string name = fmt::format("{}.{}", schema, view_name(after));
		const std::string select = select_local_points(after, staged);
		return exists ? do_block(replacement_block(name, quote_literal(select),
												   fmt::to_string(keeps_columns(before, after))))
					  : fmt::format("CREATE VIEW {} AS {};\n", name, select);
	};
	if (!has_local_view(after))
		return has_whole_view(after) ? local_view(has_whole_view(before), "qdrant") + view_writes_script(after) : "";
	/* This fails if a user's object has the name. */
	const std::string claim =
		has_whole_view(before) ? "" : fmt::format("CREATE VIEW qdrant.{} AS SELECT;\n", view_name(after));
	return claim + peer_view_script(without_coming_shard(before), without_coming_shard(after), staged, stage) +
		   local_view(has_local_view(before), "qdrant_local");
}

std::string renew_views_script(const StoredCollection &collection)
{
	StoredCollection before = collection;
	if (has_local_view(before))
		before.shards.clear();
	return views_script(before, collection) + drop_retired_tables_script(collection);
}

std::string drop_retired_tables_script(const StoredCollection &collection)
{
	if (!has_local_view(collection))
		return "";
	return do_block(fmt::format("DECLARE retired record; BEGIN FOR retired IN {} LOOP"
								" EXECUTE 'DROP TABLE ' || retired.oid::regclass::text; END LOOP; END",
								retired_tables_query(std::to_string(collection.number))));
}

std::string retired_shards_query(uint64_t collection)
{
	return fmt::format("SELECT substring(relname::text FROM '[0-9]+$') FROM ({}) AS retired",
					   retired_tables_query(std::to_string(collection)));
}

std::string replan_script(const StoredCollection &collection)
{
	if (lacks_shards(without_coming_shard(collection)))
		return "";
	return do_block(
		fmt::format("BEGIN IF to_regclass({0}) IS NOT NULL THEN PERFORM qdrant_admin.replan({0}); END IF; END",
					quote_literal("qdrant_remote." + view_name(collection))));
}

std::string drop_views_script(const StoredCollection &collection)
{
	std::string sql = "DROP VIEW IF EXISTS qdrant." + view_name(collection) + ";\n";
	if (has_local_view(collection))
		sql += fmt::format("SET LOCAL client_min_messages = warning; DROP VIEW IF EXISTS qdrant_local.{0};"
						   " DROP FOREIGN TABLE IF EXISTS qdrant_remote.{0};\n",
						   view_name(collection));
	return sql;
}

std::string view_check_script()
{
	return kViewCheck;
}

/* pg_get_viewdef() would lock all tables of all collections. */
std::string outdated_views_query()
{
	return fmt::format(
		"SELECT c.number FROM qdrant_storage.collections c JOIN pg_class v ON v.relname = c.view_name::name"
		" AND v.relnamespace IN (to_regnamespace('qdrant'), to_regnamespace('qdrant_local'))"
		" WHERE (SELECT CASE WHEN v.relnamespace = 'qdrant'::regnamespace AND to_regnamespace('qdrant_remote') IS NOT "
		"NULL"
		" AND to_regclass(format('qdrant_local.%I', v.relname)) IS NOT NULL"
		" THEN NOT is_remote OR to_regclass(format('qdrant_remote.%I', v.relname)) IS NULL"
		" ELSE is_remote OR strpos(ev_action::text, ':aliasname {} ') = 0 END"
		" FROM pg_rewrite, LATERAL (SELECT strpos(ev_action::text, ':alias {{ALIAS :aliasname {} ') > 0) AS form "
		"(is_remote)"
		" WHERE ev_class = v.oid AND rulename = '_RETURN')"
		" OR v.relnamespace <> 'qdrant'::regnamespace AND EXISTS ("
		"SELECT to_regclass(format('qdrant_storage.c%s_s%s', collection, shard))::oid FROM qdrant_storage.shards"
		" WHERE collection = c.number EXCEPT SELECT refobjid FROM pg_rewrite r JOIN pg_depend"
		" ON (classid, objid) = ('pg_rewrite'::regclass, r.oid) WHERE ev_class = v.oid)"
		" UNION SELECT substring(relname::text FROM '[0-9]+')::bigint FROM ({}) AS retired",
		kSubquery, kRemoteAlias, retired_tables_query("[0-9]+"));
}

} /* namespace vecext::collection */
