/*
 * api_role.cpp: see api_role.h.
 */
#include "postgres/api_role.h"

#include <fmt/core.h>

namespace vecext::postgres {

namespace {

/* Triggers and policies expect the role's usual search_path. */
constexpr char kApiSession[] = R"(
SELECT session_user, concat_ws(', ', (SELECT typnamespace::regnamespace FROM pg_type WHERE oid = {}), nullif(reset_val, ''))
FROM pg_settings WHERE name = 'search_path')";

std::string conninfo_word(std::string_view keyword, std::string_view value)
{
	std::string escaped;
	for (const char c : value) {
		if (c == '\'' || c == '\\')
			escaped += '\\';
		escaped += c;
	}
	return fmt::format("{}='{}' ", keyword, escaped);
}

/* The last word for a keyword counts. Without a database's name, libpq takes the user's. */
std::string as_api_role(const std::string &conninfo)
{
	const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption *)> options(
		PQconninfoParse(conninfo.c_str(), nullptr), PQconninfoFree);
	std::string words;
	for (const PQconninfoOption *option = options.get(); option && option->keyword; option++) {
		const std::string_view keyword = option->keyword;
		if (option->val && keyword == "user" && !getenv("PGDATABASE"))
			words.insert(0, conninfo_word("dbname", option->val));
		else if (option->val && keyword != "password")
			words += conninfo_word(keyword, option->val);
	}
	return words + "user=qdrant_api";
}

/* A pooler may log in as another role than its client named, and that role may pass all policies. */
void prepare_api_session(Connection &connection)
{
	const Result found = connection.command(fmt::format(kApiSession, connection.types().point_id));
	if (found.text(0, 0) != "qdrant_api")
		throw model::internal("attached tables need a session of the role qdrant_api, not of \"" + found.text(0, 0) +
							  "\". Set postgres.api_url");
	connection.guard("current_user = 'qdrant_api'");
	connection.configure({{"search_path", found.text(0, 1)},
						  {"timezone", "UTC"},
						  {"extra_float_digits", "1"},
						  {"vecext.hot_payload_updates", "off"}});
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
