/*
 * mapping.h: an attachment in the catalog as a collection of one shard.
 */
#pragma once

#include "collection/catalog/catalog.h"

namespace vecext::collection {

/* All, or the one with that number. A table that does not fit has a `problem`, and nothing is thrown for it. */
std::vector<StoredCollection> load_attachments(Catalog &catalog, const model::CollectionDefaults &defaults,
											   std::optional<uint64_t> number = std::nullopt);

} /* namespace vecext::collection */
