/*
 * bounded_search.cpp: see bounded_search.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/bounded_search.h"

extern "C" {
#include "access/heaptoast.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/search/copy_bounds.h"
#include "hnsw/search/cosine_query.h"
#include "hnsw/search/exhaustive.h"
#include "hnsw/search/lean_search.h"
#include "hnsw/search/query_arena.h"
#include "hnsw/search/result_pages.h"
#include "hnsw/search/row_nodes.h"
#include "search/run/best_rows.h"
#include "search/run/row_check.h"

namespace vecext::search {

namespace {

/* With fewer members for each row sought, most would be read anyway, and in a worse order. */
constexpr uint64 kLeastMembersPerSought = 4;

struct BoundedMember {
	packed::RowBound bound;
	hnsw::RowId row;
};

/* Unknown members come first, in the order of the table. */
constexpr auto is_read_later = [](const BoundedMember &a, const BoundedMember &b) {
	if (a.bound.least != b.bound.least)
		return a.bound.least > b.bound.least;
	return hnsw::row_key(a.row) > hnsw::row_key(b.row);
};

template <class BoundRows>
void bound_members(const pg::FilterRows &members, BoundedMember *bounded, BoundRows bound_rows)
{
	constexpr uint32 kAtOnce = 1024;
	const uint32 count = members.exact_rows;
	members.rows.for_each([next = bounded](pg::Row row) mutable { next++->row = hnsw::row_of(pg::tid_at(row)); });
	for (uint32 first = 0; first < count; first += kAtOnce) {
		CHECK_FOR_INTERRUPTS();
		const uint32 size = Min(kAtOnce, count - first);
		hnsw::RowId rows[kAtOnce];
		packed::RowBound bounds[kAtOnce];
		std::transform(bounded + first, bounded + first + size, rows, [](const BoundedMember &m) { return m.row; });
		bound_rows(std::span<const hnsw::RowId>(rows, size), bounds);
		for (uint32 i = 0; i < size; i++)
			bounded[first + i].bound = bounds[i];
	}
}

/* False unless the copy is of the expected kind, and lasts. */
bool bound_in_copy(hnsw::IndexSearch *index, hnsw::GraphWay way, const pg::FilterRows &members, BoundedMember *bounded)
{
	const hnsw::OpenCopy open = hnsw::open_copy(index->reader.index, *index->reader.handle, true);
	hnsw::CopyBounds query;
	if (open.way != way || !query.prepare(*index, open.copy->graph))
		return false;
	bound_members(members, bounded, [&](std::span<const hnsw::RowId> rows, packed::RowBound *bounds) {
		query.of_rows(open.copy->graph, rows, bounds);
		if (way == hnsw::GraphWay::kLeanCopy)
			hnsw::bound_by_codes(index, rows, bounds);
	});
	return open.copy->ref.is_current();
}

/* False while most members are unknown. They are read faster in the order of the table. */
bool bound_by_hints(hnsw::IndexSearch *index, const hnsw::MetaPage &meta, const pg::FilterRows &members,
					BoundedMember *bounded)
{
	hnsw::RowNodes *hints = hnsw::open_row_nodes(index->reader.index, hnsw::estimated_nodes(index->reader.index, meta));
	if (hints == nullptr)
		return false;
	bound_members(members, bounded, [&](std::span<const hnsw::RowId> rows, packed::RowBound *bounds) {
		hnsw::find_row_nodes(*hints, meta.format, rows, bounds);
		hnsw::bound_by_codes(index, rows, bounds);
	});
	const uint32 count = members.exact_rows;
	const uint32 unknown = std::count_if(bounded, bounded + count,
										 [](const BoundedMember &member) { return std::isinf(member.bound.least); });
	hnsw::learn_row_nodes(*hints, index->reader, unknown);
	return unknown <= count / 2;
}

/* A rounded value gives no score by examples, and no distance to return. The first members are likely results. */
bool needs_table_first(const SearchPlan &plan, const BestRows &best)
{
	if (!plan.index->reader.handle->format.rounded())
		return false;
	return plan.examples ||
		   (best.lacking() > 0 && plan.returns_distance && measures_like_operator(plan) && !plan.by_cosine);
}

