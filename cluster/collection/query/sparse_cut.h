/*
 * sparse_cut.h: params.max_sparse_dims.
 */
#pragma once

#include <cstdint>

#include "shard/vector_scorer.h"

namespace vecext::collection::queries {

/* Each sparse vector of the scorer keeps its `most` values of the greatest magnitude. Among equal
 * ones, the lower index stays. Other vectors do not change. */
void cut_sparse_vectors(uint64_t most, shard::VectorScorer *scorer);

} /* namespace vecext::collection::queries */
