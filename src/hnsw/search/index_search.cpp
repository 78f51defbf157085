/*
 * index_search.cpp: see index_search.h.
 *
 * Pending rows are read before the graph, so that none is missed that moves from
 * one to the other meanwhile, and scored after it. An iterative scan goes on from
 * where it stopped each time that more rows are wanted than it may return by then, until
 * all rows were found or hnsw.max_scan_tuples or the memory limit is reached (not of an
 * ivfflat index).
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "hnsw/search/index_search.h"

#include "hnsw/pages/opclass.h"

extern "C" {
#include "access/xlog.h"
#include "utils/memutils.h"
}

#include "pg/injection.h"
#include "pg/snapshot_age.h"

namespace vecext::pg {

namespace {

bool nearer(const FoundRow &a, const FoundRow &b)
{
	return a.distance < b.distance || (a.distance == b.distance && row_key(a.row) < row_key(b.row));
}

/* The query of those that have no distance to anything. */
hnsw::Value any_value(const IndexFormat &format)
{
	const auto element = static_cast<ElementType>(format.element);
	if (element == ElementType::kSparse) {
		auto *sparse = static_cast<int32 *>(palloc0(3 * sizeof(int32)));
		const float one = 1;
		sparse[0] = 1;
		memcpy(&sparse[2], &one, sizeof one);
		return {sparse, 1};
	}
	const Size bytes = hnsw::value_size(element, format.dims, nullptr);
	auto *value = static_cast<char *>(palloc0(bytes));
	const float one = 1;
	const uint16 half_one = 0x3c00;
	if (element == ElementType::kFloat32)
		memcpy(value, &one, sizeof one);
	else if (element == ElementType::kFloat16)
		memcpy(value, &half_one, sizeof half_one);
	return {value, 1};
}

/* What a squared length is at least, if its root is off by at most `by`. */
float squared_less(float squared, float by)
{
	const float least = std::sqrt(std::max(squared, 0.0f)) - by;
	return least > 0 ? least * least : 0;
}

/* Where the distance of two vectors at least is, from that of both rounded to halves.
 * Rounding moves an element by 2^-11 of itself or, near zero, by 2^-25; a tenth more
 * is for what the arithmetic loses. */
float bound_of_rounded(const IndexSearch *search, float distance, const void *value)
{
	constexpr float kUnit = 1.1f * 0x1p-11f, kLeast = 0x1p-24f;
	const IndexFormat &format = search->handle->format;
	const float least = kLeast * std::sqrt(static_cast<float>(format.dims)), query = search->query_norm;
	switch (static_cast<Metric>(format.metric)) {
	case Metric::kCosine: /* of vectors made to have the length 1 */
		return squared_less(distance, 2 * kUnit + least);
	case Metric::kL2:
		return squared_less(distance, kUnit * (2 * query + std::sqrt(std::max(distance, 0.0f))) + least);
	case Metric::kInnerProduct: {
		const float norm = hnsw::value_norm(kernels(), ElementType::kFloat16, format.dims, value);
		return distance - 2 * kUnit * query * norm - least * (query + norm);
	}
	default:
		return -std::numeric_limits<float>::infinity();
	}
}

/* Where the exact distance of a node hardly lies below. `value` is what its record
 * has: a code, or the value itself if that was rounded. */
float bound_of(const IndexSearch *search, float distance, const void *value)
{
	if (search->rescore == RescoreFrom::kNothing)
		return distance;
	if (search->wants.everything)
		return -std::numeric_limits<float>::infinity();
	if (search->examples != nullptr && search->handle->compact())
		return example_bound(search->examples, value, kErrorDeviations);
	if (search->examples != nullptr)
		return -std::numeric_limits<float>::infinity();
	if (!search->handle->compact())
		return bound_of_rounded(search, distance, value);
	return distance - kErrorDeviations * search->coder.error(value, distance);
}

bool contains_key(const ArenaVector<uint64> &sorted_keys, uint64 key)
{
	return std::binary_search(sorted_keys.begin(), sorted_keys.end(), key);
}

/* Whether a search that found the `known` rows has yet to find row i of a node. */
bool is_wanted(const IndexSearch *search, const NodeHeader &header, int i, const ArenaVector<uint64> &known)
{
	return !(search->ignore_killed && row_killed(header, i)) && !contains_key(known, row_key(header.rows[i]));
}