/* Takes the next `count` members off the heap, and asks for their memory. They then follow its end. */
void take_members(const SearchPlan &plan, const BestRows &best, BoundedMember *heap, uint32 size, uint32 count)
{
	hnsw::RowId rows[kPrefetchRows];
	uint32 nodes[kPrefetchRows], known = 0;
	for (uint32 i = 0; i < count; i++) {
		std::pop_heap(heap, heap + size - i, is_read_later);
		const BoundedMember &member = heap[size - i - 1];
		rows[i] = member.row;
		if (member.bound.node != hnsw::kNoNode)
			nodes[known++] = member.bound.node;
	}
	prefetch_rows(plan, rows, count);
	if (!needs_table_first(plan, best))
		hnsw::announce_node_pages(plan.index->reader, {nodes, known});
}

/* The index's value needs no detoasting. */
void read_member(const SearchPlan &plan, const pg::FilterRows &members, const BoundedMember &member,
				 FilteredCounters &counters, BestRows &best)
{
	const bool recheck = members.needs_recheck(pg::block_of(pg::row_at(hnsw::tid_of(member.row))));
	if (!fetch_row(plan, member.row, plan.probe) ||
		!passes(plan, counters, recheck ? plan.quals : plan.rest, plan.probe))
		return;
	counters.distances++;
	hnsw::IndexDistance distance = {};
	const hnsw::IndexFormat &format = plan.index->reader.handle->format;
	if (!needs_table_first(plan, best) && !format.exact_in_heap() &&
		hnsw::distance_of_node(plan.index->reader, plan.index->query, member.bound.node, member.row, &distance))
		best.add(distance);
	else
		best.add_from_table();
}

/* No row whose bound lies beyond this can be among the best. */
float last_bound(const SearchPlan &plan, const BestRows &best)
{
	return best.horizon() + (plan.by_cosine ? hnsw::kUnitTolerance : 0);
}

/* Whether the result must have zero vectors that their bounds would hide: NaN is above all numbers. */
bool needs_zero_vectors(const SearchPlan &plan, const ScanQuery &query, const Batch &batch)
{
	return plan.by_cosine && batch.coverage.exact_only && (query.spec.nan_first || query.spec.scale < 0);
}

struct NearestOfIndex {
	const SearchPlan &plan;
	FilteredCounters &counters;
	BestRows best;
	float range;

	static float take(void *state, const hnsw::RowId &row, hnsw::IndexDistance distance)
	{
		auto &[plan, counters, best, range] = *static_cast<NearestOfIndex *>(state);
		if (fetch_row(plan, row, plan.probe) && passes_filter(plan, counters, plan.probe))
			best.add(distance);
		return std::min(last_bound(plan, best), range);
	}
};

/* Whether the index has every row that can come first, with the table's distance. */
bool index_has_order(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, const Batch &batch)
{
	return query.spec.ordered && query.by_operator == nullptr && batch.coverage.odd_query == 0 &&
		   !batch.coverage.huge_rows && (meta.state.unindexed & query.spec.unindexed) == 0 &&
		   !needs_zero_vectors(plan, query, batch) &&
		   (hnsw::orders_by_index_values(plan.index->reader) || hnsw::bounds_examples(plan.index->reader));
}

/* No walk by examples uses the copy, so their batches have not asked for it. */
bool has_full_copy(const SearchPlan &plan, const ScanQuery &query, const Batch &batch)
{
	const hnsw::IndexReader &reader = plan.index->reader;
	if (!hnsw::bounds_examples(reader))
		return batch.situation.has_copy;
	return hnsw::open_copy(reader.index, *reader.handle, query.spec.ordered).way == hnsw::GraphWay::kCopy;
}

/* The bounds of codes are only likely ones, so they must not serve where exactness was asked for. */
bool trusts_codes(const hnsw::MetaPage &meta, const Batch &batch)
{
	return !batch.coverage.exact_only && !is_forced(batch.situation) && meta.state.centre_version > 0 &&
		   static_cast<QuantizerKind>(meta.codes.kind) == QuantizerKind::kRabitq;
}

/* A node's page costs less than a value in TOAST, but no less than one in its row. */
bool hints_pay(const SearchPlan &plan, const ScanQuery &query)
{
	const hnsw::IndexReader &reader = plan.index->reader;
	return query.spec.ordered && reader.handle->compact() && hnsw::copy_serves(reader) &&
		   reader.handle->value_bytes(nullptr) > TOAST_TUPLE_THRESHOLD;
}

