/*
 * placement.h: where the replicas of a shard are, and which of them are on the move.
 */
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "model/shard_key.h"

namespace vecext::model {

using PeerId = uint64_t;
using ShardId = uint32_t;

/* A number that a collection gives out once. Later ones are higher. */
using Stamp = uint64_t;

/* Only active replicas are read or lead. */
enum class ReplicaState : uint8_t {
	kActive,       /* in sync: it has every acknowledged update */
	kInitializing, /* its peer has not made the table yet; updates wait for it */
	kDead,         /* it has missed an update */
	kRecovery,     /* the leader repairs or fills it */
	kPartial,      /* it is nearly repaired; updates wait for it */
	kListener,     /* it gets the updates, but none waits for it */
};
inline constexpr std::string_view kReplicaStateNames[] = {"Active",   "Initializing", "Dead",
														  "Recovery", "Partial",      "Listener"};

enum class TransferMethod : uint8_t {
	kStreamRecords, /* all rows, into a table with indexes */
	kSnapshot,      /* all rows, and then the indexes */
	kWalDelta,      /* the rows that have changed */
	kReshardingStreamRecords,
};
inline constexpr std::string_view kTransferMethodNames[] = {"stream_records", "snapshot", "wal_delta",
															"resharding_stream_records"};

constexpr std::string_view name_of(ReplicaState state)
{
	return kReplicaStateNames[static_cast<size_t>(state)];
}

constexpr std::string_view name_of(TransferMethod method)
{
	return kTransferMethodNames[static_cast<size_t>(method)];
}

/* A transfer that an operator asked for. The rows come from the leader, whoever `from` is. */
struct Transfer {
	PeerId from = 0;
	TransferMethod method = TransferMethod::kSnapshot;
	bool keeps_source = true;
	bool adds_replica = true; /* the target had none */
	bool rewrites = false;    /* the target stays active, and its rows are being overwritten in place */
	bool operator==(const Transfer &) const = default;
};

struct ShardPlacement {
	std::map<PeerId, ReplicaState> replicas; /* empty after its only peer was removed by force */
	PeerId leader = 0;                       /* takes the updates; meaningless without replicas */
	uint64_t epoch = 1;                      /* grows when the leader changes */
	std::set<PeerId> full_copies{};          /* recovering replicas that get all rows, not just a difference */
	std::map<PeerId, Transfer> transfers{};  /* by target */
	std::set<PeerId> leaving{};              /* they stay in sync but are not read, and will be dropped */
	std::map<PeerId, Stamp> tables{};        /* a replica whose stamp changes starts with an empty table */
	std::optional<ShardKey> key{};
	bool is_filling = false;       /* its key was created as Partial, and serves no requests yet */
	Stamp routing = 0;             /* changes when requests must be routed in another way */
	std::set<PeerId> distrusted{}; /* they are dead only because their storage may have lost commits */
	std::set<PeerId> homes{};      /* the `placement` of its key, which planned moves keep to; empty for any peer */
	uint64_t promotion = 0;        /* a hash of the replicate_points that has filled it */
	uint32_t key_replicas = 0;     /* the `replication_factor` of its key; 0 for that of the collection */

	Stamp table_of(PeerId peer) const;
	bool has(PeerId peer, ReplicaState state) const;
	bool is_readable(PeerId peer) const { return has(peer, ReplicaState::kActive) && !leaving.contains(peer); }
	bool is_rewritten(PeerId peer) const; /* by a transfer that is under way */

	/* Whether clients may count on this replica: it is not new and unfinished, leaving, or a listener. */
	bool lasts(PeerId peer) const;

	/* Takes a replica out of the in-sync set. If it led, another one leads a new epoch. */
	void set_aside(PeerId peer, ReplicaState state);
	void drop(PeerId peer);       /* a distrusted replica takes the place of the last active one */
	void keep_leaving_replicas(); /* when no other could serve; a finished move then counts as a copy */

	/* The end of the transfer to this peer, if there is one. After a success, the source of a move is
	 * leaving. After a failure, the target is dead, or gone if a move added it. */
	void complete_transfer(PeerId target);
	void fail_transfer(PeerId target);

	bool operator==(const ShardPlacement &) const = default;
};

using Placement = std::map<ShardId, ShardPlacement>;

} /* namespace vecext::model */
