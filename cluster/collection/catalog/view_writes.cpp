/*
 * view_writes.cpp: see view_writes.h.
 *
 * The function's text is a template for SQL's format(). %1$s is the extension's schema, which is not on the function's
 * search_path, because others may create objects there.
 */
#include "collection/catalog/view_writes.h"

#include <fmt/format.h>

#include "postgres/own_names.h"
#include "postgres/sql_text.h"
#include "shard/sql/row_columns.h"
#include "shard/sql/row_versions.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

namespace {

/* As a constant. NULL before 0.3.0. */
std::string schema_of_extension()
{
	return postgres::has_own("stored_payload(jsonb)") ? postgres::quote_literal(postgres::own_schema()) + "::text"
													  : "NULL::text";
}

/* shard/sql/row_versions.h explains the version. */
constexpr char kWriteFunction[] = R"sql(
DECLARE
	target integer;
	next_version bigint;
	is_locked boolean;
	growth integer;
BEGIN
	IF TG_TABLE_SCHEMA <> 'qdrant' THEN
		RAISE insufficient_privilege USING MESSAGE = 'this trigger belongs to the view of a collection';
	ELSIF TG_OP = 'DELETE' THEN
		NEW := OLD;
	ELSIF NEW.id IS NULL THEN
		RAISE not_null_violation USING MESSAGE = 'a point needs an id';
	ELSIF NEW.version IS DISTINCT FROM OLD.version OR NEW.id OPERATOR(%1$s.<>) OLD.id THEN
		RAISE feature_not_supported USING MESSAGE = 'cannot assign the version or change the id of point ' || NEW.id::text;
	END IF;
	target := {shard};
	IF TG_OP <> 'DELETE' THEN
		SELECT {clock}, EXISTS (SELECT FROM qdrant_storage.settings WHERE name = 'write_lock') INTO next_version, is_locked
		FROM qdrant_storage.shards s WHERE s.collection = {number} AND s.shard = target ORDER BY s.lap DESC LIMIT 1;
		IF NOT FOUND THEN
			RAISE serialization_failure USING MESSAGE = 'the collection is newer than the transaction''s snapshot';
		ELSIF is_locked THEN
			RAISE read_only_sql_transaction USING MESSAGE = (SELECT coalesce(max(value ->> 'message'), 'Write operations are forbidden')
				FROM qdrant_storage.settings WHERE name = 'write_lock');
		END IF;
		NEW.payload := %1$s.stored_payload(coalesce(NEW.payload, '{{}}'));{preparations}
	END IF;
	CASE target{branches}
	END CASE;
	IF growth IS NULL AND FOUND THEN
		RAISE serialization_failure USING MESSAGE = 'point ' || OLD.id::text || ' was changed after it was read',
			HINT = 'Try the transaction again. One statement cannot change a point twice.';
	ELSIF growth IS NULL THEN
		RETURN NULL;
	END IF;
	INSERT INTO qdrant_storage.sql_writes VALUES ({number}, target, growth);
	RETURN NEW;
END)sql";

/* A view's rows are not locked when they are read. Without the comparison, a concurrent change would be lost. */
constexpr char kShardBranch[] = R"sql(
	WHEN {shard} THEN
		IF TG_OP <> 'DELETE' AND NOT {has_room} THEN
			RAISE configuration_limit_exceeded USING MESSAGE = 'the disk is almost full',
				HINT = 'Delete points of this collection, delete collections or snapshots, or enlarge the disk.';
		ELSIF TG_OP = 'INSERT' THEN
			INSERT INTO {table} AS t (id, version, {columns}) VALUES (NEW.id, next_version, {values})
			ON CONFLICT (id) DO UPDATE SET {assignments} RETURNING (t.xmax = 0)::integer, t.version INTO growth, NEW.version;
		ELSIF TG_OP = 'UPDATE' THEN
			UPDATE {table} AS t SET {assignments} WHERE {is_as_read} RETURNING 0, t.version INTO growth, NEW.version;
		ELSE
			DELETE FROM {table} AS t WHERE {is_as_read} RETURNING -1 INTO growth;
		END IF;
		IF growth IS NULL THEN
			PERFORM FROM {table} AS t WHERE t.id OPERATOR(%1$s.=) OLD.id;
		END IF;)sql";

/* A plan that was made for an empty table would scan it for each row. */
constexpr char kInstallTrigger[] = R"sql(
DECLARE
	home text := {home};
BEGIN
	IF home IS NULL OR EXISTS (SELECT FROM qdrant_storage.settings WHERE name = 'cluster') THEN
		RETURN;
	END IF;
	EXECUTE format('CREATE OR REPLACE FUNCTION {function}() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER'
		' SET search_path = pg_catalog, pg_temp SET enable_seqscan = off AS %L', format({body}, home));
	REVOKE ALL ON FUNCTION {function} FROM PUBLIC;
	EXECUTE format('ALTER FUNCTION {function} OWNER TO %s', (SELECT relowner::regrole FROM pg_class WHERE oid = {view}::regclass));
	EXECUTE format('CREATE OR REPLACE TRIGGER vecext_write INSTEAD OF INSERT OR UPDATE OR DELETE ON %s'
		' FOR EACH ROW EXECUTE FUNCTION {function}()', {view});
END)sql";

std::string write_function(uint64_t collection)
{
	return fmt::format("qdrant_storage.write_c{}", collection);
}

