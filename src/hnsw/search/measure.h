/*
 * measure.h: exact distances of rows that a search knows only by a code or a rounded value,
 * and lower bounds of these distances.
 */
#pragma once

#include "hnsw/pages/indexed_value.h"
#include "hnsw/search/cosine_query.h"
#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* How many standard deviations an estimate by a node's code is trusted to. With 3 recall
 * stays as it is, but rows at nearly equal distances change places. */
constexpr float kNodeCodeDeviations = 4;

/* Where the distance of a row certainly lies, by its value in the index. `error` is 0 unless that is rounded,
 * or the operator decides. By examples, that of a rounded value is infinite. */
struct IndexDistance {
	double lower;
	float error;
};

/* From the distance, the norm and the rounding error of the index's value. */
IndexDistance index_distance(const PreparedQuery &query, float distance, float norm, float rounding_error);

/* False if it is no more than a bound: only the table can tell the score by examples of a rounded value, or whether a
 * row has a cosine (cosine_query.h). */
inline bool set_interval(const IndexSearch *search, IndexDistance distance, candidates::Candidate &candidate)
{
	const bool is_bound = std::isinf(distance.error) ||
						  (search->reader.by_cosine && std::fabs(distance.lower) <= search->query.by_operator.margin);
	candidate.lower = distance.lower;
	candidate.error = is_bound ? 0 : distance.error;
	candidate.precision = is_bound ? candidates::Precision::kBound : candidates::Precision::kIndex;
	return !is_bound;
}

/* Where the exact distance of a node hardly lies below. `value` is what its record
 * has: a code, or the value itself if that was rounded. */
float distance_bound(const IndexReader &reader, const PreparedQuery &query, float distance, const void *value);

/* A node's header, and the distance of its value in the index. False unless it has rows. */
bool measure_node(IndexSearch *search, uint32 node, NodeHeader *header, IndexDistance *distance);

/* By the value that the index stores apart. False if that is gone. */
bool distance_in_index(IndexSearch *search, const FoundRow &row, IndexDistance *distance);

/* As SQL has it if rescore is kTable. Otherwise the value is rounded as the index's are, so that distances compare. */
candidates::Distance distance_in_table(const IndexSearch *search, const ItemPointerData &tid);

/* Gives a candidate that distance. False if the row is invisible, or the distance is no number. */
bool measure_in_table(const IndexSearch *search, candidates::Candidate &candidate);

/* Whether the graph's distances give the operator's to the last bit. */
bool measures_like_operator(const IndexReader &reader);

/* Whether the statement returns distances that no value of the index can give, but distance_in_table() can. */
bool returns_table_distances(const IndexSearch *search);

/* Whether the table probably keeps its dense vectors in TOAST. */
bool has_toasted_values(const IndexReader &reader);

} /* namespace vecext::hnsw */
