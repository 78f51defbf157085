/*
 * cluster_state.h: the metadata that all peers agree on: peers, collections, the places of
 * shards, aliases, metadata keys, the quota and the write lock.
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
#include "model/levels.h"
#include "model/migration.h"
#include "model/payload_index.h"
#include "model/placement.h"
#include "model/quota.h"
#include "model/rebalance.h"
#include "model/write_lock.h"

namespace vecext::model {

using Revision = uint64_t; /* of the consensus store; it grows with every change */

/* How point ids map to shards. A collection keeps its ring, since another would move its points. */
enum class RingVersion : uint8_t { kOriginal = 1, kQdrant = 2 };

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
	Sharding sharding{};
};

/* A peer's place in etcd. It changes in this order, in a circle; see consensus/seats.h. */
enum class Seat : uint8_t { kVoter, kRetiring, kNone, kLearner };
inline constexpr std::string_view kSeatNames[] = {"voter", "retiring", "none", "learner"};

struct PeerMetadata {
	std::string uri;          /* "http://host:6335/" */
	uint64_t boot = 0;        /* starts so far; the address with the higher count is the newer */
	std::string member;       /* its name in etcd */
	std::string version;      /* of vecextd */
	uint32_t level = 1;       /* the highest level of the peer protocol that it speaks */
	bool joined = false;      /* its join is complete, so it may get shards */
	bool leaving = false;     /* its removal has begun, so it gets no shards */
	bool is_listener = false; /* storage.node_type; it gets new shards last */
	uint64_t mark = 0;        /* its database has stored this one; see maintenance/rollback_guard.h */
	std::string zone{};       /* cluster.zone; "" shares a zone with nobody */
	bool is_drained = false;  /* by the last requested rebalance, so automatic ones give it nothing */
	Seat seat = Seat::kVoter;

	/* Version 0.2.0 neither confirms names nor rewrites replicas. The cluster's level stays, so a peer can go back. */
	bool is_version_0_2() const { return version.starts_with("0.2."); }
	bool takes_shards() const { return joined && !leaving && !is_listener; }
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
	std::optional<QuotaConfig> quota;     /* unset: each peer uses its own settings */
	std::optional<Rebalance> rebalance{}; /* the last one */
	std::optional<WriteLock> write_lock{};
	uint32_t level = kLowestLevel; /* of the peer protocol; every peer must speak it */
	/* The clusters that this one continues after a --reinit, by id, each with its last revision that
	 * was kept. Until their peers return, placements name peers that `peers` lacks. */
	std::map<std::string, Revision> ancestors{};
};

} /* namespace vecext::model */
