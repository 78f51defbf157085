/*
 * logged_filter.h: what a filter in Qdrant's log meant to the server that wrote it.
 *
 * Only servers up to 1.18 log filters; later ones log the ids that matched. Without a text index, those servers
 * match text as a case-sensitive substring, where we compare whole words.
 */
#pragma once

#include "model/filter.h"
#include "shard/shard_schema.h"

namespace vecext::snapshot {

/* A filter that selects the same points here. `above` is the path of nested objects, with its dot. */
model::Filter with_logged_meaning(model::Filter filter, const shard::ShardSchema &schema,
								  const std::string &above = "");

} /* namespace vecext::snapshot */
