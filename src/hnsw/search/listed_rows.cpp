/*
 * listed_rows.cpp: the source of open_listed_rows() in sources.h.
 *
 * A full copy gives a certain bound of each row's distance without touching the table. A lean copy only names the rows'
 * nodes, whose codes give likely bounds. So do the hints of row_nodes.h where there is no copy. Rows that none of these
 * knows, such as pending rows and NULLs, get no bound and are always read. A candidate's entry is its node.
 */
#include <algorithm>
#include <cmath>

#include "hnsw/copy/build.h"
#include "hnsw/search/copy_bounds.h"
#include "hnsw/search/measure.h"
#include "hnsw/search/query_arena.h"
#include "hnsw/search/result_pages.h"
#include "hnsw/search/row_nodes.h"

namespace vecext::hnsw {

namespace {

enum class BoundsFrom : uint8 { kFullCopy, kLeanCopy, kHints };

/* Gives rows the likely bounds of their nodes' codes. A row that its node does not have stays without one. */
void bound_by_codes(IndexSearch *search, std::span<const RowId> rows, packed::RowBound *bounds)
{
	constexpr size_t kAhead = 8;
	SearchCounters uncounted;
	for (size_t i = 0; i < rows.size(); i++) {
		if (i + kAhead < rows.size() && bounds[i + kAhead].node != kNoNode)
			search->reader.graph.prefetch_scored(&bounds[i + kAhead].node, 1);
		const auto bound = [&](uint32, const NodeHeader &header, float distance, const void *code) {
			if (std::count(header.rows, header.rows + header.row_count, rows[i]) > 0)
				bounds[i].least =
					std::fmax(bounds[i].least, distance_bound(search->reader, search->query, distance, code));
		};
		if (bounds[i].node != kNoNode)
			score_nodes(search->reader.graph, search->query.core, uncounted, &bounds[i].node, 1, bound);
	}
}

class ListedRows final : public candidates::CandidateSource {
public:
	ListedRows(IndexSearch *search, const pg::FilterRows &rows, float range, BoundsFrom from,
			   candidates::Budget *budget)
		: search_(search), reader_(search->reader), rows_(rows), range_(range), from_(from), budget_(budget)
	{
		arena = query_arena(reader_.context);
		prepare_source(search);
		if (from != BoundsFrom::kFullCopy)
			prepare_node_codes(reader_, search->query, search->meta);
	}

	candidates::BatchEnd next_batch(const candidates::Demand &demand,
									ArenaVector<candidates::Candidate> &batch) override
	{
		missing_ = demand.k;
		batch.resize(rows_.exact_rows);
		rows_.rows.for_each(
			[next = batch.begin()](pg::Row row) mutable { *next++ = candidates::Candidate{.tid = pg::tid_at(row)}; });
		if (!(from_ == BoundsFrom::kHints ? bound_by_hints(batch) : bound_in_copy(batch)))
			return {.quota = 0, .stop = candidates::Stop::kIncomplete};
		search_->stats->codes += batch.size();
		if (range_ < kNoRange) {
			const auto beyond = std::ranges::remove_if(batch, [&](const auto &row) { return row.lower > range_; });
			batch.resize(batch.size() - beyond.size());
		}
		return {.stop = candidates::Stop::kComplete};
	}

	/* The index's value needs no detoasting. */
	bool refine(candidates::Candidate &candidate) override
	{
		if (candidate.has_passed)
			return measure_in_table(search_, candidate);
		const bool recheck = rows_.needs_recheck(ItemPointerGetBlockNumber(&candidate.tid));
		if (search_->table->test(candidate.tid, recheck) != candidates::Verdict::kPasses) {
			constexpr uint64 kBetweenQuestions = 64;
			is_over_budget |= ++failed_ % kBetweenQuestions == 0 && budget_->is_spent({});
			return false;
		}
		candidate.has_passed = true;
		search_->stats->distances++;
		NodeHeader header = {};
		IndexDistance distance = {};
		if (needs_table() || candidate.entry == kNoNode ||
			!measure_node(search_, candidate.entry, &header, &distance) ||
			std::count(header.rows, header.rows + header.row_count, row_of(candidate.tid)) == 0 ||
			!set_interval(search_, distance, candidate))
			measure_in_table(search_, candidate);
		missing_ -= missing_ > 0;
		return true;
	}

	bool wants_prefetch() override { return true; }

