/*
 * loading.h: fills staged tables from the shards of an archive, and builds their indexes.
 */
#pragma once

#include "collection/staged_shards.h"
#include "snapshot/contents.h"
#include "snapshot/context.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

/* The segments' vectors have passed check_vectors(). Before it creates a table, this checks that each
 * point belongs to its shard by the collection's ring, and that the disk has room. */
std::unique_ptr<collection::StagedShards> load_shards(const Context &context, const ShardsContents &shards,
													  const collection::StoredCollection &definition, Task &task);

} /* namespace vecext::snapshot */
