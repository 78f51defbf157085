/*
 * api_role.cpp: see api_role.h.
 */
#include "postgres/api_role.h"

#include <fmt/core.h>

#include "postgres/conninfo.h"

namespace vecext::postgres {

namespace {

/* Triggers and policies expect the role's usual search_path. */
constexpr char kApiSession[] = R"(
SELECT session_user, concat_ws(', ', (SELECT typnamespace::regnamespace FROM pg_type WHERE oid = {}), nullif(reset_val, '')),
	current_setting('vecext.refuse_untrusted_overloads', true)
FROM pg_settings WHERE name = 'search_path')";

/* Without a database's name, libpq takes the user's. */
std::string as_role(const std::string &conninfo, const TableRole &role)
{
	ConnectionOptions options = parse_conninfo(conninfo);
	if (options.contains("user") && !getenv("PGDATABASE"))
		options.emplace("dbname", options["user"]);
	options.erase("password");
	options["user"] = role.name;
	return to_conninfo(options);
}

/* A pooler may log in as another role than its client named, and that role may pass all policies. */
void prepare_role_session(Connection &connection, const TableRole &role)
{
	const Result found = connection.command(fmt::format(kApiSession, connection.types().point_id));
	if (found.text(0, 0) != role.name)
		throw model::internal(fmt::format(R"({} need a session of the role {}, not of "{}". Set {})", role.users,
										  role.name, found.text(0, 0), role.setting));
	connection.guard(fmt::format("current_user = '{}'", role.name));
	connection.configure(connection.path_settings("pg_vecext_plans", found.text(0, 1)));
	connection.configure({{"timezone", "UTC"}, {"extra_float_digits", "1"}, {"vecext.hot_payload_updates", "off"}});
	/* The library of 0.4.0 would refuse the overloads that the tables' owners call. */
	if (!connection.extension().switches_paths && !found.is_null(0, 2))
		connection.configure({{"vecext.refuse_untrusted_overloads", "off"}});
	connection.pass_claims();
}

} /* namespace */

void create_table_roles(const std::string &conninfo)
{
	Connection connection(conninfo, kNoDeadline);
	for (const TableRole &role : {kApiRole, kEmbedderRole})
		if (connection.command(fmt::format("SELECT to_regrole('{}')", role.name)).is_null(0, 0))
			connection.command(fmt::format("CREATE ROLE {} {}", role.name, role.attributes));
}

std::shared_ptr<Pool> make_role_pool(PoolSettings main, const TableRole &role, const std::string &url,
									 Connection::Settings settings)
{
	main.conninfo = url.empty() ? as_role(main.conninfo, role) : url;
	main.cores.clear(); /* the seats belong to the main pool */
	auto pool = std::make_shared<Pool>(std::move(main));
	pool->check_sessions([role, settings = std::move(settings)](Connection &connection) {
		prepare_role_session(connection, role);
		if (!settings.empty())
			connection.configure(settings);
	});
	return pool;
}

} /* namespace vecext::postgres */
