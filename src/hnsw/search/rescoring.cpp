/*
 * rescoring.cpp: see rescoring.h.
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "hnsw/search/rescoring.h"

#include "pg/read_ahead.h"

namespace vecext::hnsw {

namespace {

bool greater_bound(const FoundRow &a, const FoundRow &b)
{
	return a.bound > b.bound || (a.bound == b.bound && row_key(a.row) > row_key(b.row));
}

bool farther(const FoundRow &a, const FoundRow &b)
{
	return is_nearer_row(b, a);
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

void make_ready(Rescoring &rescoring, FoundRow row, IndexDistance measured)
{
	row.distance = measured.least;
	row.doubt = measured.doubt;
	push(rescoring.ready, row, farther);
}

/* Whether the nearest row that is ready can be returned. */
bool ready_to_return(const Rescoring &rescoring, const ScanProgress &progress)
{
	if (rescoring.ready.empty())
		return false;
	const double most = rescoring.ready[0].distance + rescoring.ready[0].doubt;
	if (most > progress.horizon)
		return false;
	if (rescoring.waiting.empty())
		return true;
	const auto wanted = static_cast<double>(progress.returned + 1) * hnsw_oversampling;
	return static_cast<double>(rescoring.rescored) >= wanted && most <= rescoring.waiting[0].bound;
}

/* The k-th least of the distances that it was told, for k up to pages::kMostRowsAhead. */
class KthDistance {
public:
	explicit KthDistance(uint32 k) : k_(k) { std::fill_n(least_, k, std::numeric_limits<float>::infinity()); }

	float value() const { return least_[0]; }
	void add(float distance)
	{
		if (!(distance < value()))
			return;
		std::pop_heap(least_, least_ + k_);
		least_[k_ - 1] = distance;
		std::push_heap(least_, least_ + k_);
	}

private:
	uint32 k_;
	float least_[pages::kMostRowsAhead] = {}; /* a max-heap */
};

/* Reads ahead the rows that will be measured if their estimates are right. Returns their number. */
uint32 read_next_ahead(Rescoring &rescoring, const IndexReader &reader, TableValues &table, const PreparedQuery &query,
					   const ScanProgress &progress)
{
	constexpr uint64 kUsualRows = 10, kMost = pages::kMostRowsAhead;
	const uint64 more = progress.wants.rows > progress.returned ? progress.wants.rows - progress.returned
																: Max(progress.returned, kUsualRows);
	const double oversampled = static_cast<double>(progress.returned + more) * hnsw_oversampling;
	KthDistance last(Min(more, kMost));
	for (uint32 i = 0; i < Min(rescoring.ready.size(), kMost); i++)
		last.add(rescoring.ready[i].distance);
	FoundRow rows[kMost];
	uint32 count = 0;
	while (
		count < kMost && !rescoring.waiting.empty() &&
		(rescoring.waiting[0].bound <= last.value() || static_cast<double>(rescoring.rescored + count) < oversampled)) {
		rows[count] = pop(rescoring.waiting, greater_bound);
		last.add(rows[count++].distance);
	}
	for (uint32 i = 0; i < count; i++)
		push(rescoring.waiting, rows[i], greater_bound);
	read_exact_ahead(reader, table, query, {rows, count});
	return count;
}

/* False when the row, or its value, is gone. */
bool measure_next(Rescoring &rescoring, IndexReader &reader, TableValues &table, const PreparedQuery &query,
				  const ScanProgress &progress, float *distance)
{
	static pg::RecentReads reads;
	if (reads.any() && rescoring.ahead == 0)
		rescoring.ahead = read_next_ahead(rescoring, reader, table, query, progress);
	rescoring.ahead -= rescoring.ahead > 0;
	FoundRow row = pop(rescoring.waiting, greater_bound);
	rescoring.rescored++;
	IndexDistance measured = {};
	if (!exact_distance(reader, table, query, row, &measured)) {
		rescoring.gone++;
		return false;
	}
	*distance = static_cast<float>(measured.least);
	make_ready(rescoring, row, measured);
	return true;
}

/* With narrow bounds, a row that is measured late would often come too late for the order. */
void measure_all_wanted(Rescoring &rescoring, IndexReader &reader, TableValues &table, const PreparedQuery &query,
						const ScanProgress &progress)
{
	KthDistance last(progress.wants.rows);
	for (const FoundRow &row : rescoring.ready)
		last.add(row.distance);
	while (!rescoring.waiting.empty() && rescoring.waiting[0].bound <= last.value()) {
		CHECK_FOR_INTERRUPTS();
		if (float distance = 0; measure_next(rescoring, reader, table, query, progress, &distance))
			last.add(distance);
	}
}

/* Whether only the table can tell where a row belongs that was just taken from `ready`. */
bool is_near_tie(const Rescoring &rescoring, const ScanProgress &progress, const FoundRow &row)
{
	return row.doubt > 0 && ((progress.returned > 0 && row.distance < rescoring.farthest) ||
							 (!rescoring.ready.empty() && rescoring.ready[0].distance <= row.distance + row.doubt));
}

