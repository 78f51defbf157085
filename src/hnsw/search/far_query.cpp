/*
 * far_query.cpp: see far_query.h.
 *
 * A query that is like the rows lies about as far from its nearest node as that node's neighbours do.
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

/* Whether most edges of the node are much shorter than the way to the query. */
bool is_far_from_node(PageGraph &graph, const Value &query, uint32 node)
{
	constexpr double kTimesAnEdge = 2;
	constexpr uint32 kSampledEdges = 4, kShortEdges = 3;
	uint32 ends[kSampledEdges], count = 0;
	graph.visit(node, [&](ConstNodeRecord record) {
		const uint32 used = record.header().slots_used;
		for (uint32 i = 0, wanted = std::min(used, kSampledEdges); i < wanted; i++)
			if (const uint32 end = record.ids()[i * used / wanted]; end != kNoNode)
				ends[count++] = end;
	});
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

} /* namespace */

bool raise_effort_for_far_query(IndexSearch *search, std::span<const FoundRow> rows)
{
	constexpr float kLeastGain = 1.5F; /* of the effort; a smaller one does not repay a second walk */
	ScanProgress &progress = search->progress;
	const SearchQuery &query = search->query.core;
	const double recall = search->aim.target.recall;
	if (recall == 0 || recall == 1 || rows.empty() || query.examples != nullptr ||
		search->reader.handle->format.exact_in_heap())
		return false;
	const float wanted = ef_for_hard_queries(recall) / static_cast<float>(progress.widening);
	if (wanted < kLeastGain * static_cast<float>(promised_ef(progress)) ||
		!is_far_from_node(search->reader.graph, query.value, std::ranges::min(rows, {}, &FoundRow::distance).node))
		return false;
	progress.least_ef = static_cast<uint32>(std::lround(wanted));
	progress.wants.ef = std::max(progress.wants.ef, progress.least_ef);
	return true;
}

} /* namespace vecext::hnsw */
