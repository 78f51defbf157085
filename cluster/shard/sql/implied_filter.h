/*
 * implied_filter.h: lets a keyword index serve `payload ->> 'key' = 'text'`.
 */
#pragma once

#include "model/filter.h"
#include "model/rows.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

/* A filter on an indexed field that holds wherever the condition does. It also matches arrays, so the condition must
 * still be tested. The key may be nested, and the comparison may be `= ANY`. */
std::optional<model::Filter> implied_filter(const model::RowTree &condition, const ShardSchema &schema);

} /* namespace vecext::shard */
