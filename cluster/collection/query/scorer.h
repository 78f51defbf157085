/*
 * scorer.h: queries by vectors as what a shard scores by.
 */
#pragma once

#include "collection/query/inputs.h"
#include "shard/shard_schema.h"
#include "shard/vector_scorer.h"

namespace vecext::collection::queries {

/* Where the vectors of a query come from, and which vector they are compared with. */
struct Examples {
	const QueryInputs &inputs;
	const std::optional<model::LookupLocation> &lookup_from;
	const shard::VectorColumn &vector;
};

/* Of a nearest, recommend, discover, context or feedback query. Throws
 * wrong_dimension, not_found, wrong_input. */
shard::VectorScorer scorer_of(const model::Query &query, const Examples &examples);

} /* namespace vecext::collection::queries */
