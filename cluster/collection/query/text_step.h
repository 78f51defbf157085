/*
 * text_step.h: checks a BM25 query against the collection's payload indexes.
 */
#pragma once

#include <string>

#include "model/query.h"
#include "shard/shard_schema.h"

namespace vecext::collection::queries {

struct TextStep {
	std::string field; /* spelled as its index is */
	model::TextQuery query;
};

/* Throws wrong_input for parameters out of bounds, and unless `field` has a text index with scoring, or is one
 * of an attached table's text indexes. */
TextStep text_step(const model::TextQuery &query, const std::string &field, const shard::ShardSchema &schema);

} /* namespace vecext::collection::queries */
