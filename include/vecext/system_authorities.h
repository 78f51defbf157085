/*
 * system_authorities.h: finds the system's file of certificate authorities.
 *
 * A bundled libcurl expects Debian's file, which other systems have elsewhere.
 */
#pragma once

#include <cstdio>
#include <initializer_list>

namespace vecext {

/* The file to use instead of libcurl's own. Null if `built_in` is null or readable, or if no other is found. */
inline const char *substitute_authorities(const char *built_in)
{
	const auto is_readable = [](const char *path) {
		std::FILE *file = std::fopen(path, "re");
		return file && std::fclose(file) == 0;
	};
	if (!built_in || is_readable(built_in))
		return nullptr;
	for (const char *file : {"/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"})
		if (is_readable(file))
			return file;
	return nullptr;
}

} /* namespace vecext */
