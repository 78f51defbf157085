/*
 * layout.h: which shards a request goes to, by the collection's keys, rings and migration.
 *
 * A layout is a pure function of one revision of the metadata. A replica refuses a request that
 * was routed by an outdated one (ShardPlacement::routing). Errors are those of clients.
 */
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "model/cluster_state.h"
#include "model/error.h"
#include "model/query.h"
#include "model/update.h"
#include "shard/routing/hash_ring.h"
#include "shard/read_request.h"

namespace vecext::shard {

using Selector = std::optional<model::ShardKeySelector>;

/* The shards of one key, or all shards of a collection without keys. */
struct ShardGroup {
	std::optional<model::ShardKey> key;
	HashRing ring;
	std::set<model::ShardId> mixed{};  /* they may also hold points that the ring gives to another shard */
	std::set<model::ShardId> unborn{}; /* no replica has been active yet */
	bool is_filling = false;
	bool is_ready = true;   /* it is not filling, and each shard has an active replica */
	bool is_paused = false; /* updates wait for the next layout */
};

/* A shard that a read asks. */
struct ReadPart {
	model::ShardId shard = 0;
	const ShardGroup *group = nullptr; /* null if the request has named the shard */
	SharedFilter own_points{};         /* null if all rows count */
	bool is_paused = false;            /* a linearizable read must wait for the next layout */
};

/* What one shard gets of an update. */
struct UpdatePart {
	model::ShardId shard = 0;
	const ShardGroup *group = nullptr;
	model::UpdateOperation operation;
};

class Layout {
public:
	/* `shards` is the whole placement, also on a single node. */
	Layout(const model::CollectionMetadata &collection, const model::Placement &shards);

	/* The parts point into this layout. A group's are together, by ascending shard. */
	std::vector<ReadPart> for_read(const Selector &selector) const;
	ReadPart for_scope(const model::ShardScope &scope) const;

	/* What a search's selector means for its lookups in this collection. Keys that the collection lacks
	 * select nothing. A collection without custom sharding is shared by all keys. */
	Selector inherited(const Selector &searched) const;

	/* Both throw what split() would. */
	void check_keys(const model::UpdateOperation &operation) const { for_update(operation); }
	bool is_paused(const model::UpdateOperation &operation) const;

	/* A selection by filter goes to every shard of a group; ids and points go to their own. */
	std::vector<UpdatePart> split(model::UpdateOperation operation) const;

	/* Of a part that an older layout made and its shard refused. It changes the same points. */
	std::vector<UpdatePart> split_again(UpdatePart refused) const;

	/* What a migration's relay takes from its source, and which rows of its target came that way. */
	SharedFilter relayed_at_source(model::RelayRoute route) const;
	SharedFilter relayed_at_target(model::RelayRoute route) const;

	/* The rows that a shard deletes when it cleans. Null means all. */
	SharedFilter foreign_points(model::ShardId shard) const;

private:
	void add_group(const std::optional<model::ShardKey> &key, const model::Placement &shards);
	const ShardGroup *find(const std::optional<model::ShardKey> &key) const;
	const ShardGroup &by_key(const model::ShardKey &key, model::ErrorKind kind_if_unknown) const;
	const ShardGroup &with_fallback(const model::ShardKeySelector &selector) const;
	std::vector<const ShardGroup *> named_by(const model::ShardKeySelector &selector, model::ErrorKind kind) const;
	std::vector<const ShardGroup *> for_update(const model::UpdateOperation &operation) const;
	void split_in(const ShardGroup &group, model::UpdateOperation operation, std::vector<UpdatePart> *parts) const;

	enum class RingTime : uint8_t { kBefore, kAfter }; /* the migration */
	std::vector<model::ShardId> ring_of(model::ShardId member, RingTime time) const;
	model::Filter owned_by(model::ShardId shard, std::vector<model::ShardId> ring) const;

	model::RingVersion version_;
	bool has_keys_;
	std::optional<model::Migration> migration_;
	std::map<model::ShardId, std::optional<model::ShardKey>> keys_;
	std::map<std::optional<model::ShardKey>, std::vector<model::ShardId>> members_; /* the inverse */
	std::map<std::optional<model::ShardKey>, ShardGroup> groups_;
};

/* Either may be null. */
SharedFilter both(const SharedFilter &a, const SharedFilter &b);

} /* namespace vecext::shard */
