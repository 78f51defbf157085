/*
 * store.h: the cluster's metadata as the rest of the program sees it. Nothing above this
 * interface knows of etcd.
 *
 * All calls may come from any thread and throw model::Error.
 */
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "model/cluster_status.h"

namespace vecext::consensus {

using StatePtr = std::shared_ptr<const model::ClusterState>;

class Store {
public:
	virtual ~Store() = default;

	/* The newest state that this peer knows. Never waits. */
	virtual StatePtr state() const = 0;

	/* Calls `listener` with the present state, and then with newer ones, one call at a time.
	 * It must not block. An empty function ends the calls before it returns. */
	virtual void watch(std::function<void(const StatePtr &)> listener) = 0;

	/* Calls `edit` with a copy of the newest committed state, and commits the difference as one
	 * transaction. If another change comes first, it calls `edit` again. An exception from `edit`
	 * ends the call. Returns the revision that has the result, which state() has reached; without
	 * a difference, that is the revision that `edit` saw. After `timeout` it throws kInternal, and
	 * the change may still be committed. */
	using Edit = std::function<void(model::ClusterState *)>;
	virtual model::Revision change(const Edit &edit, std::chrono::seconds timeout) = 0;

	/* Never waits. The caller fills in pending_operations. */
	virtual model::ClusterStatus status() const = 0;

	/* False while this peer cannot vote through a fault of its own, so that a rolling restart must not go on.
	 * The lack of a majority is no such fault. Never waits. */
	virtual bool is_fit() const { return true; }

	/* Throws kBadRequest while the peer has replicas, unless `force` drops them with it. An
	 * unknown peer is no error. Returns as change() does. */
	virtual model::Revision remove_peer(model::PeerId peer, bool force, std::chrono::seconds timeout) = 0;

	/* Reads the whole state again. */
	virtual void reload() = 0;
};

} /* namespace vecext::consensus */
