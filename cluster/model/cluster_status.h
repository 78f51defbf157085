/*
 * cluster_status.h: what a peer tells operators about the cluster.
 */
#pragma once

#include <chrono>

#include "model/cluster_state.h"

namespace vecext::model {

enum class RaftRole : uint8_t { kFollower, kCandidate, kLeader };
enum class ConsensusState : uint8_t { kWorking, kStopped, kStoppedWithError };

/* Of a link since its last success. */
struct SendFailures {
	uint64_t count = 0;
	std::string latest_error;
	std::chrono::system_clock::time_point latest_time;
};

struct PeerVersion {
	std::string version; /* of vecextd */
	uint32_t level = 0;  /* the highest level of the peer protocol that it speaks */
	std::string zone{};
};

/* GET /cluster */
struct ClusterStatus {
	PeerId peer_id = 0;
	std::map<PeerId, std::string> peers; /* their URIs */
	uint64_t term = 0, commit = 0, pending_operations = 0;
	std::optional<PeerId> leader;
	RaftRole role = RaftRole::kCandidate;
	bool is_voter = false;
	ConsensusState state = ConsensusState::kWorking;   /* kStopped: this peer was removed */
	std::chrono::system_clock::time_point last_update; /* with kWorking */
	std::string error;                                 /* with kStoppedWithError */
	std::map<std::string, SendFailures> send_failures; /* by URI */
	std::map<PeerId, PeerVersion> versions;            /* as of each peer's last start */
	uint32_t level = 0;                                /* of the peer protocol, which every peer must speak */
};

/* A requested transfer, a repair, or a relay that is still copying. */
struct TransferInfo {
	ShardId shard = 0;
	std::optional<ShardId> to_shard{}; /* of a relay */
	PeerId from = 0, to = 0;
	bool sync = true; /* the source stays */
	TransferMethod method = TransferMethod::kWalDelta;
	std::string comment{}; /* its progress; may be empty */
};

/* GET /collections/{c}/cluster */
struct CollectionClusterInfo {
	PeerId peer_id = 0;
	Placement shards;
	std::map<ShardId, uint64_t> local_points; /* of the shards that have a table here */
	std::optional<Migration> migration{};
	std::vector<TransferInfo> transfers{};
	std::map<ShardId, uint64_t> local_operations{}; /* the last one of each table here */

	/* Qdrant's name for the state of a replica that exists. Beside kReplicaStateNames, it can be
	 * "Resharding" or "ReshardingScaleDown". */
	std::string_view shown_state(ShardId shard, PeerId peer) const;
};

/* Without comments. */
std::vector<TransferInfo> transfers_of(const Placement &shards, const std::optional<Migration> &migration);

struct PeerQuotaUsage {
	QuotaUsage usage;
	bool exceeded = false;
};

} /* namespace vecext::model */
