/*
 * cluster.h: requests that concern all peers. A change of metadata is committed by consensus, and
 * then the call waits until every peer has applied it. A peer that is down or late is left out;
 * it catches up by itself.
 *
 * All calls may come from any thread and throw model::Error.
 */
#pragma once

#include "collection/metadata/metadata_change.h"
#include "dispatch/local_peer.h"
#include "model/cluster_telemetry.h"
#include "peer/rpc/client.h"

namespace vecext::dispatch {

class Cluster {
public:
	using Clock = std::chrono::steady_clock;

	/* As LocalPeer's. */
	Cluster(collection::TableOfContent &toc, consensus::Store &store, peer::Network &network,
			replication::Replication &replication);

	/* If a peer's PostgreSQL refuses a new collection or vector, the change is taken back. After kTimeout, nothing
	 * has changed. A committed change is a success, even if it is late. */
	collection::ChangeOutcome apply(const collection::MetadataChange &change, std::chrono::seconds timeout);
	/* The same for a caller that goes on with this peer's tables. Throws kUnavailable if they are late. */
	void apply_here(const collection::MetadataChange &change, std::chrono::seconds timeout);

	/* Whether all peers that answer built the index in time. Throws the error of a failed build. */
	bool await_field_index(const std::string &name, const std::string &path, Clock::time_point until);

	/* apply() of a ChangeShards. It also waits for the steps that the cluster takes by itself.
	 * False if those go on beyond the timeout. */
	bool change_shards(const std::string &name, const model::ShardOperation &operation, std::chrono::seconds timeout);

	/* Returns when this peer has an active replica of the shard and leads it. If it has none, one is
	 * transferred first. If the shard has no active replica at all, it starts again here, empty. */
	void lead_shard(const std::string &name, model::ShardId shard, const std::atomic<bool> &stop);

	/* Waits until the other peers know of the collection what this one does, but at most a few seconds. */
	void await_known(const std::string &name);

	/* As NameLease::find(). Throws on a removed peer. */
	std::shared_ptr<collection::Collection> find_current(const std::string &name, const NameLease::Keys &keys,
														 std::optional<uint64_t> timeout_seconds);

	/* For a snapshot of a shard, a collection, or all collections if the name is empty. Returns when this peer's
	 * tables know truly which of them have all acknowledged updates. Throws kUnavailable if that is unsure. */
	void confirm_tables(const std::string &name, std::optional<model::ShardId> shard);

	/* Lets the cluster recognize any copy of this storage that is older than its stop. */
	void prepare_stop() { local_.rollback_guard().mark_now(std::chrono::seconds(1)); }

	/* Neither fails if a peer does not answer. */
	void catch_up_relays(const std::string &name, model::ShardId shard);
	void add_progress(const std::string &name, model::CollectionClusterInfo *info);

	collection::UnfitPeers unfit_peers(); /* asks all peers, for up to a second */

	model::Rebalance rebalance(const model::RebalanceRequest &request, std::chrono::seconds timeout);
	bool stop_rebalance(std::chrono::seconds timeout);

	void remove_peer(model::PeerId peer, bool force, std::chrono::seconds timeout);

	model::ClusterStatus status() { return local_.status(); }
	/* Adds to the collections what the peers report in time. */
	model::ClusterTelemetry telemetry(std::vector<model::CollectionTelemetry> collections, Clock::time_point until);
	std::map<model::PeerId, model::PeerQuotaUsage> quota_usage(); /* of the peers that answer */
	bool has_caught_up() { return local_.has_caught_up(); }
	void require_membership() const; /* throws on a removed peer */
	consensus::Store &store() const { return store_; }

private:
	struct Round {
		std::set<model::PeerId> waiting;
		std::set<model::PeerId> reached{};
		model::Revision revision = 0; /* the newest that one of them knows */
	};

	using Calls = std::map<model::PeerId, std::unique_ptr<rpc::Pending>>; /* null for this peer */
	Calls start_calls(const std::set<model::PeerId> &peers, const char *method, const std::string &request,
					  Clock::time_point until);

	bool is_removed() const;
	std::set<model::PeerId> members() const;
	void await_own_tables(const collection::MetadataChange &change, Clock::time_point until);
	void check_beforehand(const collection::MetadataChange &change);
	void require_running_source(const std::string &name, const model::ShardOperation &operation);
	void confirm_as_leader(const std::string &name, std::optional<model::ShardId> shard);
	void refuse_if_depended_on(const std::string &name);
	std::shared_ptr<const model::CollectionMetadata> watch(
		const std::string &name, const std::function<bool(const model::CollectionMetadata &)> &condition,
		Clock::time_point until) const;
	/* These throw what a peer failed with. */
	Round await_change(const collection::MetadataChange &change, const std::string &name, model::Revision revision,
					   Clock::time_point until);
	void await_revision(const std::string &name, model::Revision revision, Clock::time_point until);
	Round await_peers(std::set<model::PeerId> peers, const progress::Goal &goal, Clock::time_point until);
	void ask_peers(const progress::Goal &goal, Clock::time_point until, Round *round);

	void take_back(const collection::MetadataChange &change, const model::CollectionMetadata &result,
				   std::chrono::seconds timeout);

	collection::TableOfContent &toc_;
	consensus::Store &store_;
	peer::Network &network_;
	replication::Replication &replication_;
	LocalPeer local_;
};

} /* namespace vecext::dispatch */
