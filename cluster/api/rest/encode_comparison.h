/*
 * encode_comparison.h: the answer of inspect/replicas.
 */
#pragma once

#include "model/json_writer.h"
#include "model/replica_comparison.h"

namespace vecext::api::rest {

using model::JsonWriter;

void write_comparison(JsonWriter &out, const std::vector<model::ShardComparison> &shards);

} /* namespace vecext::api::rest */
