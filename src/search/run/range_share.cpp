/*
 * range_share.cpp: see range_share.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/range_share.h"

extern "C" {
#include "access/table.h"
}

#include "hnsw/search/cosine_query.h"
#include "search/run/node_sample.h"

namespace vecext::search {

namespace {

/* A walk pays for about one row in twenty at most; so many nodes tell that apart from more. */
constexpr uint32 kNodes = 64, kLeastNodes = 8, kEnoughWithin = 16;
/* Many pages of an index hold values or upper levels, and no node. */
constexpr uint32 kTriesPerNode = 8;
constexpr uint32 kStandIns = 4;

struct RangeSample {
	hnsw::IndexSearch *search;
	float range;
	BlockNumber blocks;
	pg_prng_state random;
	uint32 nodes, within;
};

RangeSample begin_sample(hnsw::IndexSearch *search, float range)
{
	RangeSample sample = {search, range, RelationGetNumberOfBlocks(search->reader.index), {}, 0, 0};
	pg_prng_seed(&sample.random, 0);
	return sample;
}

/* Measures `count` more nodes from the search's query. */
void measure_nodes(RangeSample *sample, uint32 count)
{
	hnsw::IndexSearch *search = sample->search;
	if (hnsw::current_entry_point(search->reader, search->query) == hnsw::kNoNode || sample->blocks < 2)
		return;
	const uint32 end = sample->nodes + count;
	for (uint32 i = 0; i < count * kTriesPerNode && sample->nodes < end && sample->within < kEnoughWithin; i++) {
		CHECK_FOR_INTERRUPTS();
		const uint32 id = random_node(search->reader.handle->format, sample->blocks, &sample->random);
		hnsw::detail::visit_scored(search->reader.graph, id, [&](const hnsw::NodeHeader &header, const void *value) {
			if (!holds_rows(header))
				return;
			sample->nodes++;
			sample->within += search->query.core.score({value, header.norm}) <= sample->range;
		});
	}
}

double share_of(const RangeSample &sample)
{
	if (sample.nodes < kLeastNodes)
		return kUnknownShare;
	return std::max(static_cast<double>(sample.within) / sample.nodes, kTightShare);
}

void measure_from_rows(RangeSample *sample, const hnsw::MetaPage &meta)
{
	hnsw::IndexSearch *search = sample->search;
	if (!ActiveSnapshotSet() || meta.state.entry_point == hnsw::kNoNode)
		return;
	Relation table = table_open(search->reader.index->rd_index->indrelid, NoLock); /* the query has locked it */
	pages::HeapValues *values = pages::open_heap_values(table, search->reader.index, GetActiveSnapshot());
	search->reader.graph.init(search->reader.index, search->reader.handle, search->reader.context);
	for (uint32 i = 0, used = 0; i < kStandIns * kTriesPerNode && used < kStandIns; i++) {
		hnsw::NodeHeader header;
		Datum query;
		if (!read_node(search->reader.graph, random_node(meta.format, sample->blocks, &sample->random), &header) ||
			!pages::fetch_heap_value(values, hnsw::tid_of(header.rows[0]), &query))
			continue;
		hnsw::prepare_search(search, meta, query, false, 1);
		measure_nodes(sample, kNodes / kStandIns);
		used++;
	}
	pages::close_heap_values(values);
	table_close(table, NoLock);
}

} /* namespace */

float graph_distance(const hnsw::IndexReader &reader, double distance)
{
	constexpr double kSlack = 1e-5;
	if (std::isinf(distance))
		return static_cast<float>(distance);
	if (reader.by_cosine)
		return static_cast<float>(distance - 1 + hnsw::kUnitTolerance);
	const Metric metric = reader.handle->metric();
	if (metric == Metric::kL2)
		distance = distance < 0 ? -1 : distance * distance;
	if (metric == Metric::kCosine)
		distance = 2 * distance + kSlack;
	return static_cast<float>(distance + kSlack * std::fabs(distance));
}

double share_within(hnsw::IndexSearch *search, float range)
{
	RangeSample sample = begin_sample(search, range);
	measure_nodes(&sample, kNodes);
	return share_of(sample);
}

double sample_index(Oid index_id, bool by_cosine, const Const *query, double distance)
{
	Relation index = index_open(index_id, NoLock); /* the planner holds a lock */
	hnsw::IndexSearch *search = hnsw::create_search(index);
	MemoryContext caller = MemoryContextSwitchTo(search->reader.context);
	const hnsw::MetaPage meta = hnsw::read_meta(index);
	hnsw::hold_handle(search->reader, meta);
	search->reader.by_cosine = by_cosine;
	RangeSample sample = begin_sample(search, graph_distance(search->reader, distance));
	if (query == nullptr) {
		measure_from_rows(&sample, meta);
	} else if (meta.state.entry_point != hnsw::kNoNode) {
		hnsw::prepare_search(search, meta, query->constvalue, query->constisnull, 1);
		measure_nodes(&sample, kNodes);
	}
	MemoryContextSwitchTo(caller);
	hnsw::destroy_search(search);
	index_close(index, NoLock);
	return share_of(sample);
}

} /* namespace vecext::search */
