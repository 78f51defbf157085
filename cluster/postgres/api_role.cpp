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
std::string as_api_role(const std::string &conninfo)
{
	ConnectionOptions options = parse_conninfo(conninfo);
	if (options.contains("user") && !getenv("PGDATABASE"))
		options.emplace("dbname", options["user"]);
	options.erase("password");
	options["user"] = "qdrant_api";
	return to_conninfo(options);
}

/* A pooler may log in as another role than its client named, and that role may pass all policies. */
void prepare_api_session(Connection &connection)
{
	const Result found = connection.command(fmt::format(kApiSession, connection.types().point_id));
	if (found.text(0, 0) != "qdrant_api")
		throw model::internal("attached tables need a session of the role qdrant_api, not of \"" + found.text(0, 0) +
							  "\". Set postgres.api_url");
	connection.guard("current_user = 'qdrant_api'");
	connection.configure(connection.path_settings("pg_vecext_plans", found.text(0, 1)));
	connection.configure({{"timezone", "UTC"}, {"extra_float_digits", "1"}, {"vecext.hot_payload_updates", "off"}});
	/* The library of 0.4.0 would refuse the overloads that the tables' owners call. */
	if (!connection.extension().switches_paths && !found.is_null(0, 2))
		connection.configure({{"vecext.refuse_untrusted_overloads", "off"}});
	connection.pass_claims();
}

} /* namespace */

void create_api_role(const std::string &conninfo)
{
	Connection connection(conninfo, kNoDeadline);
	if (connection.command("SELECT to_regrole('qdrant_api')").is_null(0, 0))
		connection.command("CREATE ROLE qdrant_api LOGIN");
}

std::shared_ptr<Pool> make_api_pool(PoolSettings main, const std::string &api_url)
{
	main.conninfo = api_url.empty() ? as_api_role(main.conninfo) : api_url;
	main.cores.clear(); /* the seats belong to the main pool */
	auto pool = std::make_shared<Pool>(std::move(main));
	pool->check_sessions(prepare_api_session);
	return pool;
}

} /* namespace vecext::postgres */
