/*
 * shard_service.h: serves this peer's shards to the others (shard/remote_shard.h).
 *
 * A handler waits only for this peer's adoption of metadata and for its PostgreSQL. It never
 * calls a peer and takes no worker of the public APIs, so peers cannot wait for each other in
 * a circle. Reads and updates have separate threads: updates that queue behind an index build
 * do not hold up searches.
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
	uint64_t collection_number, const std::string &name, model::Revision, postgres::Deadline)>;

/* `find` is called from many threads until the network is drained. */
void serve_shards(peer::Network &network, CollectionAt find);

} /* namespace vecext::dispatch */
