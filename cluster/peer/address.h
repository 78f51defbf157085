/*
 * address.h: where a peer listens, and what its etcd member is called.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace vecext::peer {

using PeerId = uint64_t;

/* Of two addresses of a peer, the one with the higher (member, removed, boot, uri) is the newer.
 * So nothing undoes a removal except a new join. */
struct Address {
	PeerId peer = 0;
	uint64_t member = 0; /* every join gets a higher number */
	uint64_t boot = 0;   /* starts so far */
	std::string uri{};   /* "http://host:6335/" */
	bool removed = false;
	bool operator==(const Address &) const = default;
};

/* "p<peer>-<member>". The member's socket has this name followed by ":1". */
inline std::string member_name(PeerId peer, uint64_t member)
{
	return "p" + std::to_string(peer) + "-" + std::to_string(member);
}

/* "[::1]:6335" for "http://[::1]:6335/". Throws model::Error for anything but an http or https URI. */
std::string host_and_port(std::string_view uri);

} /* namespace vecext::peer */