	void prefetch(std::span<const candidates::Candidate> next) override
	{
		ItemPointerData tids[candidates::Table::kMostValuesAhead];
		uint32 nodes[candidates::Table::kMostValuesAhead];
		std::ranges::transform(next, tids, &candidates::Candidate::tid);
		std::ranges::transform(next, nodes, &candidates::Candidate::entry);
		search_->table->prefetch_rows({tids, next.size()});
		if (!needs_table())
			prefetch_node_pages(reader_, {nodes, std::remove(nodes, nodes + next.size(), kNoNode)});
	}

private:
	template <class BoundRows> void bound_all(std::span<candidates::Candidate> batch, BoundRows bound_rows) const
	{
		constexpr size_t kAtOnce = 1024;
		const float tolerance = bound_tolerance(reader_);
		for (size_t first = 0; first < batch.size(); first += kAtOnce) {
			CHECK_FOR_INTERRUPTS();
			const auto part = batch.subspan(first, std::min(kAtOnce, batch.size() - first));
			RowId rows[kAtOnce];
			packed::RowBound bounds[kAtOnce];
			std::ranges::transform(part, rows, [](const candidates::Candidate &row) { return row_of(row.tid); });
			bound_rows(std::span<const RowId>(rows, part.size()), bounds);
			if (from_ != BoundsFrom::kFullCopy)
				bound_by_codes(search_, {rows, part.size()}, bounds);
			for (size_t i = 0; i < part.size(); i++) {
				part[i].lower = bounds[i].least - tolerance;
				part[i].entry = bounds[i].node;
			}
		}
	}

	/* False unless the copy is of the expected kind, and lasts. */
	bool bound_in_copy(std::span<candidates::Candidate> batch) const
	{
		const OpenCopy open = open_copy(reader_.index, *reader_.handle, true);
		CopyBounds query;
		if (open.way != (from_ == BoundsFrom::kFullCopy ? GraphWay::kCopy : GraphWay::kLeanCopy) ||
			!query.prepare(*search_, open.copy->graph))
			return false;
		bound_all(batch, [&](std::span<const RowId> rows, packed::RowBound *bounds) {
			query.of_rows(open.copy->graph, rows, bounds);
		});
		search_->way = open.way;
		return open.copy->ref.is_current();
	}

	/* False while most rows are unknown. They are read faster in the order of the table. */
	bool bound_by_hints(std::span<candidates::Candidate> batch) const
	{
		RowNodes *hints = open_row_nodes(reader_.index, estimated_nodes(reader_.index, search_->meta));
		if (hints == nullptr)
			return false;
		bound_all(batch, [&](std::span<const RowId> rows, packed::RowBound *bounds) {
			find_row_nodes(*hints, search_->meta.format, rows, bounds);
		});
		const uint32 unknown = std::ranges::count_if(batch, [](const auto &row) { return std::isinf(row.lower); });
		learn_row_nodes(*hints, reader_, unknown);
		if (unknown > batch.size() / 2)
			return false;
		search_->stats->nodes_visited += batch.size(); /* these count towards building a copy */
		return true;
	}

	/* A rounded value gives no score by examples, and no distance to return. The first rows are likely results. */
	bool needs_table() const
	{
		if (!reader_.handle->format.rounded())
			return reader_.handle->format.exact_in_heap();
		return reader_.by_examples || (missing_ > 0 && search_->given.returns_distance &&
									   measures_like_operator(reader_) && !reader_.by_cosine);
	}

	IndexSearch *search_;
	IndexReader &reader_;
	const pg::FilterRows &rows_;
	float range_;
	BoundsFrom from_;
	candidates::Budget *budget_;
	uint64 failed_ = 0;
	uint64 missing_ = 0; /* of the first batch's k rows */
};

} /* namespace */

candidates::CandidateSource *open_listed_rows(IndexSearch *search, const pg::FilterRows &rows, float range,
											  bool needs_certainty, candidates::Budget *budget)
{
	const IndexReader &reader = search->reader;
	if (can_bound_in_copy(search))
		return candidates::create<ListedRows>(search, rows, range, BoundsFrom::kFullCopy, budget);
	if (needs_certainty || search->meta.state.centre_version == 0 ||
		static_cast<QuantizerKind>(search->meta.codes.kind) != QuantizerKind::kRabitq)
		return nullptr;
	if (search->way == GraphWay::kLeanCopy)
		return candidates::create<ListedRows>(search, rows, range, BoundsFrom::kLeanCopy, budget);
	/* A node's page costs less than a value in TOAST, but no less than one in its row. */
	if (search->given.is_ordered && reader.handle->compact() && copy_serves(reader) && has_toasted_values(reader))
		return candidates::create<ListedRows>(search, rows, range, BoundsFrom::kHints, budget);
	return nullptr;
}

} /* namespace vecext::hnsw */