/* The table is slower if its vectors lie in TOAST, or if other columns make it larger. */
bool index_pages_pay(const SearchPlan &plan)
{
	const hnsw::IndexReader &reader = plan.index->reader;
	if (reader.handle->element() == ElementType::kSparse)
		return false;
	return reader.handle->value_bytes(nullptr) > TOAST_TUPLE_THRESHOLD ||
		   RelationGetNumberOfBlocks(reader.index) < RelationGetNumberOfBlocks(plan.heap);
}

} /* namespace */

bool search_whole_index(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, uint32 sought,
						Batch &batch, FilteredCounters &counters)
{
	hnsw::IndexSearch *index = plan.index;
	const bool in_copy = has_full_copy(plan, query, batch);
	if (!query.probing.everything || !index_has_order(plan, query, meta, batch) || !(in_copy || index_pages_pay(plan)))
		return false;
	hnsw::prepare_for_copy(index, meta, query.value, query.is_null);
	NearestOfIndex nearest = {plan, counters, {plan, query, sought}, batch.coverage.range};
	const bool ended = hnsw::search_exhaustively(index, meta, in_copy, {NearestOfIndex::take, &nearest});
	counters.codes += index->layer.counters.estimates;
	counters.nodes_visited += index->layer.counters.nodes_visited;
	counters.distances += index->layer.counters.nodes_visited + index->pending_counters.exact_distances;
	counters.pending_rows += index->pending_counters.entries;
	batch.complete = nearest.best.lacking() > 0;
	/* Only the table has the rows without a distance, which come last. */
	if (!ended || (batch.complete && meta.state.unindexed != 0))
		return false;
	if (in_copy)
		batch.way = hnsw::GraphWay::kCopy;
	nearest.best.finish(batch.rows);
	return true;
}

bool search_by_bounds(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta,
					  const pg::FilterRows &members, uint32 sought, Batch &batch, FilteredCounters &counters)
{
	uint32 count = members.exact_rows;
	const bool has_copy = has_full_copy(plan, query, batch);
	const bool in_copy = has_copy || batch.way == hnsw::GraphWay::kLeanCopy;
	const bool by_codes = !has_copy && (in_copy || hints_pay(plan, query)) && trusts_codes(meta, batch);
	if (!(has_copy || by_codes) || batch.coverage.odd_query != 0 || query.by_operator != nullptr ||
		members.lossy_pages > 0 || count < kLeastMembersPerSought * sought || needs_zero_vectors(plan, query, batch))
		return false;
	hnsw::IndexSearch *index = plan.index;
	hnsw::prepare_for_copy(index, meta, query.value, query.is_null);
	if (by_codes)
		hnsw::prepare_node_codes(index->reader, index->query, meta);
	auto *waiting = hnsw::query_arena(index->reader.context).allocate<BoundedMember>(count);
	const hnsw::GraphWay way = by_codes ? hnsw::GraphWay::kLeanCopy : hnsw::GraphWay::kCopy;
	if (!(in_copy ? bound_in_copy(index, way, members, waiting) : bound_by_hints(index, meta, members, waiting)))
		return false;
	counters.codes += count;
	if (in_copy)
		batch.way = way;
	else
		counters.nodes_visited += count; /* these count towards building a copy */

	const auto is_beyond_range = [&](const BoundedMember &member) { return member.bound.least > batch.coverage.range; };
	count = std::remove_if(waiting, waiting + count, is_beyond_range) - waiting;
	std::make_heap(waiting, waiting + count, is_read_later);
	BestRows best(plan, query, sought);
	uint32 taken = 0; /* off the heap, and not read yet; never more than are still lacking, or one */
	while (count > 0 && waiting[0].bound.least <= last_bound(plan, best)) {
		CHECK_FOR_INTERRUPTS();
		if (taken == 0) {
			taken = std::clamp(best.lacking(), 1U, std::min(count, kPrefetchRows));
			take_members(plan, best, waiting, count, taken);
		}
		taken--;
		read_member(plan, members, waiting[--count], counters, best);
	}
	batch.complete = best.has_all() && count == 0;
	best.finish(batch.rows);
	return true;
}

} /* namespace vecext::search */
