/*
 * copy_bounds.cpp: see copy_bounds.h.
 */
#include "hnsw/search/copy_bounds.h"

#include "hnsw/search/query_arena.h"

namespace vecext::hnsw {

bool bounds_examples(const IndexReader &reader)
{
	const IndexFormat &format = reader.handle->format;
	return reader.by_examples && !reader.by_cosine && !format.narrowed() && !format.exact_in_heap();
}

bool CopyBounds::prepare(const IndexSearch &search, const packed::Graph &graph)
{
	const Arena arena = query_arena(search.reader.context);
	const CodeSpace &space = search.reader.handle->space;
	const ExampleSearch *given = search.query.examples;
	if (given == nullptr) {
		queries_ = arena.allocate<packed::Query>(1);
		return queries_->prepare(arena, graph, space, search.query.core.value, search.query.projection);
	}
	examples_ = &given->query.exact;
	queries_ = arena.allocate<packed::Query>(examples_->count());
	parts_ = arena.allocate<packed::RowBound>(kChunk * examples_->count());
	for (uint32 i = 0; i < examples_->count(); i++) {
		if (given->query.codes == nullptr || (space.metric == Metric::kCosine && !(given->norms[i] > 0)) ||
			!queries_[i].prepare(arena, graph, space, examples_->values[i], given->query.codes[i].rotated))
			return false;
		queries_[i].negates_bounds = !examples_->attracts(i);
	}
	return examples_->count() > 0;
}

/* fill(query, first, part) bounds a part by one query. A record that changes between two examples has lost
 * its old rows, and has no visible new ones that the caller has not seen among the pending rows. */
template <class Fill> bool CopyBounds::combine(std::span<packed::RowBound> bounds, Fill fill) const
{
	if (examples_ == nullptr)
		return fill(*queries_, 0, bounds);
	for (size_t first = 0; first < bounds.size(); first += kChunk) {
		CHECK_FOR_INTERRUPTS();
		const size_t count = Min(kChunk, bounds.size() - first);
		for (uint32 i = 0; i < examples_->count(); i++)
			if (!fill(queries_[i], first, std::span(parts_ + i * kChunk, count)))
				return false;
		for (size_t at = 0; at < count; at++) {
			const auto best_case = [&](uint32 i) {
				const float least = parts_[i * kChunk + at].least;
				return queries_[i].negates_bounds ? -least : least;
			};
			bounds[first + at] = {certain_bound(*examples_, best_case), parts_[at].node};
		}
	}
	return true;
}

void CopyBounds::of_rows(const packed::Graph &graph, std::span<const RowId> rows, packed::RowBound *bounds) const
{
	combine({bounds, rows.size()}, [&](const packed::Query &query, size_t first, std::span<packed::RowBound> part) {
		packed::bound_rows(graph, query, rows.subspan(first, part.size()), part.data());
		return true;
	});
}

bool CopyBounds::of_records(const packed::Graph &graph, uint32 first, std::span<packed::RowBound> bounds) const
{
	return combine(bounds, [&](const packed::Query &query, size_t skipped, std::span<packed::RowBound> part) {
		return packed::bound_records(graph, query, first + skipped, part);
	});
}

} /* namespace vecext::hnsw */
