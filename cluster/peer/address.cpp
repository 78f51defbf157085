/*
 * address.cpp: from a peer's URI to what gRPC connects to.
 */
#include "peer/address.h"

#include "model/error.h"
#include "model/peer_uri.h"

namespace vecext::peer {

std::string host_and_port(std::string_view uri)
{
	try {
		const model::PeerUri parts = model::parse_peer_uri(uri, 0);
		if (parts.port == 0)
			throw std::invalid_argument("the port is missing");
		return parts.host + ":" + std::to_string(parts.port);
	} catch (const std::invalid_argument &problem) {
		throw model::wrong_input("`" + std::string(uri) + "` is not the URI of a peer: " + problem.what());
	}
}

} /* namespace vecext::peer */
