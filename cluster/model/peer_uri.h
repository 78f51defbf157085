/*
 * peer_uri.h: the address of a peer as operators write it, and its one normal form.
 *
 * Peers compare addresses as text, so "Node_1", "node_1:6335" and "http://node_1:6335" must
 * all become "http://node_1:6335/".
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace vecext::model {

struct PeerUri {
	bool is_https = false;
	std::string host; /* in lower case; an IPv6 address in its shortest form, with brackets */
	uint16_t port = 0;

	std::string text() const;
};

/* Scheme, port and final slash are optional. Throws std::invalid_argument, whose text says
 * what is wrong. */
PeerUri parse_peer_uri(std::string_view text, uint16_t default_port);

} /* namespace vecext::model */
