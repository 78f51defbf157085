/*
 * succession.h: the rules of --reinit, as edits of a state. No I/O.
 *
 * A survivor founds a successor of its cluster, with a new id and the metadata that it has saved.
 * The other peers are then absent: they have replicas, but are no members. They may return with
 * their tables, unless they know of changes that the survivor had missed.
 *
 * A failover of a peer's PostgreSQL uses the same repair of its replicas as a return.
 */
#pragma once

#include "model/cluster_state.h"

namespace vecext::consensus {

/* What the database of a returning peer has followed. */
struct Past {
	std::string cluster{};
	model::Revision last_change = 0; /* of a collection or a placement */
};

/* The revision of the last change of a collection or a placement. */
model::Revision last_collection_change(const model::ClusterState &state);

/* Has no peers yet. Its revision lies above all of `old`, and etcd's revisions count from there. */
model::ClusterState successor_of(const model::ClusterState &old, model::PeerId survivor, const std::string &id);

/* Throws kBadRequest if `state` does not continue `past`. */
void check_continues(const model::ClusterState &state, const Past &past);

/* A peer that was removed by force may return with the last rows of a shard. They serve again instead of being
 * dropped. `stored` is what its database has followed. Returns whether there are any. */
bool revive_lost_shards(model::ClusterState *state, const model::ClusterState &stored, model::PeerId peer);

/* A returning peer may be an older copy. So its replicas are repaired wherever a member can do that.
 * A migration that relies on one of its other replicas is aborted. */
void distrust_replicas(model::ClusterState *state, model::PeerId peer);

/* The same for as many collections as fit one transaction, in the order of names and beginning at
 * `from`. Returns the name to go on with. */
std::optional<std::string> distrust_some_replicas(model::ClusterState *state, model::PeerId peer,
												  const std::string &from);

} /* namespace vecext::consensus */
