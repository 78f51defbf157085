/*
 * read_cost.h: how many tokens of strict mode's read_rate_limit a request takes.
 */
#pragma once

#include "collection/query/inputs.h"
#include "model/query.h"

namespace vecext::collection {

/* Of a scroll, a count or a facet: 1, and 1 for each condition. */
uint64_t read_cost(const std::optional<model::Filter> &filter);

/* Only levels without prefetches read the collection. Each takes 1 for every vector that it
 * compares points with, and 1 for each condition of its own filter and those above it. A multivector
 * takes 1 for each row, and a sparse vector 1 for each 64 values. Without `inputs`, an id counts as a dense vector. */
uint64_t query_cost(const model::QueryRequest &request, const queries::QueryInputs *inputs = nullptr);

} /* namespace vecext::collection */
