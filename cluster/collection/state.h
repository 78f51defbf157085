/*
 * state.h: a collection's metadata, tables and shards at one moment.
 *
 * A state never changes, so a request needs no lock for it. Only its shards' counters and placements move on.
 */
#pragma once

#include "collection/context.h"
#include "collection/query/shard_reads.h"
#include "shard/routing/shard_holder.h"

namespace vecext::collection {

struct State {
	std::shared_ptr<const model::CollectionMetadata> metadata;
	StoredCollection stored;
	shard::ShardSchema schema;
	shard::ShardHolder shards;
	model::PeerId self = 0;

	model::Placement placement() const; /* the newest that this node knows */
	uint64_t local_points() const;
	uint64_t operation_id() const;                      /* the highest of the local shards */
	bool is_bare(const shard::LocalShard &table) const; /* it lacks its indexes, or is gone */

	ShardReads reads(const shard::ReadOptions &options, const shard::Selector &selector = {}) const
	{
		return {shards, schema, options, shards.layout().for_read(selector)};
	}
};

using StatePtr = std::shared_ptr<const State>;

/* The local shards of `before`, which may be null, are kept unless their stamp has changed. For those,
 * the counters in `stored` are ignored. Does no I/O. */
StatePtr make_state(const CollectionContext &context, StoredCollection stored, const State *before);

} /* namespace vecext::collection */
