/*
 * rebalance.h: a list of transfers that the cluster carries out one at a time.
 */
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "model/placement.h"

namespace vecext::model {

/* Which rebalances the cluster starts by itself. */
struct UpkeepSettings {
	std::chrono::seconds heal_after{0}; /* 0: never */
	bool balances = false;
};

struct RebalanceRequest {
	bool dry_run = false;
	std::set<PeerId> drain{};      /* these peers give up all their replicas */
	bool restore_replicas = false; /* also copy shards that have fewer than replication_factor */
};

struct PlannedMove {
	std::string collection;
	ShardId shard = 0;
	PeerId from = 0, to = 0;
	bool keeps_source = false;
	uint64_t points = 0, bytes = 0; /* when it was planned; the bytes are without indexes */
	bool operator==(const PlannedMove &) const = default;
};

using PlannedMoves = std::vector<PlannedMove>;

enum class RebalanceStatus : uint8_t { kPlanned, kRunning, kDone, kStopped, kFailed };
inline constexpr std::string_view kRebalanceStatusNames[] = {"planned", "running", "done", "stopped", "failed"};

enum class RebalanceCause : uint8_t { kRequest, kHealing, kBalancing };
inline constexpr std::string_view kRebalanceCauseNames[] = {"request", "auto_heal", "auto_rebalance"};

struct Rebalance {
	RebalanceStatus status = RebalanceStatus::kPlanned;
	std::shared_ptr<const PlannedMoves> moves = std::make_shared<const PlannedMoves>(); /* never null */
	uint64_t done = 0;      /* the moves before this one have ended */
	bool has_begun = false; /* the transfer of the next move */
	std::string error{};    /* with kFailed */
	RebalanceCause cause = RebalanceCause::kRequest;
};

} /* namespace vecext::model */
