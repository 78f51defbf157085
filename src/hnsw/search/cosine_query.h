/*
 * cosine_query.h: lets an inner-product index of unit vectors answer <=> (the option `normalized`).
 *
 * Codes and the packed copy estimate products with the query scaled to length 1. Every exact distance is the
 * negative cosine with the query as it was given. So the order depends neither on the rounding of the scaled query
 * nor on the true lengths of the rows.
 *
 * A zero vector has no cosine. In the index it keeps its product, 0, from which a search estimates its neighbours.
 * In the table it has no distance. So a caller must look up the rows that come with a distance near 0.
 */
#pragma once

#include "hnsw/search/prepared_query.h"

namespace vecext::hnsw {

/* By how much a row's length may differ from 1, and so its cosine from an estimate's bound. Rounding to halves
 * takes a quarter of it for the row, and a quarter for the query. */
constexpr float kUnitTolerance = 0x1p-9F;

/* What must be taken off a bound from the copy or from a code. */
inline float bound_tolerance(const IndexReader &reader)
{
	return reader.by_cosine ? kUnitTolerance : 0;
}

/* The index's format with the metric that its queries have. */
IndexFormat query_format(const IndexReader &reader);

/* Changes a query whose values were made by query_format(), and have a norm. */
void measure_by_cosine(const IndexReader &reader, PreparedQuery &query);

/* The operator's result, to the last bit, for a row that this query has measured in the index at about that distance.
 * It spares a read of TOAST. False if it is not known. */
bool recall_cosine_distance(const PreparedQuery &query, double measured, double *distance);

} /* namespace vecext::hnsw */