/* Collects the rows of a node, but those that are `known`, while its record is readable. */
auto collect_rows(IndexSearch *search, const ArenaVector<uint64> &known = {})
{
	return [search, known](uint32 id, const NodeHeader &header, float distance, const void *value) {
		search->tuples_visited++;
		if (header.state != NodeState::kLive || header.level != 0)
			return;
		const float bound = bound_of(search, distance, value);
		for (int i = 0; i < header.row_count; i++) {
			if (!is_wanted(search, header, i, known))
				continue;
			search->rows.push_back({distance,
									header.rows[i],
									id,
									InvalidBlockNumber,
									static_cast<uint32>(i),
									bound,
									header.norm,
									{header.value_block, header.value_item}});
			if (search->wants.iteration != IterativeScan::kOff)
				search->met.push_back(row_key(header.rows[i]));
		}
	};
}

PendingScan *read_pending(IndexSearch *search, const IndexState &state, PendingEffort effort)
{
	const PendingWants wants = {effort, search->wants.ef, false, search->ignore_killed};
	return collect_pending(search->graph, state, search->query, search->projection, wants, &search->pending_counters);
}

/* Adds the pending rows read before, but those that are `known`. False when some
 * went to the graph meanwhile. */
bool add_pending(IndexSearch *search, PendingScan *pending, const ArenaVector<uint64> &known)
{
	if (search->pending_counters.entries == 0)
		return true;
	const Arena arena = context_arena(CurrentMemoryContext);
	ArenaVector<float> rivals;
	rivals.init(arena, search->rows.size());
	for (const FoundRow &row : search->rows)
		rivals.push_back(row.distance);
	ArenaVector<PendingResult> results;
	results.init(arena, 64);
	const bool complete = score_pending(pending, rivals.begin(), rivals.size(), &results);
	/* A merge between two pages of the chain can make it deliver a row twice. */
	std::sort(results.begin(), results.end(),
			  [](const PendingResult &a, const PendingResult &b) { return row_key(a.row) < row_key(b.row); });
	uint64 last = 0; /* no row's */
	for (const PendingResult &result : results) {
		const uint64 key = row_key(result.row);
		if (key == last || contains_key(known, key))
			continue;
		last = key;
		search->rows.push_back({result.distance,
								result.row,
								kNoNode,
								result.block,
								result.entry,
								result.distance,
								0,
								{InvalidBlockNumber, 0}});
		search->pending_keys.push_back(key);
	}
	std::sort(search->pending_keys.begin(), search->pending_keys.end());
	return complete;
}

/* Rows that are both pending and in the graph (merged while we searched) are
 * returned once, as pending ones. */
void drop_duplicates(IndexSearch *search)
{
	if (search->pending_keys.empty())
		return;
	uint32 kept = 0;
	for (const FoundRow &row : search->rows)
		if (row.node == kNoNode || !contains_key(search->pending_keys, row_key(row.row)))
			search->rows[kept++] = row;
	search->rows.resize(kept);
}

void drop_graph_rows(IndexSearch *search)
{
	uint32 kept = 0;
	for (const FoundRow &row : search->rows)
		if (row.node == kNoNode)
			search->rows[kept++] = row;
	search->rows.resize(kept);
	search->met.clear();
}

/* pgvector's: rows that come too late for strict order are left out. */
void drop_too_near(IndexSearch *search)
{
	uint32 kept = 0;
	for (const FoundRow &row : search->rows)
		if (row.distance >= search->last_distance)
			search->rows[kept++] = row;
	search->rows.resize(kept);
}

/* ---- rescoring ---- */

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

/* Hands what a search found over to be made exact. Pending rows have exact
 * distances, unless the table has more exact ones. */
