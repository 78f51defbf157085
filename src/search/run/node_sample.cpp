/*
 * node_sample.cpp: see node_sample.h.
 */
#include "search/run/node_sample.h"

#include "search/run/row_check.h"

namespace vecext::pg {

namespace {

bool node_matches(FilteredSearch *search, const NodeHeader &header)
{
	for (int i = 0; i < header.row_count; i++) {
		if (search->steer && !has_member(*search->members, header.rows[i]))
			continue;
		if (fetch_row(search, header.rows[i], search->probe) && passes_filter(search, search->probe))
			return true;
	}
	return false;
}

} /* namespace */

uint32 random_node(const IndexFormat &format, BlockNumber blocks, pg_prng_state *random)
{
	const auto block = static_cast<BlockNumber>(pg_prng_uint64_range(random, 1, blocks - 1));
	const auto slot = static_cast<uint32>(pg_prng_uint64_range(random, 0, format.slots_per_page[0] - 1));
	return node_id(format, block, slot);
}

bool read_node(IndexSearch *index, uint32 id, NodeHeader *header)
{
	return index->graph.visit(id, [header](hnsw::ConstNodeRecord record) { *header = record.header(); }) &&
		   holds_rows(*header);
}

void draw_nodes(FilteredSearch *search, uint32 tries)
{
	draw_until_far_fewer(search, tries, 0); /* where none should match there are never fewer */
}

bool draw_until_far_fewer(FilteredSearch *search, uint32 tries, double share)
{
	IndexSearch *index = search->index;
	NodeSample &sample = search->sample;
	const auto are_fewer = [&] { return are_far_fewer(sample.matches, sample.nodes * share); };
	const BlockNumber blocks = RelationGetNumberOfBlocks(index->index);
	index->graph.init(index->index, index->handle, index->context);
	for (uint32 i = 0; i < tries && blocks > 1 && sample.matches < lengthof(sample.matching) && !are_fewer(); i++) {
		const uint32 id = random_node(index->handle->format, blocks, &sample.random);
		NodeHeader header;
		CHECK_FOR_INTERRUPTS();
		if (!read_node(index, id, &header))
			continue;
		sample.nodes++;
		if (node_matches(search, header))
			sample.matching[sample.matches++] = id;
	}
	return are_fewer();
}

} /* namespace vecext::pg */
