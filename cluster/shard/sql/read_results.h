/*
 * read_results.h: turns the results of read_statements.h into answers.
 */
#pragma once

#include <functional>

#include "shard/read_request.h"
#include "shard/sql/point_columns.h"

namespace vecext::shard {

/* Up to the first row without a distance. `score` converts a distance. */
std::vector<model::ScoredPoint> read_scored(const postgres::Result &result, const PointColumns &columns,
											const std::function<float(double)> &score);

std::vector<model::Record> read_ordered(const postgres::Result &result, const PointColumns &columns,
										model::PayloadFieldType type);
std::vector<PointFacts> read_facts(const postgres::Result &result, const PointColumns &columns, const FactsRead &read);
std::vector<model::FacetHit> read_facet(const postgres::Result &result, uint64_t limit);
std::vector<Row> rows_of_result(const postgres::Result &result);

/* A page or a read from SQL says in this way that it must run again. */
bool lacks_an_id(const postgres::Result &result);

} /* namespace vecext::shard */
