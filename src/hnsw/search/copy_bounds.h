/*
 * copy_bounds.h: certain lower bounds of a query's distances, from the packed copy.
 *
 * A score by examples only rises or only falls with the distance to each of them. So bounds on those distances
 * give a bound on the score. Memory lasts as long as the search's query.
 */
#pragma once

#include "hnsw/search/index_search.h"
#include "vecext/packed/query.h"

namespace vecext::hnsw {

/* Whether the reader searches by examples, and the index's values bound the scores of the table's. */
bool bounds_examples(const IndexReader &reader);

class CopyBounds {
public:
	/* After prepare_source(). False if the copy cannot bound this query. */
	[[nodiscard]] bool prepare(const IndexSearch &search, const packed::Graph &graph);

	/* As packed::bound_rows() and packed::bound_records(). */
	void of_rows(const packed::Graph &graph, std::span<const RowId> rows, packed::RowBound *bounds) const;
	[[nodiscard]] bool of_records(const packed::Graph &graph, uint32 first, std::span<packed::RowBound> bounds) const;

private:
	static constexpr size_t kChunk = 64; /* records that stay in the cache from one example to the next */

	template <class Fill> bool combine(std::span<packed::RowBound> bounds, Fill fill) const;

	const Examples *examples_ = nullptr;
	packed::Query *queries_ = nullptr;  /* one, or one for each example */
	packed::RowBound *parts_ = nullptr; /* a chunk for each example */
};

} /* namespace vecext::hnsw */
