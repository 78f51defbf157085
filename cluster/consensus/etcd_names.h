/*
 * etcd_names.h: the addresses of etcd's sockets. etcd takes "unix://name:1" for the file
 * "name:1" in its working directory.
 */
#pragma once

#include <string>
#include <string_view>

namespace vecext::consensus {

inline constexpr char kClientName[] = "client";
inline constexpr std::string_view kUnixScheme = "unix://";

inline std::string socket_file(const std::string &name)
{
	return name + ":1";
}

inline std::string socket_url(const std::string &name)
{
	return std::string(kUnixScheme) + socket_file(name);
}

inline std::string name_in_url(std::string_view url)
{
	if (url.starts_with(kUnixScheme))
		url.remove_prefix(kUnixScheme.size());
	return std::string(url.substr(0, url.rfind(':')));
}

} /* namespace vecext::consensus */
