/*
 * catalog_views.cpp: see catalog_views.h.
 */
#include "collection/catalog/catalog_views.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "postgres/sql_text.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

using postgres::bounded_name;
using postgres::quote_identifier;
using postgres::quote_literal;

namespace {

/* PostgreSQL does not write through a view of a subquery, but plans its reads in the same way. */
constexpr char kSubquery[] = "read_only_points";

/* It reads the catalog in the query's snapshot, so the states fit the rows. Replacing the view at each
 * change of a state would make a failover wait for readers. Updates wait for an initializing replica,
 * so that lacks none. The stored JSON is searched as text, since a shard key may hold U+0000. */
constexpr char kViewCheck[] = R"sql(
CREATE FUNCTION qdrant_cluster.require_whole(wanted bigint, view_name text, tables regclass[]) RETURNS boolean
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
	IF reason IS NULL THEN
		RETURN true;
	END IF;
	RAISE object_not_in_prerequisite_state USING
		MESSAGE = format('this peer cannot show collection "%s" now: %s', view_name, reason),
		HINT = format('Try again later, or use the API. qdrant_local.%I shows this peer''s rows as they are.', view_name);
END $$;
GRANT EXECUTE ON FUNCTION qdrant_cluster.require_whole TO PUBLIC;
DO $$ BEGIN
	EXECUTE format('ALTER FUNCTION qdrant_cluster.require_whole OWNER TO %s',
		(SELECT relowner::regrole FROM pg_class WHERE oid = 'qdrant_storage.collections'::regclass));
END $$;
)sql";

/* The head of the two blocks below. CREATE OR REPLACE alone would reset options such as security_invoker. */
constexpr char kViewVariables[] = R"sql(
DECLARE
	target text := {};
	former oid := to_regclass(target);
	creation text := format('CREATE OR REPLACE VIEW %s %s AS %s', target,
		(SELECT 'WITH (' || array_to_string(reloptions, ', ') || ')' FROM pg_class WHERE oid = former), {});
)sql";

constexpr char kReplaceView[] = "BEGIN EXECUTE creation; END";

/* A view cannot lose a column. So a new one takes its name and all that users have attached to it. */
constexpr char kExchangeView[] = R"sql(
	dependents text;
	triggers text;
	successor oid;
	step text;
BEGIN
	IF former IS NULL THEN
		EXECUTE creation;
		RETURN;
	END IF;
	SELECT coalesce(string_agg(format('CREATE OR REPLACE VIEW %s.%I %s AS %s', relnamespace::regnamespace, relname,
		'WITH (' || array_to_string(reloptions, ', ') || ')', pg_get_viewdef(oid)), ';' ORDER BY oid DESC), '') INTO dependents
	FROM pg_class WHERE relkind = 'v' AND oid <> former AND oid IN (SELECT r.ev_class FROM pg_rewrite r JOIN pg_depend d
		ON (d.classid, d.objid, d.refclassid, d.refobjid) = ('pg_rewrite'::regclass, r.oid, 'pg_class'::regclass, former));
	SELECT coalesce(string_agg(pg_get_triggerdef(oid), ';'), '') INTO triggers FROM pg_trigger WHERE tgrelid = former;
	EXECUTE dependents; -- locks them first, as their readers do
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
	LOOP
		EXECUTE step;
	END LOOP;
	EXECUTE dependents || triggers;
	EXECUTE format('DROP VIEW %s', former::regclass);
EXCEPTION WHEN dependent_objects_still_exist OR undefined_column THEN
	RAISE dependent_objects_still_exist USING DETAIL = SQLERRM,
		MESSAGE = format('cannot drop a column of view %s because other objects depend on it', target);
END)sql";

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

/* The view's columns, each written as `pattern`: {0} is the table's column, {1} the view's, and
 * {2} the type. The default vector is shown as "vector"; no name may hide another column. */
