/*
 * node_sample.cpp: see node_sample.h.
 */
#include "search/run/node_sample.h"

#include "search/run/row_check.h"

namespace vecext::search {

namespace {

bool node_matches(const SearchPlan &plan, const Batch &batch, FilteredCounters &counters,
				  const hnsw::NodeHeader &header)
{
	for (int i = 0; i < header.row_count; i++) {
		if (!may_be_member(batch, header.rows[i]))
			continue;
		if (fetch_row(plan, header.rows[i], plan.probe) && passes_filter(plan, counters, plan.probe))
			return true;
	}
	return false;
}

} /* namespace */

uint32 random_node(const hnsw::IndexFormat &format, BlockNumber blocks, pg_prng_state *random)
{
	const auto block = static_cast<BlockNumber>(pg_prng_uint64_range(random, 1, blocks - 1));
	const auto slot = static_cast<uint32>(pg_prng_uint64_range(random, 0, format.slots_per_page[0] - 1));
	return hnsw::node_id(format, block, slot);
}

bool read_node(hnsw::PageGraph &graph, uint32 id, hnsw::NodeHeader *header)
{
	return graph.visit(id, [header](hnsw::ConstNodeRecord record) { *header = record.header(); }) &&
		   holds_rows(*header);
}

void draw_nodes(const SearchPlan &plan, Batch &batch, FilteredCounters &counters, uint32 tries, double share)
{
	hnsw::IndexReader &reader = plan.index->reader;
	NodeSample &sample = batch.sample;
	SampleCounts &drawn = sample.drawn;
	const auto are_fewer = [&] { return are_far_fewer(drawn.matches, drawn.nodes * share); };
	const BlockNumber blocks = RelationGetNumberOfBlocks(reader.index);
	reader.graph.init(reader.index, reader.handle, reader.context);
	for (uint32 i = 0; i < tries && blocks > 1 && drawn.matches < kSampleMatches && !are_fewer(); i++) {
		const uint32 id = random_node(reader.handle->format, blocks, &sample.random);
		hnsw::NodeHeader header;
		CHECK_FOR_INTERRUPTS();
		if (!read_node(reader.graph, id, &header))
			continue;
		drawn.nodes++;
		if (node_matches(plan, batch, counters, header))
			sample.matching[drawn.matches++] = id;
	}
}

} /* namespace vecext::search */
