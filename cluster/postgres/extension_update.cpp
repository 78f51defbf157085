/*
 * extension_update.cpp: see extension_update.h.
 */
#include "postgres/extension_update.h"

#include <spdlog/spdlog.h>

#include "postgres/connection.h"
#include "postgres/sql_error.h"

namespace vecext::postgres {

void update_extension(const std::string &conninfo)
{
	Connection connection(conninfo, kNoDeadline);
	const Result other = connection.command("SELECT installed_version, default_version FROM pg_available_extensions "
											"WHERE name = 'vecext' AND installed_version <> default_version");
	if (other.rows() == 0)
		return;
	const std::string from = other.text(0, 0), to = other.text(0, 1);
	try {
		connection.configure_for_long_work("vecextd extension update");
		connection.command("ALTER EXTENSION vecext UPDATE");
		spdlog::info("extension vecext was updated from version {} to {}", from, to);
	} catch (const SqlError &error) {
		spdlog::warn("extension vecext stays at version {}, though {} is installed: {}", from, to, error.what());
	}
}

} /* namespace vecext::postgres */