void begin_rescoring(IndexSearch *search)
{
	Rescoring &rescoring = search->rescoring;
	const bool pending_exact = search->rescore != RescoreFrom::kTable || !search->handle->format.narrowed();
	for (FoundRow &row : search->rows) {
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
	search->rows.clear();
}

bool exact_from_table(IndexSearch *search, const FoundRow &row, float *distance)
{
	if (search->heap_values == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(search->heap_context);
		search->heap_values = open_heap_values(search->heap, search->index, search->snapshot);
		MemoryContextSwitchTo(caller);
	}
	Datum datum;
	if (!fetch_heap_value(search->heap_values, row.row, &datum))
		return false;
	MemoryContext caller = MemoryContextSwitchTo(heap_value_context(search->heap_values));
	const bool measured = distance_of_datum(search, datum, distance);
	MemoryContextSwitchTo(caller);
	return measured;
}

/* False when the row, or its value, is gone. */
bool exact_distance(IndexSearch *search, const FoundRow &row, float *distance)
{
	if (search->rescore == RescoreFrom::kTable)
		return exact_from_table(search, row, distance);
	return search->graph.visit_value(row.value, [&](const void *value) {
		*distance = search->query.exact({value, row.norm});
	});
}

/* Whether the nearest row that is ready can be returned. */
bool ready_to_return(const IndexSearch *search)
{
	const Rescoring &rescoring = search->rescoring;
	if (rescoring.ready.empty())
		return false;
	if (rescoring.waiting.empty())
		return true;
	const auto wanted = static_cast<double>(search->returned + 1) * hnsw_oversampling;
	return static_cast<double>(rescoring.rescored) >= wanted &&
		   rescoring.ready[0].distance <= rescoring.waiting[0].bound;
}

/* The next row of those that were found; null when there is none. One that turns out to
 * be nearer than what was returned comes too late for the order. */
const FoundRow *next_rescored(IndexSearch *search)
{
	Rescoring &rescoring = search->rescoring;
	for (;;) {
		CHECK_FOR_INTERRUPTS();
		if (ready_to_return(search)) {
			rescoring.next = pop(rescoring.ready, farther);
			if (search->wants.iteration != IterativeScan::kRelaxed && rescoring.next.distance < search->last_distance)
				continue;
			return &rescoring.next;
		}
		if (rescoring.waiting.empty())
			return nullptr;
		FoundRow row = pop(rescoring.waiting, greater_bound);
		rescoring.rescored++;
		if (exact_distance(search, row, &row.distance))
			push(rescoring.ready, row, farther);
		else
			rescoring.gone++;
	}
}

/* Rows in the order of their distances. They are so large that their places are sorted,
 * and then each is moved once. */
void sort_found(ArenaVector<FoundRow> &rows)
{
	struct Place {
		float distance;
		uint32 at;
	};
	const uint32 count = rows.size();
	auto *places = static_cast<Place *>(palloc_extended(sizeof(Place) * count, MCXT_ALLOC_HUGE));
	auto *found = static_cast<FoundRow *>(palloc_extended(sizeof(FoundRow) * count, MCXT_ALLOC_HUGE));
	for (uint32 i = 0; i < count; i++)
		places[i] = {rows[i].distance, i};
	std::sort(places, places + count, [&rows](const Place &a, const Place &b) {
		return a.distance < b.distance ||
			   (a.distance == b.distance && row_key(rows[a.at].row) < row_key(rows[b.at].row));
	});
	memcpy(found, rows.begin(), sizeof(FoundRow) * count);
	for (uint32 i = 0; i < count; i++)
		rows[i] = found[places[i].at];
	pfree(places);
	pfree(found);
}

/* Puts at least the `count` nearest rows in order. Most rows that a search measures are never read. */
void sort_nearest(IndexSearch *search, uint32 count)
{
	constexpr uint32 kRowsPerSorted = 4;
	ArenaVector<FoundRow> &rows = search->rows;
	if (search->wants.iteration == IterativeScan::kOff && count <= rows.size() / kRowsPerSorted) {
		std::partial_sort(rows.begin(), rows.begin() + count, rows.end(),
						  [](const FoundRow &a, const FoundRow &b) { return nearer(a, b); });
		search->sorted = count;
	} else {
		sort_found(rows);
		search->sorted = rows.size();
	}
}

/* Rows that may be returned before the search goes on. It has not met all rows that are
 * nearer than the farthest of those it met. Strict order must leave them out once these
 * were returned, and soon leaves out most of what comes, so it looks farther ahead. */
uint64 returnable_now(const IndexSearch *search)
{
	constexpr uint64 kAheadStrict = 4, kAheadRelaxed = 2;
	if (search->wants.iteration == IterativeScan::kOff || search->exhausted)
		return PG_UINT64_MAX;
	if (search->wants.iteration == IterativeScan::kStrict)
		return search->looked / kAheadStrict;
	return Max(search->looked / kAheadRelaxed, search->wants.ef);
}

void finish_batch(IndexSearch *search)
{
	check_snapshot_age(search->index, kMetaBlock, search->snapshot);
	drop_duplicates(search);
	search->returnable = returnable_now(search);
	search->next_row = 0;
	if (search->rescore != RescoreFrom::kNothing) {
		begin_rescoring(search);
		return;
	}
	if (search->wants.iteration == IterativeScan::kStrict)
		drop_too_near(search);
	sort_nearest(search, search->wants.rows > 0 ? search->wants.rows : search->wants.ef);
}

const FoundRow *next_sorted(IndexSearch *search)
{
	if (search->next_row >= search->rows.size())
		return nullptr;
	if (search->next_row == search->sorted)
		sort_nearest(search, search->rows.size());
	return &search->rows[search->next_row++];
}

void drop_returned(IndexSearch *search)
{
	uint32 kept = 0;
	for (uint32 i = search->next_row; i < search->rows.size(); i++)
		search->rows[kept++] = search->rows[i];
	search->rows.resize(kept);
	search->next_row = 0;
}

/* The best rows by one of several examples are near it. By sums and signs they may be
 * anywhere, many are alike, and estimates tell them less well apart: a search for these
 * looks at more nodes; most where a node costs least, with one scan of codes for a sum
 * (docs/ranking.md has the recall). */
uint32 nodes_wanted(ScorerKind kind, uint32 ef)
{
	constexpr uint32 kMoreForSigns = 2, kMoreForFeedback = 4, kMoreForSums = 6, kEnough = 1000;
	const auto up_to_enough = [ef](uint32 times) { return Min(ef * times, Max(ef * kMoreForSigns, kEnough)); };
	switch (kind) {
	case ScorerKind::kBestScore:
		return ef;
	case ScorerKind::kDiscover:
	case ScorerKind::kContext:
		return ef * kMoreForSigns;
	case ScorerKind::kFeedback:
		return up_to_enough(kMoreForFeedback);
	case ScorerKind::kSumScores:
		return up_to_enough(kMoreForSums);
	}
	pg_unreachable();
}

/* The ef whose recall in pgvector a scan is to reach. What a caller adds for a filter or for
 * probes is generous already. */
uint32 promised_ef(const ScanWants &wants)
{
	return Min(wants.ef, Max(static_cast<uint32>(hnsw_ef_search), wants.rows));
}

/* Nodes have fewer neighbours than in pgvector, so a step costs less and finds less. The
 * factors here and in stretch_beam() are checked by the suite hnsw_recall. */
uint32 nodes_for_vector(const IndexSearch *search)
{
	constexpr uint32 kNodesPerEf = 2;
	return Max(search->wants.ef, promised_ef(search->wants) * kNodesPerEf);
}

/* Entries take room in the beam, which one of them has anyway. */
uint32 beam_width(const IndexSearch *search, uint32 entries)
{
	const uint32 nodes = search->examples == nullptr
							 ? nodes_for_vector(search)
							 : nodes_wanted(search->examples->query.exact.scorer.kind, search->wants.ef);
	return nodes + entries - 1;
}

/* A plain index scan does not know the LIMIT, and makes sure of all ef rows. */
void stretch_beam(IndexSearch *search)
{
	if (!search->layer.coded || search->examples != nullptr)
		return;
	/* The very best estimates are outliers, and say little about where the nearest rows end. */
	constexpr uint32 kFewestRows = 10, kMostPerEf = 5;
	constexpr float kErrors = 2;
	const uint32 ef = promised_ef(search->wants);
	const uint32 rows = search->wants.rows > 0 ? Max(search->wants.rows, kFewestRows) : ef;
	search->layer.stretch = {.nearest = Min(rows, ef), .most = ef * kMostPerEf, .errors = kErrors};
}

bool search_layer_from(void *state, const uint32 *entries, uint32 count)
{
	auto *search = static_cast<IndexSearch *>(state);
	bool arrived = false;
	auto collect = collect_rows(search);
	stretch_beam(search);
	hnsw::search_layer(search->graph, search->query, search->layer, entries, count, beam_width(search, count),
					   [&](uint32 id, const NodeHeader &header, float distance, const void *value) {
						   arrived = true;
						   collect(id, header, distance, value);
					   });
	return arrived;
}

/* ---- iterative scan ---- */

bool may_continue(IndexSearch *search)
{
	if (search->wants.iteration == IterativeScan::kOff || search->exhausted)
		return false;
	/* Who made the index as ivfflat knows of no such limits, and may read all rows. */
	if (is_ivfflat(search->index))
		return true;
	const double memory_limit = static_cast<double>(work_mem) * hnsw_scan_mem_multiplier * 1024.0;
	return search->tuples_visited < static_cast<uint64>(hnsw_max_scan_tuples) &&
		   static_cast<double>(MemoryContextMemAllocated(search->context, true)) < memory_limit;
}

/* The rows found so far, in the graph and pending. */
ArenaVector<uint64> known_rows(const IndexSearch *search)
{
	ArenaVector<uint64> known;
	known.init(context_arena(CurrentMemoryContext), search->met.size() + search->pending_keys.size());
	for (const uint64 key : search->met)
		known.push_back(key);
	for (const uint64 key : search->pending_keys)
		known.push_back(key);
	std::sort(known.begin(), known.end());
	return known;
}

/* All pending rows that were not found, as pending rows or, since a merge may have been
 * at work, as rows of the graph. */
void complete_pending(IndexSearch *search)
{
	if (search->pending_complete)
		return;
	const ArenaVector<uint64> known = known_rows(search);
	add_pending(search, read_pending(search, read_meta(search->index).state, PendingEffort::kAll), known);
	search->pending_complete = true;
}

/* The nodes of a page that have rows which are not known; how many. */
uint32 nodes_with_news(IndexSearch *search, Buffer buffer, const ArenaVector<uint64> &known, uint32 *ids)
{
	const IndexFormat &format = search->handle->format;
	const Page page = BufferGetPage(buffer);
	if (!is_page_of_kind(page, PageKind::kNode))
		return 0;
	uint32 count = 0;
	for (uint32 slot = 0; slot < format.slots_per_page[0]; slot++) {
		const uint32 id = node_id(format, BufferGetBlockNumber(buffer), slot);
		const hnsw::ConstNodeRecord record = search->graph.locate(page, id);
		if (record.bytes == nullptr || record.header().state != NodeState::kLive)
			continue;
		for (int i = 0; i < record.header().row_count; i++)
			if (is_wanted(search, record.header(), i, known)) {
				ids[count++] = id;
				break;
			}
	}
	return count;
}

/* Looks at every node, in the order of pages. Rows that came to the graph behind the
 * search are found by this, and those of nodes that no way leads to. */
void sweep(IndexSearch *search)
{
	constexpr BlockNumber kReadAhead = 64;
	if (current_entry_point(search) == kNoNode)
		return;
	const ArenaVector<uint64> known = known_rows(search);
	const BlockNumber blocks = RelationGetNumberOfBlocks(search->index);
	BufferAccessStrategy strategy = GetAccessStrategy(BAS_BULKREAD);
	uint32 ids[kMostSlotsOfPage];
	for (BlockNumber block = kMetaBlock + 1; block < blocks; block++) {
		CHECK_FOR_INTERRUPTS();
		if (block + kReadAhead < blocks)
			PrefetchBuffer(search->index, MAIN_FORKNUM, block + kReadAhead);
		const Buffer buffer = ReadBufferExtended(search->index, MAIN_FORKNUM, block, RBM_NORMAL, strategy);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		const uint32 count = nodes_with_news(search, buffer, known, ids);
		LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
		hnsw::score_nodes(search->graph, search->query, search->layer.counters, ids, count,
						  collect_rows(search, known));
		ReleaseBuffer(buffer);
	}
	FreeAccessStrategy(strategy);
}

/* Whether to sweep when no way leads on. Not through an index that is mostly empty. */
bool sweep_pays(const IndexSearch *search)
{
	constexpr uint64 kPagesPerNode = 8;
	return RelationGetNumberOfBlocks(search->index) <= kPagesPerNode * search->tuples_visited;
}

/* Batches grow with what was looked at: else a scan, which puts all rows that wait in
 * order for each, would take time by the square of what is read. */
uint64 end_of_next(const IndexSearch *search)
{
	constexpr uint64 kGrowth = 4;
	return search->looked + Max(uint64{search->wants.ef}, search->looked / kGrowth);
}

void search_more(IndexSearch *search)
{
	/* Up to ef rows may be returned of the pending ones that are known. */
	if (search->returned >= search->wants.ef)
		complete_pending(search);
	drop_returned(search);
	const uint64 end = end_of_next(search);
	while (!search->exhausted && search->looked < end) {
		const uint32 ef = search->wants.ef;
		search->exhausted =
			!hnsw::continue_layer(search->graph, search->query, search->layer, ef, collect_rows(search));
		search->looked += ef;
	}
	if (search->exhausted) {
		complete_pending(search);
		if (sweep_pays(search))
			sweep(search);
	}
	finish_batch(search);
}

/* ---- rows known to be dead ---- */

/* Pages without WAL do not tell when they changed. The consistency check of WAL takes a mark
 * for damage. And a mark would hide a row from an expired snapshot without an error. */
bool may_mark_rows(Relation index)
{
	return RelationNeedsWAL(index) && !RecoveryInProgress() && !wal_consistency_checking[RM_GENERIC_ID] &&
		   !snapshots_expire();
}

/* Whether a page is as the search may have read it. The same row id at the same place
 * does not tell: VACUUM may have removed it and a new row have come to both. Hints of
 * others may give the page a new LSN under the same share lock. */
bool is_unchanged(const IndexSearch *search, Buffer buffer)
{
	return search->begun != InvalidXLogRecPtr && BufferGetLSNAtomic(buffer) <= search->begun;
}

void kill_node_row(IndexSearch *search, const FoundRow &row)
{
	Buffer buffer = ReadBuffer(search->index, block_of(search->handle->format, row.node));
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const hnsw::ConstNodeRecord record = search->graph.locate(BufferGetPage(buffer), row.node);
	if (record.bytes != nullptr && is_unchanged(search, buffer)) {
		auto &header = const_cast<NodeHeader &>(record.header());
		if (row.entry < header.row_count && header.rows[row.entry] == row.row && !row_killed(header, row.entry)) {
			header.reserved |= 1u << row.entry;
			MarkBufferDirtyHint(buffer, true);
		}
	}
	UnlockReleaseBuffer(buffer);
}

void kill_pending_row(IndexSearch *search, const FoundRow &row)
{
	Buffer buffer = ReadBuffer(search->index, row.block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	Page page = BufferGetPage(buffer);
	if (is_page_of_kind(page, PageKind::kPending) && row.entry < pending_header(page)->count &&
		is_unchanged(search, buffer)) {
		PendingEntry *entry = pending_entry(page, search->handle->format, row.entry);
		if (entry->row == row.row && !entry->killed) {
			entry->killed = 1;
			MarkBufferDirtyHint(buffer, true);
		}
	}
	UnlockReleaseBuffer(buffer);
}

} /* namespace */

IndexSearch *create_search(Relation index)
{
	auto *search = static_cast<IndexSearch *>(palloc0(sizeof(IndexSearch)));
	search->context = AllocSetContextCreate(CurrentMemoryContext, "hnsw search", ALLOCSET_DEFAULT_SIZES);
	search->handle_context = AllocSetContextCreate(CurrentMemoryContext, "hnsw search handle", ALLOCSET_DEFAULT_SIZES);
	search->heap_context = AllocSetContextCreate(CurrentMemoryContext, "hnsw search table", ALLOCSET_SMALL_SIZES);
	search->index = index;
	return search;
}

void destroy_search(IndexSearch *search)
{
	if (search->heap_values != nullptr)
		close_heap_values(search->heap_values);
	if (search->toast != nullptr)
		close_toast_values(search->toast);
	MemoryContextDelete(search->heap_context);
	MemoryContextDelete(search->context);
	MemoryContextDelete(search->handle_context);
	pfree(search);
}

void reset_search(IndexSearch *search)
{
	MemoryContextReset(search->context);
	search->exhausted = search->pending_complete = false;
	search->projection = nullptr;
	search->examples = nullptr;
	search->next_row = search->sorted = 0;
	search->looked = search->returned = search->returnable = 0;
	search->tuples_visited = 0;
	search->last_distance = -std::numeric_limits<float>::infinity();
	search->rescoring = {};
	search->layer.counters = {};
	search->pending_counters = {};
}

namespace {

RescoreFrom rescore_from(const IndexSearch *search)
{
	const IndexHandle *handle = search->handle;
	const auto rescore = static_cast<Rescore>(hnsw_rescore);
	const bool rounded = handle->format.narrowed() && rescore == Rescore::kOn;
	if (rescore == Rescore::kOff || !(handle->compact() || rounded))
		return RescoreFrom::kNothing;
	return rounded || handle->format.exact_in_heap() ? RescoreFrom::kTable : RescoreFrom::kIndex;
}

/* The query as the table's values are. They are rounded like those in the index
 * where no distance is to be more exact than the index's. */
void prepare_heap_query(IndexSearch *search, Datum query, bool has_distance)
{
	search->heap_format = search->handle->format;
	search->heap_query = search->query.value;
	search->heap_distance = search->query.distance;
	if (search->rescore != RescoreFrom::kTable || !search->heap_format.narrowed() || !has_distance)
		return;
	search->query_norm =
		hnsw::value_norm(kernels(), ElementType::kFloat16, search->heap_format.dims, search->query.value.data);
	search->heap_format.exact &= ~kExactNarrowed;
	search->heap_format.element = static_cast<uint8>(ElementType::kFloat32);
	search->heap_query = value_from_datum(search->heap_format, query).value;
	search->heap_distance.init(search->handle->metric(), ElementType::kFloat32, search->heap_format.dims, kernels());
}

void prepare_codes(IndexSearch *search, const MetaPage &meta)
{
	const Quantizer *quantizer = hold_quantizer(search->index, meta, search->context);
	if (search->examples != nullptr) {
		if (quantizer != nullptr)
			prepare_example_codes(search->examples, search->handle, quantizer);
		return;
	}
	search->coder.init(search->handle->format, quantizer, search->context);
	if (quantizer == nullptr)
		return; /* then the graph is empty: see current_entry_point() */
	search->coder.prepare(search->query.value.data);
	search->query.estimator = search->coder.estimator();
}

} /* namespace */

uint32 current_entry_point(IndexSearch *search)
{
	const MetaPage meta = read_meta(search->index);
	if (meta.state.entry_point != kNoNode && search->handle->compact() && !search->query.by_codes())
		prepare_codes(search, meta);
	return meta.state.entry_point;
}

namespace {

ToastValues *toast_values(IndexSearch *search)
{
	if (search->toast == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(search->heap_context);
		search->toast = open_toast_values();
		MemoryContextSwitchTo(caller);
	}
	return search->toast;
}

} /* namespace */

bool distance_of_datum(IndexSearch *search, Datum value, float *distance)
{
	const Datum plain = detoasted(toast_values(search), value);
	const hnsw::Value exact = value_from_datum(search->heap_format, plain).value;
	if (search->examples != nullptr) {
		*distance = search->examples->heap(exact);
		return search->handle->metric() != Metric::kCosine || exact.norm > 0;
	}
	*distance = search->heap_distance(search->heap_query, exact);
	return !std::isnan(*distance);
}

namespace {

/* The query's place in the space of codes. */
void project_query(IndexSearch *search)
{
	const IndexHandle *handle = search->handle;
	if (!handle->has_space())
		return;
	search->query.code.init(context_arena(search->context), handle->space.padded, handle->format.pending_bits);
	search->projection = search->query.code.rotated;
	handle->space.project(search->query.value, search->projection);
	search->query.code.prepare(search->projection);
}

void prepare_vector(IndexSearch *search, Datum query, bool is_null)
{
	const IndexHandle *handle = search->handle;
	search->query.value = is_null ? any_value(handle->format) : value_from_datum(handle->format, query).value;
	const bool has_distance = !is_null && !(handle->metric() == Metric::kCosine && !(search->query.value.norm > 0));
	if (!has_distance)
		search->query.value = any_value(handle->format);
	prepare_heap_query(search, query, has_distance);
}

void prepare_examples(IndexSearch *search, Datum query)
{
	const bool exact_table = search->rescore == RescoreFrom::kTable && search->handle->format.narrowed();
	search->examples = make_example_search(search->handle, query, exact_table);
	search->query.examples = &search->examples->query;
	search->heap_format = search->handle->format;
	if (exact_table) {
		search->heap_format.exact &= ~kExactNarrowed;
		search->heap_format.element = static_cast<uint8>(ElementType::kFloat32);
	}
}

} /* namespace */

void hold_handle(IndexSearch *search, const MetaPage &meta)
{
	if (search->handle != nullptr && search->handle->centre_version == meta.state.centre_version)
		return;
	MemoryContextReset(search->handle_context);
	search->handle = copy_handle(cached_handle(search->index, meta), search->handle_context);
}

void prepare_distances(IndexSearch *search, const MetaPage &meta, Datum query, bool is_null)
{
	hold_handle(search, meta);
	search->query.distance = search->handle->distance();
	search->rescore = rescore_from(search);
	search->query.estimator = {};
	search->query.examples = nullptr;
	search->examples = nullptr;
	if (search->by_examples && !is_null)
		prepare_examples(search, query);
	else
		prepare_vector(search, query, is_null);
}

void prepare_search(IndexSearch *search, const MetaPage &meta, Datum query, bool is_null, uint32 ef)
{
	prepare_distances(search, meta, query, is_null);
	const Arena arena = context_arena(search->context);
	search->graph.init(search->index, search->handle, search->context);
	search->layer.init(arena, ef, search->handle->layouts[0]);
	search->rows.init(arena, 64);
	search->pending_keys.init(arena, 0);
	search->rescoring.waiting.init(arena, 0);
	search->rescoring.ready.init(arena, 0);
	search->met.init(arena, 0);
	if (search->examples == nullptr)
		project_query(search);
	if (search->handle->compact())
		prepare_codes(search, meta);
}

namespace {

void add_entry(uint32 entry, uint32 *entries, uint32 *count)
{
	if (entry != kNoNode && std::find(entries, entries + *count, entry) == entries + *count)
		entries[(*count)++] = entry;
}

/* Of the search for the neighbourhood of an example. */
constexpr uint32 kSettleBeam = 8;

/* The ends of all ways down. Scores have more than one valley, and near each
 * example that attracts there may be one. */
uint32 descend_all(IndexSearch *search, uint32 top, uint32 *entries)
{
	uint32 count = 0;
	add_entry(hnsw::descend(search->graph, search->query, search->layer, top, 0), entries, &count);
	if (search->examples == nullptr)
		return count;
	const hnsw::Examples &examples = search->examples->query.exact;
	for (uint32 i = 0; i < examples.count(); i++)
		if (examples.attracts(i)) {
			const hnsw::SearchQuery single = single_query(*search->examples, i);
			const uint32 entry = hnsw::descend(search->graph, single, search->layer, top, 0);
			if (entry != kNoNode)
				add_entry(hnsw::settle(search->graph, single, search->layer, entry, kSettleBeam), entries, &count);
		}
	return count;
}

} /* namespace */

void search_from_top(IndexSearch *search, uint32 top, TryEntries try_entries, void *state)
{
	constexpr int kAttempts = 100;
	uint32 entries[kMaxExamples + 1];
	for (int attempt = 0; attempt < kAttempts; attempt++) {
		if (attempt > 0)
			top = read_meta(search->index).state.entry_point;
		if (top == kNoNode)
			return;
		const uint32 count = descend_all(search, top, entries);
		if (count > 0 && try_entries(state, entries, count))
			return;
	}
	ereport(ERROR,
			(errcode(ERRCODE_INDEX_CORRUPTED),
			 errmsg("no way from the entry point into hnsw index \"%s\"", RelationGetRelationName(search->index)),
			 errhint("Please run hnsw_check() on it, or REINDEX it.")));
}

namespace {

/* The best pending rows, and a beam in the graph. */
void search_best(IndexSearch *search, const MetaPage &meta)
{
	search->layer.keep_discarded = search->wants.iteration != IterativeScan::kOff;
	PendingScan *pending = read_pending(search, meta.state, PendingEffort::kBest);
	PAUSE_POINT("pending read");
	/* Pending rows may have moved into the graph since the metapage was read, even
	 * into an empty one. */
	const bool stale = search->pending_counters.entries > 0 || meta.state.entry_point == kNoNode;
	search_from_top(search, stale ? current_entry_point(search) : meta.state.entry_point, search_layer_from, search);
	/* The graph's rows first: next to them few pending ones need to be looked at. */
	if (!add_pending(search, pending, {})) {
		drop_graph_rows(search);
		search_from_top(search, current_entry_point(search), search_layer_from, search);
	}
}

/* Pending rows first: what is merged now is known then. */
void search_everything(IndexSearch *search, const MetaPage &meta)
{
	complete_pending(search);
	const uint64 slots = uint64{RelationGetNumberOfBlocks(search->index)} * meta.format.slots_per_page[0];
	search->rows.reserve(search->rows.size() + static_cast<uint32>(Min(meta.state.node_count, slots)));
	sweep(search);
}

} /* namespace */

void search_first(IndexSearch *search, Datum query, bool is_null, const ScanWants &wants)
{
	search->begun = may_mark_rows(search->index) ? GetXLogInsertRecPtr() : InvalidXLogRecPtr;
	search->wants = wants;
	const MetaPage meta = read_meta(search->index);
	prepare_search(search, meta, query, is_null, wants.ef);
	search->looked = wants.ef;
	if (wants.everything)
		search_everything(search, meta);
	else
		search_best(search, meta);
	finish_batch(search);
}

std::span<const FoundRow> found_ahead(const IndexSearch *search, uint32 most)
{
	if (search->rescore != RescoreFrom::kNothing || search->returned >= search->returnable)
		return {};
	const uint64 known = Min(search->sorted - search->next_row, search->returnable - search->returned);
	return {search->rows.begin() + search->next_row, Min(known, most)};
}

const FoundRow *next_found(IndexSearch *search)
{
	for (;;) {
		const FoundRow *next = nullptr;
		if (search->returned < search->returnable)
			next = search->rescore != RescoreFrom::kNothing ? next_rescored(search) : next_sorted(search);
		if (next != nullptr) {
			search->returned++;
			return next;
		}
		if (may_continue(search))
			search_more(search);
		else if (search->returnable != PG_UINT64_MAX)
			search->returnable = PG_UINT64_MAX;
		else
			return nullptr;
	}
}

void kill_found_row(IndexSearch *search, const FoundRow &row)
{
	if (row.node == kNoNode)
		kill_pending_row(search, row);
	else
		kill_node_row(search, row);
}

} /* namespace vecext::pg */
