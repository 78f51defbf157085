/*
 * best_rows.cpp: see best_rows.h.
 */
#include <algorithm>

#include "search/run/best_rows.h"

#include "search/run/row_check.h"

namespace vecext::search {

namespace {

constexpr float kNoHorizon = std::numeric_limits<float>::infinity();
constexpr auto is_nearer_entry = [](const auto &a, const auto &b) { return is_farther(b.row, a.row); };

} /* namespace */

BestRows::BestRows(const SearchPlan &plan, const ScanQuery &query, uint32 sought)
	: plan_(plan), query_(query), sought_(sought)
{
	best_.init(pg::context_arena(CurrentMemoryContext), 0);
	rivals_.init(pg::context_arena(CurrentMemoryContext), 0);
}

/* A later batch is compared with rows that were returned already, which takes true distances. */
void BestRows::add(hnsw::IndexDistance distance)
{
	if ((distance.doubt > 0 && (query_.begun || plan_.examples)) || lacks_cosine(plan_, plan_.probe, distance.least))
		add_from_table();
	else
		add(hnsw::row_of(plan_.probe->tts_tid), distance);
}

void BestRows::add(const hnsw::RowId &row, hnsw::IndexDistance distance)
{
	keep({{distance.most(), row, DistanceRank::kNumber}, distance.least});
}

void BestRows::add_from_table()
{
	const FilteredRow row = measure_probe();
	keep({row, row.distance});
}

float BestRows::horizon() const
{
	if (lacking() > 0)
		return kNoHorizon;
	return best_[0].row.rank < DistanceRank::kNumber ? -kNoHorizon : static_cast<float>(best_[0].row.distance);
}

void BestRows::keep(const Entry &entry)
{
	best_.push_back(entry);
	std::ranges::push_heap(best_, is_nearer_entry);
	if (best_.size() <= sought_)
		return;
	std::ranges::pop_heap(best_, is_nearer_entry);
	const Entry left = best_.back();
	best_.pop_back();
	has_all_ = false;
	if (left.least < left.row.distance && left.least <= horizon())
		rivals_.push_back(left);
}

FilteredRow BestRows::measure_probe() const
{
	double distance = 0;
	MemoryContext caller = MemoryContextSwitchTo(plan_.filter_context->ecxt_per_tuple_memory);
	const DistanceRank rank = distance_of_row(plan_, query_, plan_.probe, &distance);
	MemoryContextSwitchTo(caller);
	ResetExprContext(plan_.filter_context);
	return {rank == DistanceRank::kNumber ? distance : kNoHorizon, hnsw::row_of(plan_.probe->tts_tid), rank, true};
}

void BestRows::finish(ArenaVector<FilteredRow> &rows)
{
	const float last = horizon();
	for (const Entry &rival : rivals_)
		if (rival.least <= last)
			best_.push_back(rival);
	std::ranges::sort(best_, {}, &Entry::least);
	double reached = -kNoHorizon;
	for (uint32 i = 0; i < best_.size(); i++) {
		CHECK_FOR_INTERRUPTS();
		auto &[row, least] = best_[i];
		const bool overlaps = least <= reached || (i + 1 < best_.size() && best_[i + 1].least <= row.distance);
		if (overlaps && least < row.distance && plan_.reader->fetch_version(hnsw::tid_of(row.row), plan_.probe))
			row = measure_probe();
		reached = std::max(reached, row.distance);
	}
	std::ranges::sort(best_, is_nearer_entry);
	for (uint32 i = 0; i < Min(sought_, best_.size()); i++)
		rows.push_back(best_[i].row);
}

} /* namespace vecext::search */
