/*
 * far_query.cpp: see far_query.h.
 *
 * A query that is like the rows lies about as far from its nearest nodes as their neighbours do. The very nearest
 * nodes of a far query are often outliers, or lie at the rim of a group. Most of their edges are long, so the test
 * goes on to the next nodes.
 */
#include <algorithm>
#include <cmath>

#include "hnsw/search/far_query.h"

namespace vecext::hnsw {

namespace {

/* Calls `use` with the exact value of a node, unless the node is gone. */
template <class Use> void visit_exact_value(PageGraph &graph, uint32 node, Use use)
{
	const bool is_apart = graph.handle().format.values_apart();
	NodeHeader header = {};
	const bool is_present = graph.visit(node, [&](ConstNodeRecord record) {
		header = record.header();
		if (!is_apart)
			use(Value{record.value(), header.norm});
	});
	if (is_present && is_apart)
		graph.visit_value(header, [&](const void *value) { use(Value{value, header.norm}); });
}

/* The graph's distance. By inner product it is the cosine distance, because a query's length means nothing there. */
double separation(const GraphDistance &distance, const Value &a, const Value &b)
{
	if (distance.metric() != Metric::kInnerProduct)
		return distance(a, b);
	return 1 + distance(a, b) / std::sqrt(double{distance(a, a)} * distance(b, b));
}

constexpr uint32 kSampledNodes = 4, kShortEdges = 3;

struct NodeSample {
	uint32 ids[kSampledNodes], count;
};

NodeSample sample_edges(PageGraph &graph, uint32 node)
{
	NodeSample ends = {};
	graph.visit(node, [&](ConstNodeRecord record) {
		const uint32 used = record.header().slots_used;
		for (uint32 i = 0, wanted = std::min(used, kSampledNodes); i < wanted; i++)
			if (const uint32 end = record.ids()[i * used / wanted]; end != kNoNode)
				ends.ids[ends.count++] = end;
	});
	return ends;
}

/* The nearest row beyond a distance, or null. The rows of a node are equally far. */
const FoundRow *next_node(std::span<const FoundRow> rows, float distance)
{
	const FoundRow *best = nullptr;
	for (const FoundRow &row : rows)
		if (row.distance > distance && (best == nullptr || row.distance < best->distance))
			best = &row;
	return best;
}

/* Counts the sampled edges of a node that are much shorter than its distance from the query. It stops as soon as it
 * knows whether there are kShortEdges. */
uint32 count_short_edges(PageGraph &graph, const Value &query, uint32 node)
{
	constexpr double kTimesAnEdge = 2;
	void *own_data = nullptr;
	Value own = {};
	visit_exact_value(graph, node, [&](const Value &value) {
		const uint32 bytes = graph.handle().value_bytes(value.data);
		own_data = memcpy(palloc(bytes), value.data, bytes);
		own = {own_data, value.norm};
	});
	if (own_data == nullptr)
		return 0;
	const auto [ends, count] = sample_edges(graph, node);
	const GraphDistance distance = graph.handle().distance();
	const double longest_short_edge = separation(distance, own, query) / kTimesAnEdge;
	uint32 short_edges = 0;
	for (uint32 i = 0; short_edges < kShortEdges && short_edges + count - i >= kShortEdges; i++)
		visit_exact_value(graph, ends[i], [&](const Value &end) {
			const double length = separation(distance, own, end);
			short_edges += length > 0 && length < longest_short_edge ? 1 : 0; /* a twin tells nothing */
		});
	pfree(own_data);
	return short_edges;
}

/* A widened beam has part of that effort already. So has a walk of the copy, whose margin holds more nodes from afar. */
float ef_of_far_query(const IndexSearch &search)
{
	const bool is_in_copy = search.way == GraphWay::kCopy || search.way == GraphWay::kLeanCopy;
	if (is_in_copy && search.aim.target.recall <= kDefaultRecall)
		return kDefaultEfSearch;
	return ef_for_hard_queries(search.aim.target.recall) / static_cast<float>(search.progress.widening);
}

bool aims_at_recall(const IndexSearch &search)
{
	return search.aim.target.recall > 0 && search.aim.target.recall < 1;
}

} /* namespace */

bool is_far_query(IndexSearch *search, std::span<const FoundRow> rows)
{
	constexpr uint32 kMostWithoutShortEdge = 4; /* a usual query ends here, after a few reads */
	const SearchQuery &query = search->query.core;
	if (!aims_at_recall(*search) || query.examples != nullptr || search->reader.handle->format.exact_in_heap())
		return false;
	const FoundRow *row = next_node(rows, -kNoRange);
	for (uint32 rank = 0, without = 0; row != nullptr && rank < kLeastRank && without < kMostWithoutShortEdge; rank++) {
		const uint32 short_edges = count_short_edges(search->reader.graph, query.value, row->node);
		if (short_edges == kShortEdges)
			return true;
		without += short_edges == 0 ? 1 : 0;
		row = next_node(rows, row->distance);
	}
	return false;
}

bool far_query_needs_more(const IndexSearch &search)
{
	constexpr float kLeastGain = 1.5F;
	return aims_at_recall(search) &&
		   ef_of_far_query(search) >= kLeastGain * static_cast<float>(promised_ef(search.progress));
}

void raise_effort_for_far_query(IndexSearch *search)
{
	ScanProgress &progress = search->progress;
	progress.least_ef = std::max(progress.least_ef, static_cast<uint32>(std::lround(ef_of_far_query(*search))));
	progress.wants.ef = std::max(progress.wants.ef, progress.least_ef);
}

} /* namespace vecext::hnsw */
