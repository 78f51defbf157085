/*
 * rescoring.cpp: see rescoring.h.
 */
#include <algorithm>
#include <limits>

#include "hnsw/search/rescoring.h"

namespace vecext::hnsw {

namespace {

bool greater_bound(const FoundRow &a, const FoundRow &b)
{
	return a.bound > b.bound || (a.bound == b.bound && row_key(a.row) > row_key(b.row));
}

bool farther(const FoundRow &a, const FoundRow &b)
{
	return nearer(b, a);
}

void push(ArenaVector<FoundRow> &heap, const FoundRow &row, bool (*below)(const FoundRow &, const FoundRow &))
{
	heap.push_back(row);
	std::push_heap(heap.begin(), heap.end(), below);
}

FoundRow pop(ArenaVector<FoundRow> &heap, bool (*below)(const FoundRow &, const FoundRow &))
{
	std::pop_heap(heap.begin(), heap.end(), below);
	const FoundRow row = heap.back();
	heap.pop_back();
	return row;
}

/* Whether the nearest row that is ready can be returned. */
bool ready_to_return(const Rescoring &rescoring, const ScanProgress &progress)
{
	if (rescoring.ready.empty() || rescoring.ready[0].distance > progress.horizon)
		return false;
	if (rescoring.waiting.empty())
		return true;
	const auto wanted = static_cast<double>(progress.returned + 1) * hnsw_oversampling;
	return static_cast<double>(rescoring.rescored) >= wanted &&
		   rescoring.ready[0].distance <= rescoring.waiting[0].bound;
}

} /* namespace */

void begin_rescoring(Rescoring &rescoring, FoundRows &found, const IndexReader &reader, const PreparedQuery &query)
{
	const bool pending_exact = query.rescore != RescoreFrom::kTable || !reader.handle->format.narrowed();
	for (FoundRow &row : found.rows) {
		if (row.node != kNoNode) {
			rescoring.waiting.push_back(row);
		} else if (pending_exact) {
			push(rescoring.ready, row, farther);
		} else {
			row.bound = -std::numeric_limits<float>::infinity();
			rescoring.waiting.push_back(row);
		}
	}
	std::make_heap(rescoring.waiting.begin(), rescoring.waiting.end(), greater_bound);
	found.rows.clear();
}

const FoundRow *next_rescored(Rescoring &rescoring, IndexReader &reader, TableValues &table, const PreparedQuery &query,
							  const ScanProgress &progress)
{
	for (;;) {
		CHECK_FOR_INTERRUPTS();
		if (ready_to_return(rescoring, progress)) {
			rescoring.next = pop(rescoring.ready, farther);
			if (progress.wants.iteration != IterativeScan::kRelaxed && rescoring.next.distance < progress.last_distance)
				continue;
			return &rescoring.next;
		}
		if (rescoring.waiting.empty())
			return nullptr;
		FoundRow row = pop(rescoring.waiting, greater_bound);
		rescoring.rescored++;
		if (exact_distance(reader, table, query, row, &row.distance))
			push(rescoring.ready, row, farther);
		else
			rescoring.gone++;
	}
}

} /* namespace vecext::hnsw */
