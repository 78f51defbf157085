/*
 * text_limits.h: refuses a text that an index with `scoring` cannot hold, before anything is written.
 */
#pragma once

#include "model/update.h"
#include "shard/shard_schema.h"

namespace vecext::collection {

/* The error names the point and the field. It sees only the request, so the index itself still refuses a text that
 * is too long only together with stored ones. */
void check_scored_texts(const shard::ShardSchema &schema, const model::UpdateOperation &operation);

} /* namespace vecext::collection */
