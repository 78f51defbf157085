/*
 * text_sql.h: BM25 over a text field, in SQL.
 *
 * A text index with `scoring` has an `inverted` index beside its GIN index. Statistics are those of one shard.
 */
#pragma once

#include <string>

#include "shard/sql/sparse_sql.h"

namespace vecext::shard {

/* The inverted index has the name of the GIN index, followed by this. */
inline constexpr char kScoringIndex[] = "_bm25";

/* The JSON that says how a text index cuts text into tokens. */
std::string token_parameters(model::PayloadFieldSchema schema);

/* What follows the table in CREATE INDEX for a field with `scoring`. */
std::string scoring_index_definition(const std::string &path, const model::PayloadFieldSchema &schema);

/* Finds only points that match the query. The distance is minus the score. */
SearchSql text_search_sql(const ShardSchema &schema, const std::string &table, const TextSearch &search,
						  postgres::Parameters *parameters);

} /* namespace vecext::shard */
