/*
 * read_wire.h: the requests of read_request.h as messages, for shard_wire.cpp.
 */
#pragma once

#include "shard/read_request.h"
#include "shard/wire/values.h"

namespace vecext::shard {

void encode_read(const ReadRequest &request, wire::pb::Read *message);
ReadRequest decode_read(const wire::pb::Read &message);

} /* namespace vecext::shard */
