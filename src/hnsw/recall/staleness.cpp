/*
 * staleness.cpp: see staleness.h.
 */
#include <algorithm>

#include "hnsw/recall/staleness.h"

extern "C" {
#include "access/tableam.h"
#include "utils/snapmgr.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/pages/page_graph.h"
#include "pages/inspect.h"
#include "pg/read_ahead.h"

namespace vecext::hnsw {

namespace {

bool is_being_inserted(Relation heap, ItemPointerData tid)
{
	SnapshotData dirty = {};
	InitDirtySnapshot(dirty);
	return table_index_fetch_tuple_check(heap, &tid, &dirty, nullptr) && TransactionIdIsValid(dirty.xmin);
}

} /* namespace */

bool is_curve_stale(Relation index, const MetaPage &meta, CurveKind kind)
{
	if (!meta.recall.was_measured(kind))
		return true;
	const MeasuredCurve &measured = meta.recall.curves[kind];
	const auto removed = static_cast<int64>(meta.recall.removed_nodes - measured.removed_nodes);
	const auto grown = static_cast<int64>(estimated_nodes(index, meta) - measured.nodes);
	/* Searches allow for growth, but nothing predicts what repairs do to a graph. */
	constexpr int64 kNodesPerAdded = 2, kNodesPerRemoved = 8;
	return std::max(kNodesPerRemoved * removed, kNodesPerAdded * (grown + removed)) >
		   static_cast<int64>(measured.nodes);
}

/* The pages lie at even steps, and one node stands for each. So the same index always gives the same sample. */
double share_of_uncommitted_nodes(Relation heap, Relation index)
{
	constexpr uint64 kMostPages = 1000;
	const MetaPage meta = read_meta(index);
	PageGraph graph;
	graph.init(index, copy_handle(cached_handle(index, meta), CurrentMemoryContext), CurrentMemoryContext);
	const uint64 blocks = RelationGetNumberOfBlocks(index), samples = std::min(blocks, kMostPages);
	uint64 nodes = 0, uncommitted = 0;
	PGAlignedBlock page;
	for (uint64 i = 1; i < samples; i++) {
		CHECK_FOR_INTERRUPTS();
		const auto block = static_cast<BlockNumber>(i * blocks / samples);
		pages::copy_page(index, block, pg::read_ring(), page.data);
		if (!is_page_of_kind(page.data, PageKind::kNode))
			continue;
		const ConstNodeRecord record =
			graph.locate(page.data, node_id(meta.format, block, i % meta.format.slots_per_page[0]));
		if (record.bytes == nullptr || record.header().state != NodeState::kLive || record.header().row_count == 0)
			continue;
		nodes++;
		uncommitted += is_being_inserted(heap, tid_of(record.header().rows[0])) ? 1 : 0;
	}
	return static_cast<double>(uncommitted) / static_cast<double>(std::max<uint64>(nodes, 1));
}

} /* namespace vecext::hnsw */
