/*
 * result_pages.cpp: see result_pages.h.
 */
#include "hnsw/search/result_pages.h"

namespace vecext::hnsw {

namespace {

/* A buffer need not be aligned, so it can reach into three pages of memory. */
void touch_block(const pg::RecentBuffers *recent, BlockNumber block)
{
	const Buffer buffer = pg::expected_buffer(recent, block);
	if (buffer <= 0)
		return;
	const char *page = BufferGetPage(buffer);
	pg::touch_descriptor(buffer);
	pg::touch(page);
	pg::touch(page + BLCKSZ / 2);
	pg::touch(page + BLCKSZ - 1);
}

} /* namespace */

void prefetch_node_pages(IndexReader &reader, std::span<const uint32> nodes)
{
	const pg::RecentBuffers *recent = pg::recent_buffers(reader.index);
	for (const uint32 node : nodes)
		touch_block(recent, block_of(reader.handle->format, node));
	reader.graph.prefetch_scored(nodes.data(), nodes.size());
}

void prefetch_value_pages(IndexReader &reader, std::span<const FoundRow> rows)
{
	const pg::RecentBuffers *recent = pg::recent_buffers(reader.index);
	for (const FoundRow &row : rows)
		touch_block(recent, row.place.block);
	NodeHeader header = {};
	for (const FoundRow &row : rows) {
		header.value_block = row.place.block;
		header.value_item = row.place.item;
		reader.graph.prefetch_value(header);
	}
}

} /* namespace vecext::hnsw */
