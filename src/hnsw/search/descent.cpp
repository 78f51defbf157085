/*
 * descent.cpp: see descent.h.
 */
#include <algorithm>

#include "hnsw/search/descent.h"

namespace vecext::hnsw {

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
uint32 descend_all(IndexReader &reader, const PreparedQuery &query, LayerSearch &layer, uint32 top, uint32 *entries)
{
	uint32 count = 0;
	add_entry(descend(reader.graph, query.core, layer, top, 0), entries, &count);
	if (query.examples == nullptr)
		return count;
	const Examples &examples = query.examples->query.exact;
	for (uint32 i = 0; i < examples.count(); i++)
		if (examples.attracts(i)) {
			const SearchQuery single = single_query(*query.examples, i);
			const uint32 entry = descend(reader.graph, single, layer, top, 0);
			if (entry != kNoNode)
				add_entry(settle(reader.graph, single, layer, entry, kSettleBeam), entries, &count);
		}
	return count;
}

} /* namespace */

void search_from_top(IndexReader &reader, const PreparedQuery &query, LayerSearch &layer, uint32 top,
					 TryEntries try_entries, void *state)
{
	constexpr int kAttempts = 100;
	uint32 entries[kMaxExamples + 1];
	for (int attempt = 0; attempt < kAttempts; attempt++) {
		if (attempt > 0)
			top = read_meta(reader.index).state.entry_point;
		if (top == kNoNode)
			return;
		const uint32 count = descend_all(reader, query, layer, top, entries);
		if (count > 0 && try_entries(state, entries, count))
			return;
	}
	ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED),
					errmsg("no way from the entry point into hnsw index \"%s\"", RelationGetRelationName(reader.index)),
					errhint("Please run hnsw_check() on it, or REINDEX it.")));
}

/* Records of another level than the expected one have been reused meanwhile. */
WideEntries descend_widely(IndexReader &reader, const SearchQuery &query, uint32 top, SearchCounters &counters)
{
	uint32 level = 0;
	reader.graph.visit(top, [&](ConstNodeRecord record) { level = record.header().level; });
	LayerSearch layer;
	layer.init(pg::context_arena(reader.context), WideEntries::kMost, reader.handle->layouts[0]);
	layer.counters = counters;
	WideEntries entries = {level > 0 ? 1U : 0U, {top}, {}};
	for (; level > 0 && entries.count > 0; level--) {
		Candidate nearest[WideEntries::kMost + 1]; /* a heap with the farthest on top */
		uint32 kept = 0;
		const auto keep = [&](uint32, const NodeHeader &header, float distance, const void *) {
			if (header.level != level || header.down == kNoNode)
				return;
			nearest[kept++] = {distance, header.down};
			std::ranges::push_heap(nearest, nearest + kept, {}, &Candidate::distance);
			if (kept > WideEntries::kMost)
				std::ranges::pop_heap(nearest, nearest + kept--, {}, &Candidate::distance);
		};
		search_layer(reader.graph, query, layer, entries.ids, entries.count, WideEntries::kMost, keep);
		std::ranges::transform(nearest, nearest + kept, entries.ids, &Candidate::id);
		std::ranges::transform(nearest, nearest + kept, entries.distances, &Candidate::distance);
		entries.count = kept;
	}
	counters = layer.counters;
	return entries;
}

} /* namespace vecext::hnsw */
