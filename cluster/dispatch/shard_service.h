/*
 * shard_service.h: serves this peer's replicas to the others (shard/routing/replica_set.h).
 *
 * A plain read waits only for this peer's adoption of metadata and for its PostgreSQL. Calls to a
 * leader also wait for its followers, so they have other threads. No handler forwards a request or
 * takes a worker of the public APIs, so peers cannot wait for each other in a circle.
 */
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "model/cluster_state.h"
#include "postgres/connection.h"

namespace vecext::collection {
class Collection;
}

namespace vecext::peer {
class Network;
}

namespace vecext::dispatch {

/* Returns the collection once this peer has adopted the revision or a later one. Throws
 * collection_not_found if it has been deleted, and kTimeout at the deadline. */
using CollectionAt = std::function<std::shared_ptr<collection::Collection>(
	uint64_t collection_number, const std::string &name, model::Revision, model::Deadline)>;

/* `find` is called from many threads until the network is drained. `memory_limit` is the node's, in bytes. */
void serve_shards(peer::Network &network, uint64_t memory_limit, CollectionAt find);

} /* namespace vecext::dispatch */
