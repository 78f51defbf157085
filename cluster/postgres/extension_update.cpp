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
	const Result outdated =
		connection.command("SELECT name, installed_version, default_version FROM pg_available_extensions "
						   "WHERE name IN ('vecext', 'vecext_fdw') AND installed_version <> default_version");
	for (int row = 0; row < outdated.rows(); row++) {
		const std::string name = outdated.text(row, 0), from = outdated.text(row, 1), to = outdated.text(row, 2);
		try {
			connection.configure_for_long_work("vecextd extension update");
			connection.command("ALTER EXTENSION " + name + " UPDATE");
			spdlog::info("extension {} was updated from version {} to {}", name, from, to);
		} catch (const SqlError &error) {
			spdlog::warn("extension {} stays at version {}, though {} is installed: {}", name, from, to, error.what());
		}
	}
}

} /* namespace vecext::postgres */
