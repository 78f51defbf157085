/*
 * sparse_sql.h: sparse vectors in SQL.
 *
 * A column has the type sparsevec and an `inverted` index. Its values have 2^32 dimensions,
 * since every 32-bit number is a valid index. They are float32 whatever the datatype of the
 * collection's index, and every search is exact.
 */
#pragma once

#include <string>

#include "postgres/binary.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

/* Drops the zeros, which a sparsevec cannot hold. Throws wrong_input for too many elements or
 * a value that is not finite; `name` is for the message. */
model::SparseVector as_sparsevec(const std::string &name, model::SparseVector vector);

/* The parts of a search in a table that is called t. */
struct SearchSql {
	std::string distance;
	std::string condition; /* which rows have a score, beginning with AND; may be empty */
	std::string order;     /* the ORDER BY clause */
};

/* For scores that are often equal. The id keeps pages and replicas consistent. */
SearchSql ranked_by(const std::string &distance, const std::string &condition);

/* A nearest search finds only points that share an index with the query. Other scorers rank
 * all points that have the vector. The IDF is counted in `table` alone. */
SearchSql sparse_search_sql(const ShardSchema &schema, const std::string &table, const VectorSearch &search,
							postgres::Parameters *parameters);

} /* namespace vecext::shard */
