/*
 * page_walk.cpp: see page_walk.h.
 */
#include "hnsw/search/page_walk.h"

#include "hnsw/pages/near_copies.h"
#include "hnsw/search/all_nodes.h"
#include "hnsw/search/collect_rows.h"
#include "hnsw/search/descent.h"
#include "hnsw/search/far_query.h"
#include "hnsw/search/unpopular_nodes.h"

namespace vecext::hnsw {

namespace {

/* The share by which their distances from a query differ. */
constexpr float kWidthOfNearCopies = 0.002F;

constexpr uint32 kUsualPlaces = 80; /* of a beam with the default ef */

struct PageWalk {
	IndexSearch *search;
	ArenaVector<uint64> known;
	bool screens;    /* the beam passes over far nodes (LayerSearch::screen_margin) */
	float error = 0; /* of the estimates by codes of edges, on average */
	/* Near copies seldom lead to the rows beside them. So a search that is repeated for a tight group also starts from
	 * a node outside it, and holds the group back as ties (LayerSearch::tie_width). */
	uint32 outside = kNoNode;
	float tie_width = 0;
	uint64 table_reads = 0; /* that the rows of a tight group need, if only the table has their values */
};

bool search_layer_from(void *state, const uint32 *entries, uint32 count)
{
	PageWalk &walk = *static_cast<PageWalk *>(state);
	IndexSearch *search = walk.search;
	const uint32 known = search->found.rows.size();
	bool arrived = false;
	const auto collect = collect_rows(search, walk.known);
	search->found.dead.clear();
	uint32 all[std::max<uint32>(WideEntries::kMost, kMaxExamples + 1) + 1];
	if (walk.outside != kNoNode) {
		*std::copy_n(entries, count++, all) = walk.outside;
		entries = all;
	}
	search->layer.tie_width = walk.tie_width;
	stretch_beam(search->layer, search->query, search->progress);
	search_layer(search->reader.graph, search->query.core, search->layer, entries, count,
				 beam_width(search->query, search->progress, count) * search->progress.widening,
				 [&](uint32 id, const NodeHeader &header, float distance, const void *value) {
					 arrived = true;
					 walk.error = search->layer.stretch.mean_error;
					 collect(id, header, distance, value);
					 if (walk.screens && search->found.rows.size() > known) {
						 const FoundRow &row = search->found.rows.back();
						 search->layer.screen_margin = Max(search->layer.screen_margin, (row.distance - row.bound) / 2);
					 }
				 });
	return arrived;
}

uint32 nearest_node_beyond(std::span<const FoundRow> rows, float distance)
{
	const FoundRow *nearest = nullptr;
	for (const FoundRow &row : rows)
		if (row.bound > distance && (nearest == nullptr || row.distance < nearest->distance))
			nearest = &row;
	return nearest != nullptr ? nearest->node : kNoNode;
}

/* Rows with equal distances share a rank. Returns the last row if there are fewer ranks. */
const FoundRow *row_at_rank(std::span<const FoundRow> rows, size_t rank)
{
	NearestNodes nearest; /* of places, instead of nodes */
	for (uint32 place = 0; place < rows.size(); place++)
		nearest.offer(rows[place].distance, place);
	return &rows[nearest.nodes[std::min<size_t>(rank, nearest.count) - 1].id];
}

/* If the beam has ended in a tight group, this prepares the next search for it. */
bool prepare_for_tight_group(PageWalk &walk, std::span<const FoundRow> rows)
{
	IndexSearch *search = walk.search;
	const size_t rank = Min(kLeastRank, search->layer.beam.size() / 8);
	if (rank == 0 || rows.size() < rank)
		return false;
	const FoundRow *near = row_at_rank(rows, rank);
	const float error = (near->distance - near->bound) / kNodeCodeDeviations;
	/* Behind many dead nodes, the first rows lie at the end of any beam. */
	ArenaVector<float> &dead = search->found.dead;
	std::ranges::sort(dead);
	const float distance = dead.size() < rank ? near->distance : std::min(near->distance, dead[rank - 1]);
	/* A wide beam is judged as the default one would be. Otherwise it would span a few groups, and find less. */
	const float last = search->layer.beam.threshold_of(static_cast<uint32>(kUsualPlaces * search->progress.growth));
	const KeptNodes kept = {distance, last, error};
	if (!is_tight_group(kept, search->query.core.estimator))
		return false;
	/* A narrow beam also ends in a group that the default one would span. It has scored nearly all of such a group. */
	const float end_of_group = kept.last + kNodeCodeDeviations * error;
	const auto is_in_group = [&](const FoundRow &row) { return row.bound <= end_of_group; };
	if (std::ranges::count_if(rows, is_in_group) + (std::ranges::upper_bound(dead, end_of_group) - dead.begin()) <
		kUsualPlaces)
		return false;
	/* The table is too slow to steer a search. A wider beam is cheap only beside many reads from it. */
	const auto is_read = [&](const FoundRow &row) { return row.bound < near->distance; };
	if (!search->reader.handle->format.exact_in_heap())
		measure_tight_group(kept, &search->query.core.estimator);
	else if (walk.table_reads = std::ranges::count_if(rows, is_read); walk.table_reads / 2 < search->layer.beam.size())
		return false;
	walk.outside = nearest_node_beyond(rows, end_of_group);
	walk.tie_width = error;
	return true;
}

/* Codes that cannot order a beam do not lead a wider one either. Scoring all of them misses no row. It is chosen if it
 * costs no more than the wider beam's reads from the table. */
bool prefers_sweep(const PageWalk &walk)
{
	constexpr uint64 kCodesPerRead = 10;
	const IndexReader &reader = walk.search->reader;
	return walk.table_reads > 0 && walk.search->progress.wants.iteration == IterativeScan::kOff &&
		   uint64{RelationGetNumberOfBlocks(reader.index)} * reader.handle->format.slots_per_page[0] <=
			   kCodesPerRead * kTightGroupWidening * walk.table_reads;
}

/* Where rows have exact distances, near copies show as many rows that are almost equally far, with a gap around them.
 * The rows must be in the order in which they were found. */
bool ends_in_near_copies(const IndexSearch &search, std::span<const FoundRow> rows)
{
	constexpr float kRounding = 0.001F, kWidthsOfGroup = 2, kWidthsOfGap = 8;
	const LayerSearch &layer = search.layer;
	const SearchQuery &query = search.query.core;
	if (query.by_codes() || query.examples != nullptr || rows.empty())
		return false;
	const float last = layer.coded ? rows.back().distance : layer.beam.threshold();
	const float width = kWidthOfNearCopies * std::abs(last);
	size_t inside = 0, behind = 0;
	for (const FoundRow &row : rows) {
		const float offset = std::abs(row.distance - last);
		inside += offset < width && offset > kRounding * width;
		behind += offset < kWidthsOfGap * width && offset > kWidthsOfGroup * width;
	}
	return 2 * inside > std::max(layer.beam.size(), kLeastRank) && 4 * behind <= inside;
}

/* Whether estimates erred by far more than the measured rows differ. That happens if most of the query points in a
 * direction in which the rows are alike. It reorders the rows. */
bool edge_codes_are_blind(const PageWalk &walk, std::span<FoundRow> rows)
{
	constexpr float kMostErrorPerGap = 1.4F;
	constexpr size_t kNearOneIn = 20;
	const LayerSearch &layer = walk.search->layer;
	if (!layer.coded || layer.beam.size() < layer.beam.capacity() || rows.size() < kNearOneIn)
		return false;
	FoundRow *near = &rows[rows.size() / kNearOneIn], *middle = &rows[rows.size() / 2];
	std::ranges::nth_element(rows.data(), middle, rows.data() + rows.size(), {}, &FoundRow::distance);
	std::ranges::nth_element(rows.data(), near, middle, {}, &FoundRow::distance);
	const float gap = middle->distance - near->distance;
	return gap > 0 && walk.error > kMostErrorPerGap * gap;
}

/* From afar, the nodes of a beam are almost equally far. This test spares most other queries the reads of a closer look.
 * Inner products tend to zero from afar, so their rise tells nothing. In a few dimensions, the best rows of any query
 * lie at wide angles from it, and are easy to find. */
bool may_be_far(const IndexSearch &search)
{
	constexpr float kMostRise = 0.2F;
	constexpr uint32 kFewestDimensions = 8;
	const Beam &beam = search.layer.beam;
	if (beam.size() == 0 || !beam.is_full())
		return false;
	if (search.reader.handle->metric() == Metric::kInnerProduct)
		return search.reader.handle->format.dims >= kFewestDimensions;
	const float near = beam.threshold_of(std::clamp<uint32>(beam.size() / 8, 1, kLeastRank));
	return beam.threshold_of(std::min(beam.size(), kUsualPlaces)) - near < kMostRise * std::abs(near);
}

/* Whether one of these nodes would have had a place in a beam that ended at `threshold`, but is not among its rows. */
bool has_missed_any(const WideEntries &entries, std::span<const FoundRow> rows, float threshold)
{
	for (uint32 i = 0; i < entries.count; i++)
		if (entries.distances[i] < threshold && std::ranges::find(rows, entries.ids[i], &FoundRow::node) == rows.end())
			return true;
	return false;
}

/* True if it has swept. The first beam with enough live nodes has the nearest. A wider one adds only the rows at its
 * edge. */
bool sweep_for_unpopular_nodes(IndexSearch *search, std::span<const FoundRow> new_rows)
{
	ScanProgress &progress = search->progress;
	if (progress.wants.iteration != IterativeScan::kOff || !may_have_unpopular_nodes(*search))
		return false;
	const NearestNodes nearest = progress.knows_nearest ? NearestNodes{} : nearest_nodes(new_rows);
	progress.knows_nearest |= nearest.count == kLeastRank;
	const FoundRows &found = search->found;
	const uint64 trusted = rows_up_to_rank(found, progress.wants.trusted_rank);
	if (!needs_scan_of_pages(search,
							 {nearest, nodes_up_to_rank(found.rows, &FoundRow::distance, &FoundRow::node, trusted)}))
		return false;
	sweep(search, distance_at_rank(found.rows, &FoundRow::likely_most,
								   std::max(progress.wants.ef, progress.wants.trusted_rank)));
	return true;
}

} /* namespace */

void walk_pages(IndexSearch *search, const MetaPage &meta)
{
	ScanProgress &progress = search->progress;
	ArenaVector<FoundRow> &rows = search->found.rows;
	aim_at_pages(search);
	prepare_beam(search, meta, progress.wants.ef);
	search->layer.keep_discarded = progress.wants.iteration != IterativeScan::kOff;
	search->layer.coded &= !progress.ignores_edge_codes;
	progress.growth = beam_growth(meta);
	const bool is_fine = has_fine_codes(*search->reader.handle, search->query.core);
	/* A plain index scan may return the rows far beyond the beam too. */
	PageWalk walk = {search, known_rows(search->found),
					 is_fine && is_resumable(progress.wants) && hnsw_oversampling == 1};
	const uint32 known = rows.size();
	search_from_top(search->reader, search->query, search->layer, meta.state.entry_point, search_layer_from, &walk);
	const auto found = [&] { return std::span(rows.begin() + known, rows.end()); };
	const bool is_first = progress.beams++ == 0;
	if (sweep_for_unpopular_nodes(search, found()) || !is_first)
		return;
	WideEntries wide = {};
	const auto repeat = [&] {
		progress.tuples_visited = 0;
		rows.resize(known);
		walk.screens = false;
		if (wide.count == 0 || !search_layer_from(&walk, wide.ids, wide.count))
			search_from_top(search->reader, search->query, search->layer, meta.state.entry_point, search_layer_from,
							&walk);
	};
	const auto prepare_for_far_query = [&] {
		if (!may_be_far(*search) || !is_far_query(search, nearest_nodes(found())))
			return false;
		wide = descend_widely(search->reader, search->query.core, meta.state.entry_point, search->layer.counters);
		const bool needs_more = far_query_needs_more(*search);
		if (!needs_more && !has_missed_any(wide, found(), search->layer.beam.threshold()))
			return false;
		if (needs_more)
			raise_effort_for_far_query(search);
		return true;
	};
	if (is_fine || has_only_fine_codes(*search->reader.handle, search->query.core)) {
		const bool is_tight = prepare_for_tight_group(walk, found());
		if (is_tight && prefers_sweep(walk))
			return sweep(search);
		if (is_tight)
			progress.widening = kTightGroupWidening;
		if (prepare_for_far_query() || is_tight) {
			repeat();
			sweep_for_unpopular_nodes(search, found());
		}
		return;
	}
	/* A coded search that ends among near copies has measured no node outside them. */
	if (search->layer.coded && (ends_in_near_copies(*search, found()) || edge_codes_are_blind(walk, found()))) {
		progress.ignores_edge_codes = true;
		search->layer.coded = false;
		raise_effort(search, aims_at_recall(*search) ? kDefaultEfSearch : 0); /* this beam does not stretch */
		repeat();
	}
	if (!search->layer.coded && ends_in_near_copies(*search, found())) {
		const float last = search->layer.beam.threshold();
		walk.tie_width = kWidthOfNearCopies * std::abs(last);
		walk.outside = nearest_node_beyond(found(), last + 2 * walk.tie_width);
		if (walk.outside != kNoNode)
			progress.widening = kTightGroupWidening;
	}
	if (prepare_for_far_query() || walk.outside != kNoNode)
		repeat();
	sweep_for_unpopular_nodes(search, found());
}

void continue_on_pages(IndexSearch *search)
{
	ScanProgress &progress = search->progress;
	for (const uint64 end = end_of_next(progress); !progress.exhausted && progress.looked < end;
		 progress.looked += progress.wants.ef)
		progress.exhausted = !continue_layer(search->reader.graph, search->query.core, search->layer, progress.wants.ef,
											 collect_rows(search));
}

} /* namespace vecext::hnsw */
