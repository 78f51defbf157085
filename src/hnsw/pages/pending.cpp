/*
 * pending.cpp: counting and searching the pending segment.
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "hnsw/pages/pending.h"

#include "hnsw/pages/seen_pages.h"
#include "hnsw/pages/value_pages.h"
#include "pg/injection.h"

#include "vecext/hnsw/centre_code.h"

namespace vecext::hnsw {

uint64 pending_rows(Relation index, const IndexState &state, const IndexFormat &)
{
	if (state.pending_tail == InvalidBlockNumber || is_chain_still_empty(index, state))
		return 0;
	Buffer buffer = ReadBuffer(index, state.pending_tail);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	Page page = BufferGetPage(buffer);
	uint64 end = state.pending_head_number;
	if (is_page_of_kind(page, PageKind::kPending))
		end = pending_header(page)->first_number + pending_header(page)->count;
	UnlockReleaseBuffer(buffer);
	return end > state.pending_head_number ? end - state.pending_head_number : 0;
}

uint64 count_pending(Relation index)
{
	const MetaPage meta = read_meta(index);
	return pending_rows(index, meta.state, meta.format);
}

namespace {

/* How many standard deviations an estimate is trusted to. A miss costs one result
 * out of place, not one lost: the row is found again once merged. */
constexpr float kPendingCodeDeviations = 2.5f;

/* A round ends at the last result, not far beyond it, so its bounds are wider. The first rows can afford most. */
float deviations_in_rounds(uint32 rows_read)
{
	constexpr uint32 kFewRows = 1000;
	return rows_read < kFewRows ? 4 : 2.75F;
}

bool less_distance(float a, float b)
{
	return a < b;
}

/* The smallest `limit` of the numbers it was given. */
class SmallestSet {
public:
	void init(Arena arena, uint32 limit)
	{
		constexpr uint32 kAtFirst = 1024;
		limit_ = limit;
		heap_.init(arena, std::min(limit, kAtFirst) + 1);
	}
	/* What a number must be below to change the set. */
	float bound() const { return heap_.size() < limit_ ? std::numeric_limits<float>::infinity() : heap_[0]; }
	void add(float value)
	{
		if (value >= bound())
			return;
		heap_.push_back(value);
		std::push_heap(heap_.begin(), heap_.end(), less_distance);
		if (heap_.size() <= limit_)
			return;
		std::pop_heap(heap_.begin(), heap_.end(), less_distance);
		heap_.pop_back();
	}

private:
	uint32 limit_ = 0;
	ArenaVector<float> heap_; /* the largest first */
};

struct PendingCandidate {
	float lower_bound;
	float norm;
	RowId row;
	uint32 entry;
	BlockNumber block;
	ValueRef value;
};

/* What becomes of the scored candidates. */
struct PendingSink {
	ArenaVector<PendingResult> *results;
	const PendingFilter *filter;
	SmallestSet best;
	bool only_best; /* others are not wanted */
	bool complete;  /* no value was gone */
};

} /* namespace */

struct PendingScan {
	PageGraph &graph;
	const SearchQuery &query;
	float base = 0;            /* distance from the query to the centre */
	float projection_norm = 0; /* |q'| */
	bool ignore_killed = false;
	bool use_codes = false;
	bool only_best = false;
	bool in_rounds = false;
	bool at_once = false; /* rows are scored while the chain is walked */
	bool prune = false;   /* by upper bounds: leave out what cannot be among the `wanted` best */
	uint32 wanted = 0;
	float *estimates = nullptr; /* of one page */
	SmallestSet upper_bounds = {};
	ArenaVector<PendingCandidate> candidates = {};
	ArenaVector<PendingResult> scored = {};
	PendingSink scored_at_once = {};
	PendingScanCounters *counters = nullptr;
};

