/*
 * peer_uri.cpp: see peer_uri.h.
 */
#include "model/peer_uri.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cctype>
#include <stdexcept>

#include "model/text.h"

namespace vecext::model {

namespace {

constexpr size_t kLongestHostName = 254; /* of DNS, with the final dot */

void require_of_uri(bool holds, const char *problem)
{
	if (!holds)
		throw std::invalid_argument(problem);
}

std::string trimmed_lower_case(std::string_view text)
{
	return lower_case(trimmed(text, " \t\r\n"));
}

/* This and the next two remove their part from the front of `rest`. */
std::string_view take_scheme(std::string_view &rest)
{
	const size_t end = rest.find("://");
	if (end == std::string_view::npos)
		return "http";
	const std::string_view scheme = rest.substr(0, end);
	require_of_uri(scheme == "http" || scheme == "https", "it must begin with http:// or https://");
	rest.remove_prefix(end + 3);
	return scheme;
}

std::string take_ipv6_address(std::string_view &rest)
{
	const size_t end = rest.find(']');
	require_of_uri(end != std::string_view::npos, "the closing bracket is missing");
	const std::string given(rest.substr(1, end - 1));
	in6_addr address{};
	require_of_uri(inet_pton(AF_INET6, given.c_str(), &address) == 1, "the brackets must hold an IPv6 address");
	rest.remove_prefix(end + 1);
	char shortest[INET6_ADDRSTRLEN];
	return std::string("[") + inet_ntop(AF_INET6, &address, shortest, sizeof(shortest)) + "]";
}

/* DNS has no underscores in host names, but Docker Compose has. */
std::string take_host_name(std::string_view &rest)
{
	require_of_uri(rest.find(':') == rest.rfind(':'), "an IPv6 address needs brackets, as in http://[::1]:6335");
	std::string host(rest.substr(0, rest.find(':')));
	require_of_uri(!host.empty(), "the host is missing");
	require_of_uri(host.size() <= kLongestHostName, "the host name is too long");
	require_of_uri(host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == std::string::npos,
				   "a host name has only letters, digits, dots, hyphens and underscores");
	require_of_uri(host[0] != '.' && host.find("..") == std::string::npos, "a part of the host name is empty");
	rest.remove_prefix(host.size());
	return host;
}

uint16_t port_after_colon(std::string_view rest)
{
	require_of_uri(rest.starts_with(':'), "a colon must separate host and port");
	const uint16_t port = parse_number<uint16_t>(rest.substr(1)).value_or(0);
	require_of_uri(port != 0, "the port must be a number from 1 to 65535");
	return port;
}

} /* namespace */

std::string PeerUri::text() const
{
	return (is_https ? "https://" : "http://") + host + ":" + std::to_string(port) + "/";
}

PeerUri parse_peer_uri(std::string_view text, uint16_t default_port)
{
	const std::string lower = trimmed_lower_case(text);
	std::string_view rest = lower;
	const auto lacks = [&rest](const char *characters) {
		return rest.find_first_of(characters) == std::string_view::npos;
	};
	require_of_uri(lacks("@"), "it must not have a user name or password");
	require_of_uri(lacks("\"'"), "remove the quotes");
	require_of_uri(lacks(", "), "give one address, without commas or spaces");
	PeerUri uri;
	uri.is_https = take_scheme(rest) == "https";
	while (rest.ends_with('/'))
		rest.remove_suffix(1);
	require_of_uri(lacks("/?#"), "it must not have a path or a query");
	uri.host = rest.starts_with('[') ? take_ipv6_address(rest) : take_host_name(rest);
	uri.port = rest.empty() ? default_port : port_after_colon(rest);
	return uri;
}

} /* namespace vecext::model */
