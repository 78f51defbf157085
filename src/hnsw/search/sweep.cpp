/*
 * sweep.cpp: see sweep.h.
 */
#include "hnsw/search/sweep.h"

#include "hnsw/search/collect_rows.h"

namespace vecext::hnsw {

namespace {

/* The nodes of a page that have rows which are not known; how many. */
uint32 nodes_with_news(const IndexReader &reader, Buffer buffer, const ArenaVector<uint64> &known, uint32 *ids)
{
	const IndexFormat &format = reader.handle->format;
	const Page page = BufferGetPage(buffer);
	if (!is_page_of_kind(page, PageKind::kNode))
		return 0;
	uint32 count = 0;
	for (uint32 slot = 0; slot < format.slots_per_page[0]; slot++) {
		const uint32 id = node_id(format, BufferGetBlockNumber(buffer), slot);
		const ConstNodeRecord record = reader.graph.locate(page, id);
		if (record.bytes == nullptr || record.header().state != NodeState::kLive)
			continue;
		for (int i = 0; i < record.header().row_count; i++)
			if (is_wanted(reader, record.header(), i, known)) {
				ids[count++] = id;
				break;
			}
	}
	return count;
}

} /* namespace */

void sweep(IndexReader &reader, PreparedQuery &query, LayerSearch &layer, ScanProgress &progress, FoundRows &found)
{
	if (current_entry_point(reader, query) == kNoNode)
		return;
	const ArenaVector<uint64> known = known_rows(found);
	const BlockNumber blocks = RelationGetNumberOfBlocks(reader.index);
	BufferAccessStrategy strategy = GetAccessStrategy(BAS_BULKREAD);
	uint32 ids[kMostSlotsOfPage];
	for (BlockNumber block = kMetaBlock + 1; block < blocks; block++) {
		CHECK_FOR_INTERRUPTS();
		if (block + kReadAhead < blocks)
			PrefetchBuffer(reader.index, MAIN_FORKNUM, block + kReadAhead);
		const Buffer buffer = ReadBufferExtended(reader.index, MAIN_FORKNUM, block, RBM_NORMAL, strategy);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		const uint32 count = nodes_with_news(reader, buffer, known, ids);
		LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
		score_nodes(reader.graph, query.core, layer.counters, ids, count,
					collect_rows(reader, query, progress, found, known));
		ReleaseBuffer(buffer);
	}
	FreeAccessStrategy(strategy);
}

bool sweep_pays(const IndexReader &reader, const ScanProgress &progress)
{
	constexpr uint64 kPagesPerNode = 8;
	return RelationGetNumberOfBlocks(reader.index) <= kPagesPerNode * progress.tuples_visited;
}

bool has_more_nodes(const IndexReader &reader, BlockNumber blocks, uint64 count)
{
	const IndexFormat &format = reader.handle->format;
	uint64 nodes = 0;
	for (BlockNumber block = kMetaBlock + 1; block < blocks && nodes <= count; block++) {
		CHECK_FOR_INTERRUPTS();
		const Buffer buffer = ReadBuffer(reader.index, block);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		const Page page = BufferGetPage(buffer);
		const uint32 slots = is_page_of_kind(page, PageKind::kNode) ? format.slots_per_page[0] : 0;
		for (uint32 slot = 0; slot < slots; slot++) {
			const ConstNodeRecord record = reader.graph.locate(page, node_id(format, block, slot));
			if (record.bytes != nullptr && record.header().state != NodeState::kFree)
				nodes++;
		}
		UnlockReleaseBuffer(buffer);
	}
	return nodes > count;
}

} /* namespace vecext::hnsw */