namespace {

bool is_searched(const PendingScan &scan, const PendingEntry *entry)
{
	return entry->state != PendingState::kMerged && entry->state != PendingState::kDead &&
		   !(entry->killed && scan.ignore_killed);
}

void collect_page(PendingScan &scan, Page page, BlockNumber block)
{
	const IndexFormat &format = scan.graph.handle().format;
	const PendingPageHeader *header = pending_header(page);
	const uint32 count = Min(header->count, pending_capacity(format));
	const bool use_codes = scan.use_codes && header->centre_version == scan.graph.handle().centre_version;
	if (use_codes && count > 0)
		scan_code_rows(scan.query.code, reinterpret_cast<const uint8 *>(pending_entry(page, format, 0)),
					   format.pending_entry_bytes, offsetof(PendingEntry, add), sizeof(PendingEntry), count,
					   scan.estimates);
	const float deviations = scan.in_rounds ? deviations_in_rounds(scan.candidates.size()) : kPendingCodeDeviations;
	for (uint32 i = 0; i < count; i++) {
		const PendingEntry *entry = pending_entry(page, format, i);
		if (!is_searched(scan, entry))
			continue;
		scan.counters->entries++;
		float lower = -std::numeric_limits<float>::infinity();
		if (use_codes) {
			const float estimate = scan.base + scan.estimates[i];
			const float width = deviations * entry->error * scan.projection_norm;
			lower = estimate - width;
			if (scan.prune && lower > scan.upper_bounds.bound())
				continue;
			if (scan.prune)
				scan.upper_bounds.add(estimate + width);
		}
		scan.candidates.push_back({lower, entry->norm, entry->row, i, block, {entry->value_block, entry->value_item}});
	}
}

/* The page that a walk of the chain expects, to tell it from what has come to its
 * block since the link to it was read. */
struct ExpectedPage {
	BlockNumber block;
	bool head;       /* by its first number, which only one head ever has; else by */
	uint64 expected; /* its sequence number */
};

ExpectedPage expect_head(const IndexState &state)
{
	return {state.pending_head, true, state.pending_head_number};
}

/* Reads a page and moves on to the next; false when it is not the one expected
 * (merged meanwhile). */
bool read_page(PendingScan &scan, ExpectedPage *at)
{
	PAUSE_POINT("pending page");
	const BlockNumber block = at->block;
	Buffer buffer = scan.graph.read(block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	Page page = BufferGetPage(buffer);
	const PendingPageHeader *header = pending_header(page);
	const bool found = is_page_of_kind(page, PageKind::kPending) &&
					   (at->head ? header->first_number : header->sequence) == at->expected;
	if (found) {
		*at = {page_opaque(page)->next, false, header->sequence + 1};
		collect_page(scan, page, block);
		if (header->count == 0 && at->block == InvalidBlockNumber)
			remember_empty_tail(scan.graph.index(), buffer);
	}
	UnlockReleaseBuffer(buffer);
	return found;
}

/* The value of a candidate on a locked page, if it lies there as one chunk, or in the
 * node's record. */
const void *value_on(const PendingScan &scan, Page page, const PendingCandidate &candidate)
{
	if (const void *merged = scan.graph.value_of_node(page, candidate.value.block, candidate.row))
		return merged;
	uint32 room;
	const ValueChunk *chunk = chunk_at(page, candidate.value.item, &room);
	if (chunk == nullptr || chunk->next_block != InvalidBlockNumber || !(chunk->row == candidate.row) ||
		chunk->total_bytes == 0 || chunk->total_bytes > room)
		return nullptr;
	return scan.graph.value_from(chunk + 1, chunk->total_bytes);
}

struct Outcome {
	bool is_gone;
	float distance, rounding_error;
};

Outcome score_value(const PendingScan &scan, const PendingCandidate &candidate, const void *value)
{
	if (value == nullptr)
		return {true, 0, 0};
	return {false, scan.query.exact({value, candidate.norm}), scan.graph.rounding_error()};
}

/* The exact distances of candidates whose values lie on one page, which is locked
 * once; where a value is of several chunks, one by one. A row whose value is gone
 * has been merged. */
void score_page(PendingScan &scan, const PendingCandidate *candidates, uint32 count, Outcome *outcomes)
{
	PAUSE_POINT("value");
	Buffer buffer = scan.graph.read(candidates[0].value.block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	for (uint32 i = 0; i < count; i++)
		outcomes[i] = score_value(scan, candidates[i], value_on(scan, BufferGetPage(buffer), candidates[i]));
	UnlockReleaseBuffer(buffer);
	for (uint32 i = 0; i < count; i++)
		if (outcomes[i].is_gone)
			outcomes[i] =
				score_value(scan, candidates[i], scan.graph.read_value(candidates[i].value, &candidates[i].row));
	scan.counters->exact_distances += count;
}

constexpr auto greater_bound = [](const PendingCandidate &a, const PendingCandidate &b) {
	return a.lower_bound > b.lower_bound;
};

bool before_on_pages(const PendingCandidate &a, const PendingCandidate &b)
{
	return a.value.block < b.value.block || (a.value.block == b.value.block && a.value.item < b.value.item);
}

void deliver(PendingSink &sink, const PendingCandidate &candidate, const Outcome &outcome)
{
	const float distance = outcome.distance;
	if (outcome.is_gone) {
		sink.complete = false;
		return;
	}
	if (sink.only_best && distance > sink.best.bound())
		return;
	if (sink.filter != nullptr && !sink.filter->accepts(sink.filter->state, candidate.row, distance))
		return;
	sink.results->push_back(
		{distance, candidate.row, candidate.block, candidate.entry, candidate.norm, outcome.rounding_error});
	sink.best.add(distance);
}

/* Scores and removes candidates in the order of their lower bounds, up to the horizon or the last of the sink's best.
 * Returns the distance up to which none is left. */
float score_best(PendingScan &scan, PendingSink &sink, float horizon)
{
	ArenaVector<PendingCandidate> &all = scan.candidates;
	const float limit = std::min(horizon, sink.best.bound());
	PendingCandidate *heap = std::partition(all.begin(), all.end(),
											[limit](const PendingCandidate &row) { return row.lower_bound > limit; });
	std::make_heap(heap, all.end(), greater_bound);
	while (heap != all.end()) {
		CHECK_FOR_INTERRUPTS();
		if (heap->lower_bound > sink.best.bound())
			return sink.best.bound();
		std::pop_heap(heap, all.end(), greater_bound);
		const PendingCandidate candidate = all.back();
		all.pop_back();
		if (sink.filter != nullptr && !sink.filter->considers(sink.filter->state, candidate.row))
			continue;
		Outcome outcome;
		score_page(scan, &candidate, 1, &outcome);
		deliver(sink, candidate, outcome);
	}
	return limit;
}

/* All of them, page by page of their values. */
void score_all(PendingScan &scan, PendingSink &sink)
{
	constexpr uint32 kAtOnce = 256;
	Outcome outcomes[kAtOnce];
	ArenaVector<PendingCandidate> &all = scan.candidates;
	if (sink.filter != nullptr) {
		uint32 kept = 0;
		for (const PendingCandidate &candidate : all)
			if (sink.filter->considers(sink.filter->state, candidate.row))
				all[kept++] = candidate;
		all.resize(kept);
	}
	if (!std::is_sorted(all.begin(), all.end(), before_on_pages))
		std::sort(all.begin(), all.end(), before_on_pages);
	for (uint32 first = 0, end; first < all.size(); first = end) {
		CHECK_FOR_INTERRUPTS();
		for (end = first + 1; end < all.size() && end < first + kAtOnce; end++)
			if (all[end].value.block != all[first].value.block)
				break;
		score_page(scan, &all[first], end - first, outcomes);
		for (uint32 i = first; i < end; i++)
			deliver(sink, all[i], outcomes[i - first]);
	}
}

/* Without codes there is nothing to choose by: all rows are scored, those of each
 * page when it has been read. */
void score_collected(PendingScan &scan)
{
	score_all(scan, scan.scored_at_once);
	scan.candidates.clear();
}

/* Walks the chain. When it was cut under us, goes on from the new head: what was
 * cut off is in the graph, and what was read before is kept. */
void collect_candidates(PendingScan &scan, const IndexState &state)
{
	ExpectedPage at = expect_head(state);
	while (at.block != InvalidBlockNumber) {
		CHECK_FOR_INTERRUPTS();
		if (!read_page(scan, &at))
			at = expect_head(read_meta(scan.graph.index()).state);
		else if (scan.at_once)
			score_collected(scan);
	}
}

} /* namespace */

PendingScan *collect_pending(PageGraph &graph, const IndexState &state, const SearchQuery &query,
							 const float *projection, const PendingWants &wants, PendingScanCounters *counters)
{
	const IndexHandle &handle = graph.handle();
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	auto *scan = new (arena.allocate<PendingScan>(1)) PendingScan{graph, query};
	scan->ignore_killed = wants.ignore_killed;
	scan->wanted = wants.best;
	scan->only_best = wants.effort != PendingEffort::kAll;
	scan->in_rounds = wants.effort == PendingEffort::kInRounds;
	scan->counters = counters;
	scan->candidates.init(arena, 256);
	if (state.pending_head == InvalidBlockNumber || is_chain_still_empty(graph.index(), state))
		return scan;
	scan->use_codes = projection != nullptr && scan->only_best;
	scan->prune = scan->use_codes && !wants.filtered && !scan->in_rounds;
	scan->at_once = !scan->use_codes && !wants.filtered && wants.effort == PendingEffort::kBest;
	if (scan->at_once) {
		scan->scored.init(arena, 64);
		scan->scored_at_once = {&scan->scored, nullptr, {}, true, true};
		scan->scored_at_once.best.init(arena, wants.best);
	}
	if (scan->use_codes) {
		scan->estimates = arena.allocate<float>(pending_capacity(handle.format));
		scan->upper_bounds.init(arena, wants.best);
		scan->projection_norm = std::sqrt(kernels().norm_squared_f32(projection, handle.space.padded));
		scan->base = distance_to_centre(handle.space, kernels(), query.value, projection,
										arena.allocate<float>(handle.space.dims));
	}
	collect_candidates(*scan, state);
	return scan;
}

bool score_pending(PendingScan *scan, const float *rivals, uint32 rival_count, ArenaVector<PendingResult> *results,
				   const PendingFilter *filter)
{
	PendingSink sink = {results, filter, {}, scan->only_best, true};
	sink.best.init(pg::context_arena(CurrentMemoryContext), scan->wanted);
	for (uint32 i = 0; i < rival_count; i++)
		sink.best.add(rivals[i]);
	for (const PendingResult &scored : scan->scored)
		if (scored.distance <= sink.best.bound())
			results->push_back(scored);
	if (scan->use_codes)
		score_best(*scan, sink, std::numeric_limits<float>::infinity());
	else
		score_all(*scan, sink);
	return sink.complete;
}

bool score_pending_round(PendingScan *scan, uint32 best, float *horizon, ArenaVector<PendingResult> *results)
{
	PendingSink sink = {results, nullptr, {}, false, true};
	sink.best.init(pg::context_arena(CurrentMemoryContext), best);
	*horizon = score_best(*scan, sink, *horizon);
	return sink.complete;
}

} /* namespace vecext::hnsw */
