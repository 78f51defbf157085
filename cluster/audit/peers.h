/*
 * peers.h: searches the audit logs of all peers. Each peer records only the requests of its own clients.
 */
#pragma once

#include "audit/search.h"

namespace vecext::peer {
class Network;
}

namespace vecext::audit {

void serve_entries(peer::Network &network, const config::AuditSettings &settings);

/* As find_entries(). It fails if any peer does, since a gap in the answer would look like a quiet time. */
std::vector<Entry> gather_entries(peer::Network &network, const config::AuditSettings &settings, const Query &query,
								  model::Deadline deadline);

} /* namespace vecext::audit */
