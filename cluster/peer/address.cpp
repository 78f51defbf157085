/*
 * address.cpp: from a peer's URI to what gRPC connects to.
 */
#include "peer/address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "model/error.h"

namespace vecext::peer {

namespace {

bool is_host(std::string_view host)
{
	if (host.starts_with('[') && host.ends_with(']')) {
		const std::string inner(host.substr(1, host.size() - 2));
		in6_addr address{};
		return inner.find('\0') == std::string::npos && inet_pton(AF_INET6, inner.c_str(), &address) == 1;
	}
	const auto is_allowed = [](unsigned char c) { return std::isalnum(c) || c == '.' || c == '-' || c == '_'; };
	return !host.empty() && std::all_of(host.begin(), host.end(), is_allowed);
}

bool is_port(std::string_view text)
{
	uint16_t port = 0;
	const char *end = text.data() + text.size();
	return std::from_chars(text.data(), end, port).ptr == end && port != 0;
}

} /* namespace */

std::string host_and_port(std::string_view uri)
{
	const bool is_https = uri.starts_with("https://");
	if (is_https || uri.starts_with("http://")) {
		std::string_view host = uri.substr(uri.find("//") + 2), port = is_https ? "443" : "80";
		host = host.substr(0, host.find('/'));
		if (const size_t colon = host.rfind(':'); colon != std::string_view::npos && !host.ends_with(']')) {
			port = host.substr(colon + 1);
			host = host.substr(0, colon);
		}
		if (is_host(host) && is_port(port))
			return std::string(host) + ":" + std::string(port);
	}
	throw model::wrong_input("`" + std::string(uri) + "` is not the URI of a peer, such as http://host:6335");
}

} /* namespace vecext::peer */
