/*
 * page_walk.cpp: see page_walk.h.
 */
#include "hnsw/search/page_walk.h"

#include "hnsw/pages/near_copies.h"
#include "hnsw/search/collect_rows.h"
#include "hnsw/search/descent.h"

namespace vecext::hnsw {

namespace {

struct PageWalk {
	IndexSearch *search;
	ArenaVector<uint64> known;
	bool screens;    /* the beam passes over far nodes (LayerSearch::screen_margin) */
	float error = 0; /* of the estimates by codes of edges, on average */
};

bool search_layer_from(void *state, const uint32 *entries, uint32 count)
{
	PageWalk &walk = *static_cast<PageWalk *>(state);
	IndexSearch *search = walk.search;
	const uint32 known = search->found.rows.size();
	bool arrived = false;
	const auto collect = collect_rows(search, walk.known);
	search->found.dead.clear();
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

/* If the beam has ended in a tight group, this makes the next search measure it. It reorders the rows. */
bool blur_unordered_beam(IndexSearch *search, std::span<FoundRow> rows)
{
	const size_t rank = Min(kLeastRank, search->layer.beam.size() / 8);
	if (rank == 0 || rows.size() < rank)
		return false;
	const auto near = rows.begin() + static_cast<ptrdiff_t>(rank) - 1;
	std::ranges::partial_sort(rows, near + 1, {}, &FoundRow::distance);
	const float error = (near->distance - near->bound) / kNodeCodeDeviations;
	/* Behind many dead nodes, the first rows lie at the end of any beam. */
	ArenaVector<float> &dead = search->found.dead;
	std::ranges::sort(dead);
	const float distance = dead.size() < rank ? near->distance : std::min(near->distance, dead[rank - 1]);
	return measure_tight_group({distance, search->layer.beam.threshold(), error}, &search->query.core.estimator);
}

/* Whether estimates erred by far more than the measured rows differ. That happens if most of the query points in a
 * direction in which the rows are alike. It reorders the rows. */
bool edge_codes_are_blind(const PageWalk &walk, std::span<FoundRow> rows)
{
	constexpr float kMostErrorPerGap = 2;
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

} /* namespace */

void walk_pages(IndexSearch *search, const MetaPage &meta)
{
	ScanProgress &progress = search->progress;
	ArenaVector<FoundRow> &rows = search->found.rows;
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
	/* A wider beam adds only the rows at its edge, which tell nothing of the nearest. */
	if (progress.beams++ > 0)
		return;
	const std::span<FoundRow> found(rows.begin() + known, rows.end());
	if (is_fine && blur_unordered_beam(search, found)) {
		progress.widening = kTightGroupWidening;
	} else if (edge_codes_are_blind(walk, found)) {
		progress.ignores_edge_codes = true;
		search->layer.coded = false;
	} else {
		return;
	}
	progress.tuples_visited = 0;
	rows.resize(known);
	walk.screens = false;
	search_from_top(search->reader, search->query, search->layer, meta.state.entry_point, search_layer_from, &walk);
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
