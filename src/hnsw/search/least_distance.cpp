/*
 * least_distance.cpp: least_distance() of sources.h. It reads the pending rows and the packed copy, but no node's page.
 */
#include <algorithm>
#include <cmath>

#include "hnsw/search/cosine_query.h"
#include "hnsw/search/index_search.h"
#include "hnsw/search/measure.h"
#include "vecext/packed/nearest.h"

namespace vecext::hnsw {

namespace {

/* Reading the codes of more nodes takes as long as a search. */
constexpr uint64 kMostNodesToBound = 16384;

float bound_pending(IndexSearch *search, packed::Certainty certainty)
{
	constexpr uint32 kMeasured = 4;
	const PendingEffort effort = certainty == packed::Certainty::kCertain ? PendingEffort::kAll : PendingEffort::kBest;
	search->found.init(pg::context_arena(CurrentMemoryContext));
	add_pending(search->found, read_pending(search, search->meta.state, effort, kMeasured), {}, {});
	double least = kNoRange;
	for (const FoundRow &row : search->found.rows)
		least = std::min(least, index_distance(search->query, row.distance, row.norm, row.rounding_error).lower);
	return static_cast<float>(least);
}

float bound_nodes(IndexSearch *search, packed::Certainty certainty)
{
	const IndexReader &reader = search->reader;
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	const OpenCopy open = open_copy(reader.index, *reader.handle, true);
	if (open.way != GraphWay::kCopy)
		return -kNoRange;
	const packed::Graph &graph = open.copy->graph;
	packed::Query query = {};
	/* The metapage does not count direct inserts. */
	if (graph.state->highest > 2 * kMostNodesToBound ||
		!query.prepare(arena, graph, reader.handle->space, search->query.core.value, search->query.projection))
		return -kNoRange;
	const float least = packed::bound_nearest(arena, graph, query, certainty);
	return open.copy->ref.is_current() ? least : -kNoRange;
}

/* The reverse of graph_distance(), less what rounding may add. */
double operator_bound(const IndexReader &reader, double distance)
{
	constexpr double kSlack = 1e-5;
	distance -= kSlack * std::fabs(distance) + bound_tolerance(reader);
	if (reader.by_cosine)
		return 1 + distance;
	if (reader.handle->metric() == Metric::kL2)
		return std::sqrt(std::max(distance, 0.0));
	return reader.handle->metric() == Metric::kCosine ? distance / 2 - kSlack : distance;
}

} /* namespace */

std::optional<double> least_distance(IndexSearch *search, const ScanWants &wants)
{
	if (!search->has_full_copy || search->meta.format.narrowed() || search->meta.state.node_count > kMostNodesToBound)
		return std::nullopt;
	const auto certainty = wants.everything ? packed::Certainty::kCertain : packed::Certainty::kLikely;
	prepare_source(search);
	/* Before the copy: a row that is merged meanwhile is found there. */
	const float of_pending = bound_pending(search, certainty);
	const float least = std::min(of_pending, bound_nodes(search, certainty));
	publish_counters(search, search->layer.counters);
	finish_batch(search);
	if (!std::isfinite(least))
		return std::nullopt;
	return operator_bound(search->reader, least);
}

} /* namespace vecext::hnsw */