/* A caller that sorts the rows can place a late one, but not within another's interval. */
bool comes_too_late(const Rescoring &rescoring, const ScanProgress &progress, double distance)
{
	if (progress.wants.iteration == IterativeScan::kRelaxed)
		return false;
	const IndexDistance *next = std::ranges::upper_bound(rescoring.unmeasured, distance, {}, &IndexDistance::most);
	return distance < progress.last_distance || (next != rescoring.unmeasured.end() && next->least < distance);
}

/* Moves the nearest ready row to `next`. False if it is not to be returned, or not yet. */
bool take_ready(Rescoring &rescoring, const IndexReader &reader, TableValues &table, const PreparedQuery &query,
				const ScanProgress &progress)
{
	FoundRow &row = rescoring.next = pop(rescoring.ready, farther);
	if (is_near_tie(rescoring, progress, row)) {
		row.doubt = 0;
		row.is_from_table = true;
		if (distance_in_table(reader, table, query, row.row, &row.distance))
			push(rescoring.ready, row, farther);
		else
			rescoring.gone++;
		return false;
	}
	if (comes_too_late(rescoring, progress, row.distance))
		return false;
	if (row.doubt > 0)
		rescoring.unmeasured.push_back({row.distance, row.doubt});
	row.distance += row.doubt;
	rescoring.farthest = progress.returned > 0 ? std::max(rescoring.farthest, row.distance) : row.distance;
	return true;
}

} /* namespace */

float deviations_for(const MetaPage &meta, const PreparedQuery &query, const ScanWants &wants)
{
	constexpr uint64 kLargeGraph = 100000;
	constexpr float kLeast = 2.25F, kPerDoubling = 0.5F, kEfPerRow = 10;
	if (!meta.format.exact_in_heap() || meta.state.node_count < kLargeGraph || query.examples != nullptr ||
		wants.rows == 0 || wants.rows > pages::kMostRowsAhead || wants.filter != nullptr || wants.everything)
		return 0;
	const float ef_per_row = static_cast<float>(wants.ef) / static_cast<float>(Max(wants.rows, 10U));
	return std::clamp(kLeast + kPerDoubling * std::log2(ef_per_row / kEfPerRow), kLeast, kNodeCodeDeviations);
}

void begin_rescoring(Rescoring &rescoring, FoundRows &found, const IndexReader &reader, const PreparedQuery &query)
{
	const IndexFormat &format = reader.handle->format;
	const bool pending_exact = query.rescore != RescoreFrom::kTable || !(format.narrowed() || format.rounded());
	for (FoundRow &row : found.rows) {
		if (row.node != kNoNode) {
			if (rescoring.deviations > 0)
				row.bound = row.distance - (row.distance - row.bound) * rescoring.deviations / kNodeCodeDeviations;
			rescoring.waiting.push_back(row);
		} else if (pending_exact) {
			make_ready(rescoring, row, index_distance(query, row.distance, row.norm, row.rounding_error));
		} else {
			row.bound = -std::numeric_limits<float>::infinity();
			rescoring.waiting.push_back(row);
		}
	}
	std::make_heap(rescoring.waiting.begin(), rescoring.waiting.end(), greater_bound);
	found.rows.clear();
	rescoring.ahead = 0;
}

const FoundRow *next_rescored(Rescoring &rescoring, IndexReader &reader, TableValues &table, const PreparedQuery &query,
							  const ScanProgress &progress)
{
	if (rescoring.deviations > 0 && progress.returned == 0)
		measure_all_wanted(rescoring, reader, table, query, progress);
	for (;;) {
		CHECK_FOR_INTERRUPTS();
		if (ready_to_return(rescoring, progress)) {
			if (!take_ready(rescoring, reader, table, query, progress))
				continue;
			return &rescoring.next;
		}
		if (rescoring.waiting.empty())
			return nullptr;
		float distance = 0;
		measure_next(rescoring, reader, table, query, progress, &distance);
	}
}

const FoundRow *next_decided(Rescoring &rescoring, FoundRows &found, const IndexReader &reader, TableValues &table,
							 const PreparedQuery &query, const ScanProgress &progress)
{
	const ArenaVector<FoundRow> &ready = rescoring.ready;
	const float margin = query.by_operator.margin;
	do {
		CHECK_FOR_INTERRUPTS();
		for (; const FoundRow *row = peek_sorted(found, progress); found.next_row++) {
			const double least = row->distance - margin;
			if (!ready.empty() && least > ready[0].distance + ready[0].doubt)
				break;
			make_ready(rescoring, *row, {least, 2 * margin});
		}
		if (!ready_to_return(rescoring, progress))
			return nullptr;
	} while (!take_ready(rescoring, reader, table, query, progress));
	return &rescoring.next;
}

} /* namespace vecext::hnsw */
