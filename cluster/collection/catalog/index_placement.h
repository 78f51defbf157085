/*
 * index_placement.h: turns Qdrant's settings about memory into the index option `placement`.
 *
 * A placement is no part of an index's stored definition. So a change of it builds nothing, and
 * older sidecars see the definitions that they know. docs/operations/memory.md has the rules.
 */
#pragma once

#include "collection/catalog/stored_collection.h"

namespace vecext::collection {

/* By the suffixes of the indexes that can have the option. None is above `most`. A vector without an index is
 * listed too, because some shards have its first index before the catalog knows. */
std::map<std::string, model::Memory> index_placements(const StoredCollection &stored, model::Memory most);

/* Whether a change may leave an index without its placement: it has another one, or was built anew. */
bool needs_placing(const StoredCollection &before, const StoredCollection &after);

/* Alters those local indexes that have another placement, or another option `normalized`. Version 0.2.0
 * refuses that option, so it is removed unless `normalizes`. It blocks neither searches nor updates,
 * and gives up on a locked index before PostgreSQL would look for a deadlock. "" if there is no index. */
std::string placing_script(const StoredCollection &stored, model::Memory most, bool normalizes,
						   std::optional<model::ShardId> only = std::nullopt);

} /* namespace vecext::collection */
