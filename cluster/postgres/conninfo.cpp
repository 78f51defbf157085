/*
 * conninfo.cpp: see conninfo.h.
 */
#include "postgres/conninfo.h"

#include <libpq-fe.h>

#include <memory>

#include "postgres/data_directory.h"
#include "postgres/sql_error.h"

namespace vecext::postgres {

namespace {

ConnectionOptions take_options(PQconninfoOption *array)
{
	const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption *)> owned(array, PQconninfoFree);
	if (!array)
		throw std::bad_alloc();
	ConnectionOptions options;
	for (const PQconninfoOption *option = array; option->keyword; option++)
		if (option->val)
			options[option->keyword] = option->val;
	return options;
}

} /* namespace */

ConnectionOptions parse_conninfo(const std::string &conninfo)
{
	char *error = nullptr;
	PQconninfoOption *array = PQconninfoParse(conninfo.c_str(), &error);
	if (const std::unique_ptr<char, void (*)(void *)> message(error, PQfreemem); message)
		throw ConnectionLost(message.get());
	return take_options(array);
}

/* Only a PGconn reads the service file that a string names. The invalid sslmode keeps it from connecting. */
ConnectionOptions with_libpq_defaults(ConnectionOptions options)
{
	const std::unique_ptr<PGconn, void (*)(PGconn *)> unconnected(
		PQconnectStart((to_conninfo(options) + "sslmode=invalid").c_str()), PQfinish);
	ConnectionOptions all = take_options(PQconninfo(unconnected.get()));
	all.erase("sslmode");
	options.merge(all);
	return options;
}

std::string to_conninfo(const ConnectionOptions &options)
{
	std::string conninfo;
	for (const auto &[keyword, value] : options)
		conninfo.append(keyword).append("=").append(quote_option(value)).append(" ");
	return conninfo;
}

} /* namespace vecext::postgres */