std::string view_columns(const StoredCollection &collection, const char *pattern)
{
	std::set<std::string> taken;
	std::string list;
	const auto add = [&](const std::string &column, std::string name, const std::string &type) {
		while (!taken.insert(name).second)
			name = bounded_name(fmt::format("vector {}", name));
		list += list.empty() ? "" : ", ";
		list += fmt::format(fmt::runtime(pattern), column, quote_identifier(name), type);
	};
	add("id", "id", "point_id");
	add("version", "version", "bigint");
	add("payload", "payload", "jsonb");
	for (const StoredVector &vector : collection.vectors)
		add(vector.column, bounded_name(vector.name.empty() ? "vector" : vector.name),
			shard::column_type(vector_column(collection.config, vector)));
	return list;
}

std::string select_local_points(const StoredCollection &collection, const StagedTables &staged)
{
	if (collection.shards.empty())
		return read_only("SELECT " + view_columns(collection, "NULL::{2} AS {1}") + " WHERE false");
	const std::string columns = view_columns(collection, "{0} AS {1}");
	std::string sql;
	for (const std::string &table : viewed_tables(collection, staged))
		sql += fmt::format("{}SELECT {} FROM {}", sql.empty() ? "" : " UNION ALL ", columns, table);
	return read_only(sql);
}

/* Where shards are missing, a function is the source of the rows. The planner could drop a mere
 * condition together with the scan, and the query would return nothing instead of the error. */
std::string select_all_points(const StoredCollection &collection, const StagedTables &staged)
{
	if (collection.placement.empty())
		return select_local_points(collection, staged);
	const std::string name = quote_literal(bounded_name(collection.name));
	if (collection.shards.size() < collection.placement.size())
		return fmt::format("SELECT * FROM qdrant_cluster.refuse_part({}, {}, {}) AS {} ({})", name,
						   collection.shards.size(), collection.placement.size(), kSubquery,
						   view_columns(collection, "{1} {2}"));
	/* As a subquery, the check runs once for all shards and rescans. */
	return fmt::format("{} WHERE (SELECT qdrant_cluster.require_whole({}, {}, ARRAY['{}']::regclass[]))",
					   select_local_points(collection, staged), collection.number, name,
					   fmt::join(viewed_tables(collection, staged), "', '"));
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

} /* namespace */

std::string views_script(const StoredCollection &before, const StoredCollection &after, const StagedTables &staged)
{
	const bool keeps_columns =
		before.number == after.number && std::ranges::all_of(before.vectors, [&](const StoredVector &vector) {
			return find_column(after, vector.column) != nullptr;
		});
	const auto view = [&](bool exists, const char *schema, const std::string &select) {
		const std::string name = fmt::format("{}.{}", schema, view_name(after));
		if (!exists)
			return fmt::format("CREATE VIEW {} AS {};\n", name, select);
		const std::string variables = fmt::format(kViewVariables, quote_literal(name), quote_literal(select));
		return fmt::format("DO {};\n", quote_literal(variables + (keeps_columns ? kReplaceView : kExchangeView)));
	};
	std::string sql;
	if (has_whole_view(after))
		sql = view(has_whole_view(before), "qdrant", select_all_points(after, staged));
	if (has_local_view(after))
		sql += view(has_local_view(before), "qdrant_local", select_local_points(after, staged));
	return sql;
}

std::string drop_views_script(const StoredCollection &collection)
{
	std::string sql = "DROP VIEW IF EXISTS qdrant." + view_name(collection) + ";\n";
	if (has_local_view(collection))
		sql += "DROP VIEW IF EXISTS qdrant_local." + view_name(collection) + ";\n";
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
		" WHERE (SELECT strpos(ev_action::text, ':aliasname {} ') = 0 FROM pg_rewrite"
		" WHERE ev_class = v.oid AND rulename = '_RETURN')",
		kSubquery);
}

} /* namespace vecext::collection */
