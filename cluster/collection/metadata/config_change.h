/*
 * config_change.h: configurations made and changed by requests.
 */
#pragma once

#include <optional>

#include "model/collection_config.h"

namespace vecext::collection {

model::CollectionConfig new_config(const model::CreateCollection &request, const model::CollectionDefaults &defaults);

/* Field by field. Throws unknown_vector. */
model::CollectionConfig changed_config(model::CollectionConfig config, const model::UpdateCollection &request);

model::HnswConfig merged(model::HnswConfig config, const std::optional<model::HnswConfigDiff> &diff);

/* A request's vector, with the form in which it will be stored. */
model::VectorParams new_vector(model::VectorParams params);

} /* namespace vecext::collection */
