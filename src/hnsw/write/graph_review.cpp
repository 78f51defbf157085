/*
 * graph_review.cpp: see graph_review.h.
 */
#include "hnsw/write/graph_review.h"

extern "C" {
#include "storage/lmgr.h"
}

#include "hnsw/copy/node_source.h"
#include "hnsw/copy/refresh.h"
#include "hnsw/write/edge_writer.h"
#include "hnsw/write/far_candidates.h"
#include "hnsw/write/merge.h"
#include "pages/buffer_reuse.h"
#include "pages/merge_room.h"

namespace vecext::hnsw {

namespace {

/* A node with at most so many edges is always linked again. A hub may have shielded all its candidates. */
constexpr uint32 kEdgesBehindHub = 2;

struct Review {
	BlockNumber next, end;
	uint64 sample_step = 1;
	uint64 suspects = 0, examined = 0, lost = 0;
	uint64 linked = 0; /* in this slice */
	uint64 alert = 0;  /* so many of the next suspects are linked again */
};

BlockNumber next_block_to_review(Relation index)
{
	PGAlignedBlock page;
	pages::copy_page(index, kMetaBlock, nullptr, page.data);
	const BlockNumber next = page_opaque(page.data)->next;
	return next == InvalidBlockNumber ? kMetaBlock + 1 : next;
}

void save_review(Relation index, const Review &review)
{
	const Buffer buffer = lock_for_change(index, kMetaBlock);
	PageChange change(index, false);
	Page page = change.edit(buffer);
	whole_meta_page(page)->recall.removed_nodes += review.linked;
	page_opaque(page)->next = review.next < review.end ? review.next : kReviewed;
	change.finish();
	UnlockReleaseBuffer(buffer);
}

/* A node is *lost* if a search for its own value misses it. The nodes that follow it probably lack edges too. */
void examine_node(Review &review, EdgeWriter &writer, uint32 id, uint32 edges)
{
	constexpr uint64 kAlertPerLost = 256, kLongestAlert = 1024;
	NeighbourSearch &search = writer.search();
	if (NodeHeader header = {}; !search.begin_at(id, &header))
		return;
	review.examined++;
	const std::span<FoundNode> found = search_from_top(search, 0);
	const auto others = found.first(found.size() - std::ranges::remove(found, id, &FoundNode::id).size());
	/* A twin needs only its chain (twins.h). */
	if (others.empty() ||
		std::ranges::any_of(others, [&](const FoundNode &node) { return search.has_same_value(node); }))
		return;
	/* By inner product, longer vectors may rightly fill the beam. */
	if (others.size() == found.size() && search.distance_to(search.value()) < others.back().distance) {
		review.lost++;
		review.alert = Min(review.alert + kAlertPerLost, kLongestAlert);
	}
	if (review.alert > 0 || edges <= kEdgesBehindHub || is_one_sided(search, others)) {
		review.linked++;
		writer.link_again(id, add_from_above(search, 0, others, search_from_top(search, 1)));
	}
	review.alert -= review.alert > 0;
}

/* A *suspect* has few edges, or a higher level that should have given it long ones. */
void review_node(Review &review, EdgeWriter &writer, uint32 id, ConstNodeRecord record)
{
	const NodeHeader &header = record.header();
	const uint32 edges = header.slots_used - std::ranges::count(std::span(record.ids(), header.slots_used), kNoNode);
	const bool is_suspect = header.top_level > 0 || edges < writer.search().neighbours_at_first(0) * 3 / 4;
	if (header.level != 0 || header.state != NodeState::kLive || !is_suspect)
		return;
	if (review.alert > 0 || edges <= kEdgesBehindHub || review.suspects % review.sample_step == 0)
		examine_node(review, writer, id, edges);
	review.suspects++;
}

/* A slice is short, because pending rows wait for it. */
void review_slice(Review &review, Relation index, BufferAccessStrategy strategy, pages::BufferReuse *reuse)
{
	constexpr uint64 kBlocksPerSlice = 1024, kNodesPerSlice = 256;
	review.linked = 0;
	EdgeWriter writer = {};
	writer.init(index, copy_handle(cached_handle(index, read_meta(index)), CurrentMemoryContext), CurrentMemoryContext);
	NodeSource source(writer.graph(), strategy);
	const uint64 end = Min(review.end, review.next + kBlocksPerSlice), most = review.examined + kNodesPerSlice;
	for (; review.next < end && review.examined < most; review.next++) {
		pg::vacuum_delay();
		pages::reuse_buffers(reuse);
		source.all_in_block(review.next, [&](uint32 id, ConstNodeRecord record) {
			review_node(review, writer, id, record);
			return true;
		});
	}
	refresh_copy(writer.graph());
}

} /* namespace */

void review_graph(Relation index, BufferAccessStrategy strategy)
{
	constexpr uint64 kLeastBudget = 16384, kNodesPerExamined = 16, kNodesPerStep = 4096, kLongestStep = 16;
	Review review = {next_block_to_review(index), RelationGetNumberOfBlocks(index)};
	if (review.next == kReviewed)
		return;
	const IndexState state = read_meta(index).state;
	if (state.entry_point == kNoNode) {
		save_review(index, {review.end, review.end});
		return;
	}
	/* In a small graph, a thin sample would miss the few lost nodes. */
	review.sample_step = std::clamp<uint64>(state.node_count / kNodesPerStep, 1, kLongestStep);
	const uint64 budget = Max(kLeastBudget, state.node_count / kNodesPerExamined);
	pages::BufferReuse *reuse = pages::begin_buffer_reuse(index);
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw review", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	while (review.next < review.end && review.examined < budget && pages::has_room_to_merge()) {
		LockPage(index, kVacuumLock, ExclusiveLock);
		LockPage(index, kGraphLock, ExclusiveLock);
		review_slice(review, index, strategy, reuse);
		save_review(index, review);
		merge_pending_locked(index, PG_UINT64_MAX, DT_NOEND, Bulk::kNo); /* the worker leaves that to VACUUM */
		UnlockPage(index, kGraphLock, ExclusiveLock);
		UnlockPage(index, kVacuumLock, ExclusiveLock);
		MemoryContextReset(context);
	}
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	ereport(DEBUG1, (errmsg("reviewed hnsw index \"%s\" up to block %u of %u: " UINT64_FORMAT " of " UINT64_FORMAT
							" examined nodes were lost",
							RelationGetRelationName(index), review.next, review.end, review.lost, review.examined)));
}

} /* namespace vecext::hnsw */