std::string name_in_template(const std::string &name)
{
	std::string escaped;
	for (const char c : postgres::quote_identifier(name))
		escaped.append(c == '%' ? 2 : 1, c);
	return escaped;
}

/* Normalizing a stored halfvec again could change it. */
std::string vector_preparation(const shard::VectorColumn &vector, const std::string &name)
{
	const model::VectorParams &params = vector.params;
	std::string arguments = "NEW." + name + (shard::column_type(vector).starts_with("halfvec") ? "::%1$s.vector" : "");
	if (!vector.sparse)
		arguments += fmt::format(", '{}'::text", kStoredFormNames[static_cast<size_t>(shard::stored_form_of(params))]);
	if (shard::is_wide(params))
		arguments += fmt::format(", {}", params.size);
	return fmt::format("\n\t\tIF TG_OP = 'INSERT' OR NOT record_image_eq(ROW(NEW.{0}), ROW(OLD.{0})) THEN"
					   " NEW.{0} := %1$s.stored_vector({1}); END IF;",
					   name, arguments);
}

std::string write_function_text(const StoredCollection &collection)
{
	using fmt::arg;
	const shard::ShardSchema schema = schema_of(collection);
	std::string columns = "payload", values = "NEW.payload", old_values = "OLD.payload", preparations, branches;
	std::string assignments = shard::raise_version_sql("next_version") + ", payload = NEW.payload";
	for (const shard::TableColumn &column : shard::table_columns(schema, false)) {
		if (!column.vector)
			continue;
		const std::string name = name_in_template(column.name);
		columns += ", " + column.stored;
		values += ", NEW." + name;
		old_values += ", OLD." + name;
		assignments += ", " + column.stored + " = " + shard::replacement_sql(column.stored, "NEW." + name);
		preparations += vector_preparation(*column.vector, name);
	}
	const std::string is_as_read =
		fmt::format("t.id OPERATOR(%1$s.=) OLD.id AND record_image_eq(ROW(t.version, {}), ROW(OLD.version, {}))",
					columns, old_values);
	std::vector<uint32_t> shards;
	for (const shard::ShardState &state : collection.shards) {
		shards.push_back(state.shard);
		const std::string table = "qdrant_storage." + shard::shard_table(collection.number, state.shard);
		const std::string has_room = postgres::has_own("vecext_has_room(regclass)")
										 ? fmt::format("%1$s.vecext_has_room('{}'::regclass)", table)
										 : "true";
		branches += fmt::format(fmt::runtime(kShardBranch), arg("shard", state.shard), arg("table", table),
								arg("has_room", has_room), arg("columns", columns), arg("values", values),
								arg("assignments", assignments), arg("is_as_read", is_as_read));
	}
	const std::string shard = shards.size() == 1
								  ? std::to_string(shards.front())
								  : fmt::format("%1$s.point_ring(NEW.id, {}, '{{{}}}'::integer[])",
												static_cast<int>(collection.ring), fmt::join(shards, ","));
	return fmt::format(fmt::runtime(kWriteFunction), arg("number", collection.number), arg("shard", shard),
					   arg("clock", shard::kClockVersion), arg("preparations", preparations),
					   arg("branches", branches));
}

} /* namespace */

std::string view_writes_script(const StoredCollection &collection)
{
	using postgres::quote_literal;
	const std::string view = "qdrant." + postgres::quote_identifier(postgres::bounded_name(collection.name));
	const std::string block =
		fmt::format(fmt::runtime(kInstallTrigger), fmt::arg("home", schema_of_extension()),
					fmt::arg("function", write_function(collection.number)), fmt::arg("view", quote_literal(view)),
					fmt::arg("body", quote_literal(write_function_text(collection))));
	return "DO " + quote_literal(block) + ";\n";
}

std::string end_view_writes_script(uint64_t collection)
{
	return "DROP FUNCTION IF EXISTS " + write_function(collection) + " CASCADE;\n";
}

std::string drop_view_writes_script(uint64_t collection)
{
	return end_view_writes_script(collection) +
		   fmt::format("DELETE FROM qdrant_storage.sql_writes WHERE collection = {};\n", collection);
}

std::string fold_view_writes_script()
{
	return R"(
WITH folded AS (DELETE FROM qdrant_storage.sql_writes RETURNING *)
UPDATE qdrant_storage.shards s SET operation = operation + 1, points = points + f.added
FROM (SELECT collection, shard, sum(added) AS added FROM folded GROUP BY 1, 2) f
WHERE (s.collection, s.shard) = (f.collection, f.shard))";
}

std::string writable_views_query()
{
	return "SELECT number FROM qdrant_storage.collections WHERE to_regproc('qdrant_storage.write_c' || number) IS NOT "
		   "NULL";
}

/* The extension may have moved to another schema. Triggers from before 0.5.0 repeat versions. */
std::string unwritable_views_query()
{
	return fmt::format(R"(
SELECT number FROM qdrant_storage.collections, to_regclass(format('qdrant.%I', view_name)) AS own, (SELECT {}) AS extension (home)
WHERE own IS NOT NULL AND NOT EXISTS (SELECT FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid
	WHERE tgrelid = own AND proname = 'write_c' || number AND strpos(prosrc, 'OPERATOR(' || home || '.=)') > 0
		AND strpos(prosrc, 'clock_timestamp()') > 0))",
					   schema_of_extension());
}

} /* namespace vecext::collection */
