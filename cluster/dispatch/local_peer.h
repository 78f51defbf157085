/*
 * local_peer.h: this peer's duties in a cluster. It makes its tables follow the cluster's state,
 * activates its new replicas, does its part of migrations, and answers other peers.
 *
 * All calls may come from any thread.
 */
#pragma once

#include "collection/reconciler.h"
#include "collection/metadata/metadata_change.h"
#include "consensus/store.h"
#include "dispatch/name_lease.h"
#include "maintenance/activator.h"
#include "maintenance/caretaker.h"
#include "maintenance/rollback_guard.h"
#include "resharding/shard_jobs.h"
#include "resharding/controller.h"

namespace vecext::collection {
class Collection;
class TableOfContent;
}

namespace vecext::peer {
class Network;
}

namespace vecext::replication {
class Replication;
}

namespace vecext::dispatch {

namespace progress {
class Goal;
class Progress;
class QuotaUsage;
class Report;
class Transfers;
}

inline constexpr char kAppliedMethod[] = "Peers/Applied";
inline constexpr char kCatchUpMethod[] = "Peers/CatchUp";
inline constexpr char kDependentsMethod[] = "Peers/Dependents";
inline constexpr char kQuotaUsageMethod[] = "Peers/QuotaUsage";
inline constexpr char kTelemetryMethod[] = "Peers/Telemetry";
inline constexpr char kTransfersMethod[] = "Peers/Transfers";

/* The catalog as a state of the cluster. A single node's has no id, and all shards on this peer. */
model::ClusterState stored_state(const collection::TableOfContent &toc);

class LocalPeer {
public:
	using Clock = std::chrono::steady_clock;

	/* Waits a while for the tables to catch up. Throws std::runtime_error if the database is not
	 * this peer's. The arguments outlive it; stop the store and the network before it ends. */
	LocalPeer(collection::TableOfContent &toc, consensus::Store &store, peer::Network &network,
			  replication::Replication &replication);
	~LocalPeer();

	/* The answers of progress.proto. */
	progress::Progress await(const progress::Goal &goal, Clock::time_point until = Clock::time_point::max());
	progress::QuotaUsage quota_usage();
	progress::Report report();
	progress::Transfers transfers(const std::string &name);

	/* Peers/CatchUp: waits a moment for the relays into the shards that this peer leads. */
	void catch_up_relays(const std::string &name);

	/* Peers/Dependents: what keeps this peer from dropping the collection's views; "" for nothing. */
	std::string dependent_object(const std::string &name);

	bool has_caught_up(); /* with the state and the updates that it missed before its start */
	model::ClusterStatus status();
	NameLease &names() { return names_; }
	maintenance::RollbackGuard &rollback_guard() { return rollback_guard_; }

private:
	void serve(peer::Network &network);
	void adopt(const std::string &name, const model::ClusterState &state);
	void enforce_write_lock(model::Revision revision, const std::optional<model::WriteLock> &lock);
	bool has_dropped(const progress::Goal &goal);
	bool await_tables(const progress::Goal &goal, Clock::time_point until);
	bool is_initializing(const std::string &name);
	bool is_built(const progress::Goal &goal);
	std::shared_ptr<collection::Collection> collection_at(uint64_t number, const std::string &name,
														  model::Revision revision, Clock::time_point until);

	collection::TableOfContent &toc_;
	consensus::Store &store_;
	replication::Replication &replication_;
	const model::PeerVersion version_;
	const model::Revision revision_at_start_;
	std::atomic<bool> was_in_sync_ = false;

	std::mutex write_lock_mutex_;
	model::Revision write_lock_revision_ = 0; /* whose lock is enforced */

	resharding::ShardJobs jobs_;
	resharding::Controller controller_;
	maintenance::Activator activator_;
	collection::Reconciler reconciler_; /* its threads use the members above */
	maintenance::RollbackGuard rollback_guard_;
	NameLease names_;
	maintenance::Caretaker caretaker_;
};

} /* namespace vecext::dispatch */
