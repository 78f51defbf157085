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

bool goes_by_angles(const GraphDistance &distance)
{
	return distance.metric() == Metric::kCosine || distance.metric() == Metric::kInnerProduct;
}

/* The graph's distance, or else the cosine distance. A query's length means nothing by inner product either. */
double separation(const GraphDistance &distance, const Value &a, const Value &b)
{
	if (distance.metric() == Metric::kInnerProduct)
		return 1 + distance(a, b) / std::sqrt(double{distance(a, a)} * distance(b, b));
	return distance.metric() == Metric::kCosine ? distance(a, b) / 2 : distance(a, b);
}

/* Cosine distances hardly exceed 1, so no query lies twice as far as a wide edge. There the cosines are compared. */
double longest_short_edge(const GraphDistance &distance, double to_query)
{
	constexpr double kTimesAnEdge = 2, kTimesTheCosine = 3;
	const double by_distance = to_query / kTimesAnEdge;
	return goes_by_angles(distance) ? std::max(by_distance, 1 - kTimesTheCosine * std::abs(1 - to_query)) : by_distance;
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

/* Counts the sampled edges of a node that are much shorter than its distance from the query. It stops as soon as it
 * knows whether there are kShortEdges. */
uint32 count_short_edges(IndexSearch *search, uint32 node)
{
	PageGraph &graph = search->reader.graph;
	void *own_data = nullptr;
	Value own = {};
	visit_value(search, node, [&](const Value &value) {
		const uint32 bytes = graph.handle().value_bytes(value.data);
		own_data = memcpy(palloc(bytes), value.data, bytes);
		own = {own_data, value.norm};
	});
	if (own_data == nullptr)
		return 0;
	const auto [ends, count] = sample_edges(graph, node);
	const GraphDistance distance = graph.handle().distance();
	const double longest = longest_short_edge(distance, separation(distance, own, search->query.core.value));
	uint32 short_edges = 0;
	for (uint32 i = 0; short_edges < kShortEdges && short_edges + count - i >= kShortEdges; i++)
		visit_value(search, ends[i], [&](const Value &end) {
			const double length = separation(distance, own, end);
			short_edges += length > 0 && length < longest ? 1 : 0; /* a twin tells nothing */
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

} /* namespace */

bool is_far_query(IndexSearch *search, const NearestNodes &nearest)
{
	constexpr uint32 kMostWithoutShortEdge = 4; /* a usual query ends here, after a few reads */
	if (!aims_at_recall(*search) || search->query.examples != nullptr)
		return false;
	for (uint32 rank = 0, without = 0; rank < nearest.count && without < kMostWithoutShortEdge; rank++) {
		const uint32 short_edges = count_short_edges(search, nearest.nodes[rank].id);
		if (short_edges == kShortEdges)
			return true;
		without += short_edges == 0 ? 1 : 0;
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
	raise_effort(search, static_cast<uint32>(std::lround(ef_of_far_query(*search))));
}

} /* namespace vecext::hnsw */
