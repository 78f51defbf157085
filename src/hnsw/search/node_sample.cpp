/*
 * node_sample.cpp: the samples of sources.h. PostgreSQL has no statistics of distances, and those of a filter may be
 * wrong, so a search draws random nodes. The same index and query always give the same answer.
 */
#include <algorithm>
#include <optional>

#include "hnsw/search/index_search.h"

extern "C" {
#include "access/table.h"
}

#include "pages/heap_values.h"

namespace vecext::hnsw {

namespace {

/* A walk pays for about one row in twenty at most; so many nodes tell that apart from more. */
constexpr uint32 kNodes = 64, kLeastNodes = 8, kEnoughWithin = 16;
/* Many pages of an index hold values or upper levels, and no node. */
constexpr uint32 kTriesPerNode = 8;
constexpr uint32 kStandIns = 4;

bool holds_rows(const NodeHeader &header)
{
	return header.state == NodeState::kLive && header.level == 0 && header.row_count > 0;
}

bool read_node(PageGraph &graph, uint32 id, NodeHeader *header)
{
	return graph.visit(id, [header](ConstNodeRecord record) { *header = record.header(); }) && holds_rows(*header);
}

struct RangeSample {
	IndexSearch *search;
	float range;
	BlockNumber blocks;
	pg_prng_state random;
	uint32 nodes, within;
	candidates::RowFilter *filter;
};

RangeSample begin_sample(IndexSearch *search, float range)
{
	RangeSample sample = {search, range, RelationGetNumberOfBlocks(search->reader.index), {}, 0, 0, nullptr};
	pg_prng_seed(&sample.random, 0);
	return sample;
}

/* Measures `count` more nodes from the search's query. */
void measure_nodes(RangeSample *sample, uint32 count)
{
	IndexSearch *search = sample->search;
	if (current_entry_point(search->reader, search->query) == kNoNode || sample->blocks < 2)
		return;
	const uint32 end = sample->nodes + count;
	for (uint32 i = 0; i < count * kTriesPerNode && sample->nodes < end && sample->within < kEnoughWithin; i++) {
		CHECK_FOR_INTERRUPTS();
		const uint32 id = random_node(search->reader.handle->format, sample->blocks, &sample->random);
		std::optional<RowId> row;
		bool is_within = false;
		detail::visit_scored(search->reader.graph, id, [&](const NodeHeader &header, const void *value) {
			if (!holds_rows(header))
				return;
			row = header.rows[0];
			is_within = search->query.core.score({value, header.norm}) <= sample->range;
		});
		if (!row || !passes_filter(sample->filter, tid_of(*row)))
			continue;
		sample->nodes++;
		sample->within += is_within;
	}
}

double share_of(const RangeSample &sample)
{
	if (sample.nodes < kLeastNodes)
		return kUnknownShare;
	return std::max(static_cast<double>(sample.within) / sample.nodes, kTightShare);
}

void measure_from_rows(RangeSample *sample, const MetaPage &meta)
{
	IndexSearch *search = sample->search;
	if (!ActiveSnapshotSet() || meta.state.entry_point == kNoNode)
		return;
	Relation table = table_open(search->reader.index->rd_index->indrelid, NoLock); /* the query has locked it */
	pages::HeapValues *values = pages::open_heap_values(table, search->reader.index, GetActiveSnapshot());
	search->reader.graph.init(search->reader.index, search->reader.handle, search->reader.context);
	for (uint32 i = 0, used = 0; i < kStandIns * kTriesPerNode && used < kStandIns; i++) {
		NodeHeader header;
		Datum query;
		if (!read_node(search->reader.graph, random_node(meta.format, sample->blocks, &sample->random), &header) ||
			!passes_filter(sample->filter, tid_of(header.rows[0])) ||
			!pages::fetch_heap_value(values, tid_of(header.rows[0]), &query))
			continue;
		search->given.value = {query, false};
		prepare_source(search);
		measure_nodes(sample, kNodes / kStandIns);
		used++;
	}
	pages::close_heap_values(values);
	table_close(table, NoLock);
}

} /* namespace */

void draw_matches(IndexSearch *search)
{
	constexpr uint32 kMatches = 8, kMostDraws = 4096;
	IndexReader &reader = search->reader;
	const BlockNumber blocks = RelationGetNumberOfBlocks(reader.index);
	pg_prng_state random;
	pg_prng_seed(&random, search->stats->searches);
	const auto passes = [table = search->table](const RowId &row) {
		return table->may_pass(tid_of(row)) && table->test(tid_of(row), false) == candidates::Verdict::kPasses;
	};
	for (uint32 i = 0; blocks >= 2 && i < kMostDraws && search->sample.drawn.count < kMatches; i++) {
		CHECK_FOR_INTERRUPTS();
		const uint32 id = random_node(reader.handle->format, blocks, &random);
		if (NodeHeader header = {};
			read_node(reader.graph, id, &header) && std::any_of(header.rows, header.rows + header.row_count, passes))
			search->sample.drawn.add(id);
	}
}

bool are_most_nodes_beyond(IndexSearch *search, float distance)
{
	RangeSample sample = begin_sample(search, distance);
	measure_nodes(&sample, kLeastNodes);
	return 2 * sample.within < sample.nodes;
}

double sample_index(Oid index_id, bool by_cosine, const Const *query, double distance, candidates::RowFilter *filter)
{
	Relation index = index_open(index_id, NoLock); /* the planner holds a lock */
	candidates::SearchStats stats = {};
	IndexSearch *search = create_search(index, nullptr, &stats);
	MemoryContext caller = MemoryContextSwitchTo(search->reader.context);
	begin_query(search, {.by_cosine = by_cosine});
	RangeSample sample = begin_sample(search, graph_distance(search, distance));
	sample.filter = filter;
	if (query == nullptr) {
		measure_from_rows(&sample, search->meta);
	} else if (search->meta.state.entry_point != kNoNode) {
		search->given.value = {query->constvalue, query->constisnull};
		prepare_source(search);
		measure_nodes(&sample, kNodes);
	}
	MemoryContextSwitchTo(caller);
	destroy_search(search);
	index_close(index, NoLock);
	return share_of(sample);
}

} /* namespace vecext::hnsw */
