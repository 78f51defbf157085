/*
 * wide_sql.h: distances of vectors with more dimensions than type vector holds. They
 * are columns of type vector[], pieces of kPieceDimensions, which no index knows:
 * what is written here PostgreSQL computes for every point.
 */
#pragma once

#include <string>

#include "model/collection_config.h"
#include "postgres/binary.h"
#include "shard/vector_scorer.h"

namespace vecext::shard {

inline constexpr size_t kPieceDimensions = 16'000;

/* The distance of the column to one vector, or a score of several with its sign
 * turned; NULL for a point without the vector. */
std::string wide_distance_sql(const model::VectorParams &params, const std::string &column, const VectorScorer &scorer,
							  postgres::Parameters *parameters);

} /* namespace vecext::shard */
