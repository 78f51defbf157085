/*
 * conninfo.h: reads and writes libpq's connection strings.
 */
#pragma once

#include <map>
#include <string>

namespace vecext::postgres {

using ConnectionOptions = std::map<std::string, std::string>;

/* The options in a URI or a list of keywords. Throws ConnectionLost if it is malformed. */
ConnectionOptions parse_conninfo(const std::string &conninfo);

/* Adds what libpq takes from a service file, the environment and its defaults, except sslmode. */
ConnectionOptions with_libpq_defaults(ConnectionOptions options);

std::string to_conninfo(const ConnectionOptions &options);

} /* namespace vecext::postgres */
