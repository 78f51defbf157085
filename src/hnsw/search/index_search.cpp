/*
 * index_search.cpp: see index_search.h.
 *
 * Pending rows are read before the graph, so that none is missed that moves from
 * one to the other meanwhile, and scored after it. An iterative scan goes on from
 * where it stopped each time that more rows are wanted than it may return by then, until
 * all rows were found or hnsw.max_scan_tuples or the memory limit is reached (not of an
 * ivfflat index).
 */
#include "hnsw/search/index_search.h"

#include "hnsw/pages/near_copies.h"
#include "hnsw/search/collect_rows.h"
#include "hnsw/search/dead_rows.h"
#include "hnsw/search/descent.h"
#include "hnsw/search/lean_search.h"
#include "hnsw/search/query_arena.h"
#include "hnsw/search/sweep.h"
#include "pg/injection.h"
#include "pg/snapshot_age.h"

namespace vecext::hnsw {

namespace {

PendingScan *read_pending(IndexSearch *search, const IndexState &state, PendingEffort effort)
{
	const PendingWants wants = {effort, search->progress.wants.ef, false, search->reader.ignore_killed};
	return collect_pending(search->reader.graph, state, search->query.core, search->query.projection, wants,
						   &search->pending_counters);
}

/* All pending rows that were not found, as pending rows or, since a merge may have been
 * at work, as rows of the graph. */
void complete_pending(IndexSearch *search)
{
	if (search->progress.pending_complete)
		return;
	const ArenaVector<uint64> known = known_rows(search->found);
	add_pending(search->found, search->pending_counters,
				read_pending(search, read_meta(search->reader.index).state, PendingEffort::kAll), {}, known);
	search->progress.pending_complete = true;
}

/* Whether rows far beyond the beam are never read. A plain index scan may return them all. */
bool may_screen(const IndexSearch *search)
{
	const ScanWants &wants = search->progress.wants;
	return wants.rows > 0 && wants.iteration == IterativeScan::kOff && hnsw_oversampling == 1 &&
		   has_fine_codes(*search->reader.handle, search->query.core);
}

bool search_layer_from(void *state, const uint32 *entries, uint32 count)
{
	auto *search = static_cast<IndexSearch *>(state);
	bool arrived = false;
	ArenaVector<uint64> &known = search->found.met; /* rows that the copy led to before it failed */
	std::sort(known.begin(), known.end());
	auto collect =
		collect_rows(search->reader, search->query, search->progress, search->found,
					 search->progress.wants.iteration == IterativeScan::kOff ? known : ArenaVector<uint64>{});
	stretch_beam(search->layer, search->query, search->progress);
	search_layer(search->reader.graph, search->query.core, search->layer, entries, count,
				 beam_width(search->query, search->progress, count) * search->progress.widening,
				 [&](uint32 id, const NodeHeader &header, float distance, const void *value) {
					 arrived = true;
					 collect(id, header, distance, value);
					 if (search->progress.screens && !search->found.rows.empty()) {
						 const FoundRow &row = search->found.rows.back();
						 search->layer.screen_margin = Max(search->layer.screen_margin, (row.distance - row.bound) / 2);
					 }
				 });
	return arrived;
}

bool measure_in_table(void *state, const RowId &row, float *distance)
{
	auto *search = static_cast<IndexSearch *>(state);
	double measured = 0;
	if (!distance_in_table(search->reader, search->table, search->query, row, &measured))
		return false;
	*distance = static_cast<float>(measured);
	return true;
}

void prepare_codes_of_nodes(IndexSearch *search, const MetaPage &meta)
{
	const bool has_table = meta.format.exact_in_heap() && search->table.heap != nullptr;
	search->query.core.measure_row = has_table ? measure_in_table : nullptr;
	search->query.core.table = search;
	prepare_node_codes(search->reader, search->query, meta);
}

void prepare_beam(IndexSearch *search, const MetaPage &meta, uint32 ef)
{
	search->layer.init(pg::context_arena(search->reader.context), ef, search->reader.handle->layouts[0]);
	prepare_codes_of_nodes(search, meta);
}

/* If the beam has ended in a tight group, this makes the next search measure it. It reorders the rows. */
bool blur_unordered_beam(IndexSearch *search, std::span<FoundRow> rows)
{
	const size_t rank = Min(kLeastRank, search->layer.beam.size() / 8);
	if (rank == 0 || rows.size() < rank || !has_fine_codes(*search->reader.handle, search->query.core))
		return false;
	const auto near = rows.begin() + static_cast<ptrdiff_t>(rank) - 1;
	std::ranges::partial_sort(rows, near + 1, {}, &FoundRow::distance);
	const float error = (near->distance - near->bound) / kNodeCodeDeviations;
	return measure_tight_group({static_cast<float>(near->distance), search->layer.beam.threshold(), error},
							   &search->query.core.estimator);
}

/* If most nodes in the beam have lost their rows, the nearest rows may lie far beyond it. */
bool is_beam_mostly_dead(const Beam &beam, std::span<const FoundRow> rows)
{
	return std::ranges::count_if(rows, [&](const FoundRow &row) { return row.distance <= beam.threshold(); }) <
		   beam.size() / 2;
}

void search_beam(IndexSearch *search, const MetaPage &meta)
{
	ScanProgress &progress = search->progress;
	prepare_beam(search, meta, progress.wants.ef);
	FoundRows &found = search->found;
	const uint32 rows = found.rows.size(), met = found.met.size();
	progress.screens = may_screen(search);
	progress.growth = beam_growth(meta);
	search_from_top(search->reader, search->query, search->layer, meta.state.entry_point, search_layer_from, search);
	const std::span<FoundRow> added = {found.rows.begin() + rows, found.rows.end()};
	if (blur_unordered_beam(search, added))
		progress.widening = kTightGroupWidening;
	else if (!progress.screens || !is_beam_mostly_dead(search->layer.beam, added))
		return;
	found.rows.resize(rows);
	found.met.resize(met);
	progress.tuples_visited = 0;
	progress.screens = false;
	search_from_top(search->reader, search->query, search->layer, meta.state.entry_point, search_layer_from, search);
}

bool search_copy(IndexSearch *search)
{
	IndexReader &reader = search->reader;
	const bool served = search->progress.wants.iteration == IterativeScan::kOff && copy_serves(reader);
	const OpenCopy open = open_copy(reader.index, *reader.handle, served);
	Proposals &proposals = search->proposals = {};
	proposals.way = open.way;
	if (open.way == GraphWay::kCopy)
		return propose_first(proposals, *open.copy, reader, search->query, search->progress, search->found,
							 search->layer.counters);
	if (open.way == GraphWay::kLeanCopy) {
		prepare_codes_of_nodes(search, read_meta(reader.index));
		proposals.way = search_lean_copy(search, *open.copy);
	}
	return proposals.way == GraphWay::kLeanCopy;
}

/* Distances that pending rows must beat. Of the nodes that the copy measured, only the best gave rows. */
ArenaVector<float> rivals_of_pending(IndexSearch *search)
{
	ArenaVector<float> rivals;
	rivals.init(pg::context_arena(CurrentMemoryContext), 0);
	if (search->pending_counters.entries == 0)
		return rivals;
	if (search->proposals.goes_on())
		for (const packed::Measured &node : search->proposals.walk.measured())
			rivals.push_back(node.bounds.most);
	else
		for (const FoundRow &row : search->found.rows)
			rivals.push_back(row.distance);
	return rivals;
}

/* The best pending rows, and the nearest in the graph. */
void search_best(IndexSearch *search, const MetaPage &meta)
{
	search->layer.keep_discarded = search->progress.wants.iteration != IterativeScan::kOff;
	PendingScan *pending = read_pending(search, meta.state, PendingEffort::kBest);
	PAUSE_POINT("pending read");
	/* Pending rows may have moved into the graph since the metapage was read, even
	 * into an empty one. */
	const bool stale = search->pending_counters.entries > 0 || meta.state.entry_point == kNoNode;
	if (!search_copy(search))
		search_beam(search, stale ? read_meta(search->reader.index) : meta);
	/* The graph's rows first: next to them few pending ones need to be looked at. */
	if (!add_pending(search->found, search->pending_counters, pending, rivals_of_pending(search), {})) {
		drop_graph_rows(search->found);
		if (!search_copy(search))
			search_beam(search, read_meta(search->reader.index));
	}
}

/* Pending rows first: what is merged now is known then. */
void search_everything(IndexSearch *search, const MetaPage &meta)
{
	prepare_beam(search, meta, search->progress.wants.ef);
	complete_pending(search);
	const uint64 slots = uint64{RelationGetNumberOfBlocks(search->reader.index)} * meta.format.slots_per_page[0];
	search->found.rows.reserve(search->found.rows.size() + static_cast<uint32>(Min(meta.state.node_count, slots)));
	sweep(search->reader, search->query, search->layer, search->progress, search->found);
}

void finish_batch(IndexSearch *search)
{
	ScanProgress &progress = search->progress;
	pg::check_snapshot_age(search->reader.index, kMetaBlock, search->table.snapshot);
	drop_duplicates(search->found);
	progress.returnable = returnable_now(progress);
	progress.horizon = search->proposals.goes_on() ? search->proposals.horizon : std::numeric_limits<float>::infinity();
	search->found.next_row = 0;
	if (search->query.rescore != RescoreFrom::kNothing) {
		begin_rescoring(search->rescoring, search->found, search->reader, search->query);
		return;
	}
	if (progress.wants.iteration == IterativeScan::kStrict || search->proposals.rank > 0)
		drop_too_near(search->found, progress.last_distance - search->query.by_operator.margin);
	const uint32 rows = progress.wants.rows > 0 ? progress.wants.rows : progress.wants.ef;
	sort_nearest(search->found, progress, rows + search->query.by_operator.decides()); /* the next one may tie */
}

void search_more(IndexSearch *search)
{
	ScanProgress &progress = search->progress;
	/* Up to ef rows may be returned of the pending ones that are known. */
	if (progress.returned >= progress.wants.ef)
		complete_pending(search);
	drop_returned(search->found);
	const uint64 end = end_of_next(progress);
	while (!progress.exhausted && progress.looked < end) {
		const uint32 ef = progress.wants.ef;
		progress.exhausted = !continue_layer(search->reader.graph, search->query.core, search->layer, ef,
											 collect_rows(search->reader, search->query, progress, search->found));
		progress.looked += ef;
	}
	if (progress.exhausted) {
		complete_pending(search);
		if (sweep_pays(search->reader, progress))
			sweep(search->reader, search->query, search->layer, progress, search->found);
	}
	finish_batch(search);
}

/* The next round in the copy. If that fails, a beam on pages finds the rest. */
void search_on_in_copy(IndexSearch *search)
{
	drop_returned(search->found);
	if (!propose_more(search->proposals, search->reader, search->query, search->progress, search->found,
					  search->layer.counters))
		search_beam(search, read_meta(search->reader.index));
	if (search->pending_counters.entries > 0 && !search->proposals.goes_on())
		complete_pending(search);
	finish_batch(search);
}

/* A search of the copy goes on beyond ef rows, but only the pending rows among those are known. */
void complete_pending_in_time(IndexSearch *search)
{
	const ScanProgress &progress = search->progress;
	const Proposals &proposals = search->proposals;
	if (!proposals.goes_on() || search->pending_counters.entries == 0 || progress.pending_complete ||
		(progress.returned + proposals.rejected < progress.wants.ef && proposals.rank <= progress.wants.ef))
		return;
	drop_returned(search->found);
	complete_pending(search);
	finish_batch(search);
}

const FoundRow *next_in_batch(IndexSearch *search)
{
	const PreparedQuery &query = search->query;
	if (query.rescore != RescoreFrom::kNothing)
		return next_rescored(search->rescoring, search->reader, search->table, query, search->progress);
	if (query.by_operator.decides())
		return next_decided(search->rescoring, search->found, search->reader, search->table, query, search->progress);
	return next_sorted(search->found, search->progress);
}

bool is_given_up(const ScanWants &wants)
{
	return wants.filter != nullptr && wants.filter->gives_up(wants.filter->state);
}

} /* namespace */

IndexSearch *create_search(Relation index)
{
	auto *search = static_cast<IndexSearch *>(palloc0(sizeof(IndexSearch)));
	search->reader.context = AllocSetContextCreate(CurrentMemoryContext, "hnsw search", ALLOCSET_DEFAULT_SIZES);
	search->reader.handle_context =
		AllocSetContextCreate(CurrentMemoryContext, "hnsw search handle", ALLOCSET_DEFAULT_SIZES);
	search->table.context = AllocSetContextCreate(CurrentMemoryContext, "hnsw search table", ALLOCSET_SMALL_SIZES);
	search->reader.index = index;
	return search;
}

void destroy_search(IndexSearch *search)
{
	if (search->table.values != nullptr)
		pages::close_heap_values(search->table.values);
	if (search->table.toast != nullptr)
		pg::close_toast_values(search->table.toast);
	MemoryContextDelete(search->table.context);
	MemoryContextDelete(search->reader.context);
	MemoryContextDelete(search->reader.handle_context);
	pfree(search);
}

void reset_search(IndexSearch *search)
{
	MemoryContextReset(search->reader.context);
	search->query.projection = nullptr;
	search->query.examples = nullptr;
	search->found = {};
	search->progress = {};
	search->rescoring = {};
	search->proposals = {};
	search->layer.counters = {};
	search->pending_counters = {};
}

void prepare_search(IndexSearch *search, const MetaPage &meta, Datum datum, bool is_null, uint32 ef)
{
	prepare_for_copy(search, meta, datum, is_null);
	prepare_beam(search, meta, ef);
}

void prepare_for_copy(IndexSearch *search, const MetaPage &meta, Datum datum, bool is_null)
{
	prepare_distances(search->reader, search->query, meta, datum, is_null);
	/* An iterative scan's memory is counted in its context. */
	const Arena arena = search->progress.wants.iteration == IterativeScan::kOff
							? query_arena(search->reader.context)
							: pg::context_arena(search->reader.context);
	search->reader.graph.init(search->reader.index, search->reader.handle, search->reader.context);
	search->found.rows.init(arena, 64);
	search->found.met.init(arena, 0);
	search->found.pending_keys.init(arena, 0);
	search->rescoring.waiting.init(arena, 0);
	search->rescoring.ready.init(arena, 0);
	search->rescoring.unmeasured.init(arena, 0);
	prepare_estimates(search->reader, search->query, meta);
}

void search_first(IndexSearch *search, const MetaPage &meta, Datum datum, bool is_null, const ScanWants &wants)
{
	search->progress = {};
	search->progress.begun = position_for_marks(search->reader.index);
	search->progress.wants = wants;
	prepare_for_copy(search, meta, datum, is_null);
	search->progress.looked = wants.ef;
	search->rescoring.deviations = deviations_for(meta, search->query, wants);
	if (wants.everything)
		search_everything(search, meta);
	else
		search_best(search, meta);
	finish_batch(search);
}

std::span<const FoundRow> found_ahead(const IndexSearch *search, uint32 most)
{
	if (search->progress.returned >= search->progress.returnable)
		return {};
	/* Of the rows that the copy proposes, nearly all are returned. They are rescored together. */
	constexpr uint32 kMostProposed = 256;
	const ArenaVector<FoundRow> &waiting = search->rescoring.waiting;
	if (search->query.rescore != RescoreFrom::kNothing)
		return {waiting.begin(), search->proposals.goes_on() ? Min(waiting.size(), kMostProposed) : 0};
	const uint64 known =
		Min(search->found.sorted - search->found.next_row, search->progress.returnable - search->progress.returned);
	return {search->found.rows.begin() + search->found.next_row, Min(known, most)};
}

const FoundRow *next_found(IndexSearch *search)
{
	ScanProgress &progress = search->progress;
	for (;;) {
		complete_pending_in_time(search);
		const FoundRow *next = progress.returned < progress.returnable ? next_in_batch(search) : nullptr;
		if (next != nullptr) {
			progress.returned++;
			return next;
		}
		if (search->proposals.goes_on() && is_given_up(progress.wants))
			return nullptr;
		if (search->proposals.goes_on())
			search_on_in_copy(search);
		else if (may_continue(search->reader, progress))
			search_more(search);
		else if (progress.returnable != PG_UINT64_MAX)
			progress.returnable = PG_UINT64_MAX;
		else
			return nullptr;
	}
}

void kill_found_row(IndexSearch *search, const FoundRow &row)
{
	kill_row(search->reader, row, search->progress.begun);
}

} /* namespace vecext::hnsw */
