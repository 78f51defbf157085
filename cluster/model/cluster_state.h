/*
 * cluster_state.h: the metadata that all peers agree on: peers, collections, the places of
 * shards, aliases, metadata keys and the quota.
 *
 * These are plain values. A state that has been shared never changes; a change makes a new
 * one, which shares the unchanged collections. A single node uses the same types, with
 * itself as the only place and revision 0.
 */
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "model/collection_config.h"
#include "model/payload_index.h"
#include "model/quota.h"

namespace vecext::model {

using PeerId = uint64_t;
using ShardId = uint32_t;
using Revision = uint64_t; /* of the consensus store; it grows with every change */

/* Only active replicas are read or lead. */
enum class ReplicaState : uint8_t {
	kActive,       /* in sync: it has every acknowledged update */
	kInitializing, /* its peer has not made the table yet; updates wait for it */
	kDead,         /* it has missed an update */
	kRecovery,     /* the leader repairs it */
	kPartial,      /* it is nearly repaired; updates wait for it */
};
inline constexpr std::string_view kReplicaStateNames[] = {"Active", "Initializing", "Dead", "Recovery", "Partial"};

constexpr std::string_view name_of(ReplicaState state)
{
	return kReplicaStateNames[static_cast<size_t>(state)];
}

/* How point ids map to shards. A collection keeps its ring, since another would move its points. */
enum class RingVersion : uint8_t { kOriginal = 1, kQdrant = 2 };

struct ShardPlacement {
	std::map<PeerId, ReplicaState> replicas; /* empty after its only peer was removed by force */
	PeerId leader = 0;                       /* takes the updates; meaningless without replicas */
	uint64_t epoch = 1;                      /* grows when the leader changes */
	std::set<PeerId> full_copies{};          /* recovering replicas that get all rows, not just a difference */
	bool operator==(const ShardPlacement &) const = default;
};

using Placement = std::map<ShardId, ShardPlacement>;

/* Columns ("v1") and index suffixes ("p3") are the same on every peer and are never reused. */
struct VectorMetadata {
	std::string name, column;
};

struct FieldMetadata {
	PayloadFieldSchema schema;
	std::string suffix;
};

struct CollectionMetadata {
	uint64_t number = 0; /* never reused in a cluster */
	std::string name;
	CollectionConfig config;
	std::vector<VectorMetadata> vectors;         /* oldest column first */
	std::map<std::string, FieldMetadata> fields; /* payload indexes, by path */
	uint32_t last_column = 0, last_index = 0;
	RingVersion ring = RingVersion::kQdrant;
	Placement shards;
	Revision revision = 0; /* of the last change of any member; the store sets it */
};

struct PeerMetadata {
	std::string uri;      /* "http://host:6335/" */
	uint64_t boot = 0;    /* starts so far; the address with the higher count is the newer */
	std::string member;   /* its name in etcd */
	std::string version;  /* of vecextd */
	uint32_t level = 1;   /* the highest level of the peer protocol that it speaks */
	bool joined = false;  /* its join is complete, so it may get shards */
	bool leaving = false; /* its removal has begun, so it gets no shards */
	bool operator==(const PeerMetadata &) const = default;
};

struct ClusterState {
	std::string id; /* a UUID; "" on a single node */
	Revision revision = 0;
	uint64_t next_collection = 1, next_member = 1;
	std::map<PeerId, PeerMetadata> peers;
	std::map<std::string, std::shared_ptr<const CollectionMetadata>> collections; /* by name */
	std::map<std::string, std::string> aliases;                                   /* to names of collections */
	std::map<std::string, std::shared_ptr<const JsonText>> metadata;              /* /cluster/metadata/keys */
	std::optional<QuotaConfig> quota; /* unset: each peer uses its own settings */
};

} /* namespace vecext::model */
