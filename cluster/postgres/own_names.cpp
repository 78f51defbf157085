/*
 * own_names.cpp: see own_names.h.
 */
#include "postgres/own_names.h"

#include <fmt/core.h>

#include <algorithm>
#include <atomic>
#include <list>
#include <mutex>
#include <set>

#include "model/error.h"
#include "postgres/connection.h"
#include "postgres/sql_text.h"

namespace vecext::postgres {

namespace {

/* No call is an exact match for a polymorphic function. So that counts only where nobody else can overload it. */
constexpr char kOwnSignatures[] = R"(SET LOCAL search_path = pg_catalog, pg_temp;
WITH home AS (SELECT typnamespace AS id, typowner AS installer FROM pg_type WHERE oid = {type}),
trusted AS (SELECT oid FROM pg_roles, home WHERE rolsuper OR oid = installer)
SELECT proname || '(' || replace(oidvectortypes(proargtypes), {prefix}, '') || ')' FROM pg_proc p, home
WHERE pronamespace = id AND proowner IN (TABLE trusted) AND CASE WHEN 'anyelement'::regtype::oid = ANY (proargtypes) THEN
	NOT EXISTS (SELECT FROM pg_proc o WHERE o.proname = p.proname AND o.pronamespace = id AND o.proowner NOT IN (TABLE trusted))
	AND NOT EXISTS (SELECT FROM pg_roles r WHERE rolcanlogin AND has_schema_privilege(r.oid, id, 'CREATE')
		AND NOT pg_has_role(r.oid, coalesce((SELECT nspowner FROM pg_namespace WHERE nspname = 'qdrant_storage'),
			(SELECT oid FROM pg_roles WHERE rolname = current_user)), 'USAGE')) ELSE true END
UNION ALL
SELECT oprname || '(' || replace(oprleft::regtype || ', ' || oprright::regtype, {prefix}, '') || ')' FROM pg_operator, home
WHERE oprnamespace = id AND oprowner IN (TABLE trusted))";

constexpr std::string_view kTypesOfExtension[] = {"point_id", "vector",   "halfvec",  "sparsevec",
												  "multivec", "vecquery", "textquery"};
constexpr std::string_view kCatalogPrefix = "pg_catalog.";

struct OwnNames {
	std::string schema;
	std::set<std::string, std::less<>> signatures;

	bool operator==(const OwnNames &) const = default;
};

/* Null until the first session. Readers take no lock, so what it has pointed to is never freed. */
std::atomic<const OwnNames *> known_names = nullptr;

void publish_names(OwnNames names)
{
	static std::mutex mutex;
	static auto &all = *new std::list<OwnNames>();
	const std::scoped_lock lock(mutex);
	const auto same = std::ranges::find(all, names);
	known_names = same == all.end() ? &all.emplace_back(std::move(names)) : &*same;
}

/* With one allocation, because each statement names several objects. */
std::string joined_text(std::initializer_list<std::string_view> parts)
{
	size_t size = 0;
	for (const std::string_view part : parts)
		size += part.size();
	std::string text(size, ' ');
	auto end = text.begin();
	for (const std::string_view part : parts)
		end = std::ranges::copy(part, end).out;
	return text;
}

bool is_parameter_of(std::string_view argument, std::string_view type)
{
	const size_t end = argument.find_first_not_of("0123456789", 1);
	return argument.starts_with('$') && end != std::string_view::npos && argument.substr(end).starts_with("::") &&
		   argument.substr(end + 2) == type;
}

} /* namespace */

void learn_own_names(Connection &connection, const std::string &schema, uint32_t point_id_type, Deadline deadline)
{
	const Result rows = connection.command(fmt::format(fmt::runtime(kOwnSignatures), fmt::arg("type", point_id_type),
													   fmt::arg("prefix", quote_literal(schema + "."))),
										   deadline);
	OwnNames names{.schema = schema, .signatures = {}};
	for (int row = 0; row < rows.rows(); row++)
		names.signatures.insert(rows.text(row, 0));
	publish_names(std::move(names));
}

std::string own_schema()
{
	const OwnNames *names = known_names;
	return names != nullptr ? names->schema : "public";
}

bool is_own_type(std::string_view type)
{
	const std::string_view name(type.begin(), std::ranges::find_if(type, [](char c) { return c == '(' || c == '['; }));
	return std::ranges::count(kTypesOfExtension, name) > 0;
}

std::string type_sql(std::string_view type)
{
	return is_own_type(type) ? joined_text({own_schema(), ".", type}) : std::string(type);
}

std::string own_operator(std::string_view name)
{
	return joined_text({" OPERATOR(", own_schema(), ".", name, ") "});
}

bool has_own(std::string_view signature)
{
	const OwnNames *names = known_names;
	if (const size_t prefix = signature.find(kCatalogPrefix); prefix != std::string_view::npos)
		return has_own(std::string(signature).erase(prefix, kCatalogPrefix.size()));
	return names == nullptr || names->signatures.contains(signature);
}

std::string own_call(std::string_view signature, const std::vector<std::string> &arguments)
{
	const bool has_arguments = !signature.ends_with("()");
	if (arguments.size() != (has_arguments ? static_cast<size_t>(std::ranges::count(signature, ',')) + 1 : 0))
		throw model::internal(fmt::format("{} got {} arguments", signature, arguments.size()));
	size_t start = signature.find('(') + 1;
	std::string sql = has_own(signature) ? own_schema() + "." : std::string(kCatalogPrefix);
	sql += signature.substr(0, start);
	for (const std::string &argument : arguments) {
		const size_t end = signature.find_first_of(",)", start);
		const std::string type = type_sql(signature.substr(start, end - start));
		if (type == "anyelement" || is_parameter_of(argument, type))
			sql += argument;
		else
			sql.append("(").append(argument).append(")::").append(type);
		sql += signature.substr(end, 2);
		start = end + 2;
	}
	return has_arguments ? sql : sql + ")";
}

std::string with_own_class(std::string definition)
{
	const size_t column = definition.find('(') + 1;
	const size_t end = definition.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789", column);
	if (end != std::string::npos && definition[end] == ' ')
		definition.insert(end + 1, own_schema() + ".");
	return definition;
}

} /* namespace vecext::postgres */
