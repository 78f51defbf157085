/*
 * operation.h: updates of points as messages. The shard key does not travel: the operation
 * has already been routed to its shard.
 */
#pragma once

#include "model/update.h"
#include "shard/wire/values.h"

namespace vecext::wire {

void encode_operation(const model::UpdateOperation &operation, pb::Operation *message);
model::UpdateOperation decode_operation(const pb::Operation &message);

} /* namespace vecext::wire */
