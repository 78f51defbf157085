/*
 * far_query.cpp: see far_query.h.
 *
 * A query that is like the rows lies about as far from its nearest node as that node's neighbours do. A node at
 * the rim of a group has many edges to other groups, so the query's next nodes are asked too.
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

constexpr uint32 kSampledNodes = 4;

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

/* The nodes that follow the nearest one. The rows of a node are equally far. */
NodeSample next_nodes(std::span<const FoundRow> rows, float nearest)
{
	NodeSample next = {};
	for (float last = nearest; next.count < kSampledNodes;) {
		const FoundRow *best = nullptr;
		for (const FoundRow &row : rows)
			if (row.distance > last && (best == nullptr || row.distance < best->distance))
				best = &row;
		if (best == nullptr)
			break;
		next.ids[next.count++] = best->node;
		last = best->distance;
	}
	return next;
}

/* Whether most nodes of the sample are much nearer to the node than the query is. */
bool is_far_from_node(PageGraph &graph, const Value &query, uint32 node, const NodeSample &sample)
{
	constexpr double kTimesAnEdge = 2;
	constexpr uint32 kShortEdges = 3;
	const auto &[ends, count] = sample;
	void *own_data = nullptr;
	Value own = {};
	visit_exact_value(graph, node, [&](const Value &value) {
		const uint32 bytes = graph.handle().value_bytes(value.data);
		own_data = memcpy(palloc(bytes), value.data, bytes);
		own = {own_data, value.norm};
	});
	if (own_data == nullptr)
		return false;
	const GraphDistance distance = graph.handle().distance();
	const double longest_short_edge = separation(distance, own, query) / kTimesAnEdge;
	uint32 short_edges = 0;
	for (uint32 i = 0; short_edges < kShortEdges && short_edges + count - i >= kShortEdges; i++)
		visit_exact_value(graph, ends[i], [&](const Value &end) {
			const double length = separation(distance, own, end);
			short_edges += length > 0 && length < longest_short_edge ? 1 : 0; /* a twin tells nothing */
		});
	pfree(own_data);
	return short_edges == kShortEdges;
}

/* A widened beam has part of that effort already. */
float ef_of_far_query(const IndexSearch &search)
{
	return ef_for_hard_queries(search.aim.target.recall) / static_cast<float>(search.progress.widening);
}

bool aims_at_recall(const IndexSearch &search)
{
	return search.aim.target.recall > 0 && search.aim.target.recall < 1;
}

} /* namespace */

Farness farness_of_query(IndexSearch *search, std::span<const FoundRow> rows)
{
	const SearchQuery &query = search->query.core;
	if (!aims_at_recall(*search) || rows.empty() || query.examples != nullptr ||
		search->reader.handle->format.exact_in_heap())
		return Farness::kNear;
	PageGraph &graph = search->reader.graph;
	const FoundRow nearest = std::ranges::min(rows, {}, &FoundRow::distance);
	if (is_far_from_node(graph, query.value, nearest.node, sample_edges(graph, nearest.node)))
		return Farness::kFar;
	return is_far_from_node(graph, query.value, nearest.node, next_nodes(rows, nearest.distance)) ? Farness::kInDoubt
																								  : Farness::kNear;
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
