/*
 * filter.h: filters as messages. Paths, datetimes and coordinates are not checked again: the
 * API's decoder has done that, and the extension refuses what is wrong.
 */
#pragma once

#include "model/filter.h"
#include "shard/wire/values.h"

namespace vecext::wire {

void encode_filter(const model::Filter &filter, pb::Filter *message);
model::Filter decode_filter(const pb::Filter &message);

void encode_condition(const model::Condition &condition, pb::Condition *message);
model::Condition decode_condition(const pb::Condition &message);

} /* namespace vecext::wire */
