/*
 * open_shards.h: the shards of a collection, as its tables and its placement describe them.
 */
#pragma once

#include "shard/routing/shard_holder.h"

namespace vecext::collection {

struct CollectionContext;
struct StoredCollection;

/* The local shards of `before`, which may be null, are kept unless their stamp has changed. For those,
 * the counters in `stored` are ignored. Does no I/O. */
shard::ShardHolder open_shards(const CollectionContext &context, const StoredCollection &stored,
							   const shard::ShardHolder *before);

} /* namespace vecext::collection */
