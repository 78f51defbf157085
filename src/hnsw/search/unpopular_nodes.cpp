/*
 * unpopular_nodes.cpp: see unpopular_nodes.h.
 */
#include <algorithm>
#include <cmath>

#include "hnsw/search/unpopular_nodes.h"

#include "hnsw/pages/options.h"

namespace vecext::hnsw {

namespace {

/* Whether fewer than three in five edges of these nodes have an edge back. It is a sequential test, so a usual query
 * ends after about a dozen edges. copy_ends(node, ends) writes at most LayerSearch::kMaxSlots, and returns how many. */
template <class CopyEnds> bool have_one_way_edges(const NearestNodes &nearest, CopyEnds copy_ends)
{
	constexpr int kMutual = 2, kOneWay = -3, kSurelyPopular = 16, kSurelyUnpopular = -48;
	constexpr uint32 kEdgesPerNode = 16;
	uint32 ends[LayerSearch::kMaxSlots];
	int evidence = 0;
	for (uint32 round = 0; round < kEdgesPerNode; round++)
		for (uint32 rank = 0; rank < nearest.count; rank++) {
			const uint32 node = nearest.nodes[rank].id, count = copy_ends(node, ends);
			if (count == 0)
				continue;
			/* Edges back come last in a list, so each round samples all of its parts. */
			const uint32 end = ends[(round + rank * count / nearest.count) % count];
			const std::span back(ends, copy_ends(end, ends));
			evidence += std::ranges::find(back, node) != back.end() ? kMutual : kOneWay;
			if (evidence >= kSurelyPopular || evidence <= kSurelyUnpopular)
				return evidence < 0;
		}
	return evidence < 0;
}

struct NearestValues {
	bool have_one_length; /* decoded codes seldom have */
	float mean_cosine;    /* with the query */
};

NearestValues examine_values(IndexSearch *search, const NearestNodes &nearest)
{
	constexpr float kRounding = 0.005F;
	const GraphDistance distance = search->reader.handle->distance();
	const Value &query = search->query.core.value;
	const float of_query = std::sqrt(-distance(query, query));
	float least = kNoRange, most = 0, cosines = 0;
	for (const Candidate &node : std::span(nearest.nodes, nearest.count))
		visit_value(search, node.id, [&](const Value &value) {
			const float squared = -distance(value, value), lengths = of_query * std::sqrt(squared);
			least = std::min(least, squared);
			most = std::max(most, squared);
			cosines += lengths > 0 ? -distance(query, value) / lengths : 0;
		});
	return {most - least <= kRounding * most, cosines / static_cast<float>(nearest.count)};
}

/* Whether the query's product with a usual row is less than -distance. The centre stands for that row at no cost. It
 * may stem from other rows, so it counts only if the query clearly points against it. An index without a centre
 * has no copy, so its pages are sampled. */
bool are_usual_rows_beyond(IndexSearch *search, float distance)
{
	constexpr float kCosineAgainst = -0.3F;
	const IndexHandle &handle = *search->reader.handle;
	if (!handle.has_space())
		return are_most_nodes_beyond(search, distance);
	const uint32 dims = handle.format.dims;
	auto *wide = static_cast<float *>(palloc(dims * sizeof(float)));
	const float *query = widened(handle.format, search->query.core.value.data, wide);
	const CosineTerms terms = kernels().cosine_f32(query, handle.space.centre, dims);
	pfree(wide);
	return -terms.dot > std::max(distance, -kCosineAgainst * std::sqrt(terms.norm_a) * std::sqrt(terms.norm_b));
}

/* Whether the last wanted products are negative, or much nearer to zero than a usual one. Then any short row beats
 * them, and nothing near the walk tells whether there is one. But rows at a small angle are a topic of the query. */
bool points_away(IndexSearch *search, const NearestNodes &last)
{
	constexpr float kCosineOfTopic = 0.35F;
	if (last.count == 0 || options_of(search->reader.index).normalized)
		return false;
	const float last_product = -last.nodes[last.count - 1].distance;
	if (last_product >= 0 && !are_usual_rows_beyond(search, 2 * last_product))
		return false;
	const NearestValues values = examine_values(search, last);
	return !values.have_one_length && (last_product < 0 || values.mean_cosine < kCosineOfTopic);
}

} /* namespace */

bool may_have_unpopular_nodes(const IndexSearch &search)
{
	constexpr uint64 kFewNodes = 50; /* a usual walk meets them all, however large the file is */
	const IndexHandle &handle = *search.reader.handle;
	return handle.metric() == Metric::kInnerProduct && handle.element() != ElementType::kSparse &&
		   aims_at_recall(search) && search.query.examples == nullptr && search.meta.state.node_count > kFewNodes;
}

bool needs_scan_of_pages(IndexSearch *search, const NodesToTest &nodes)
{
	constexpr BlockNumber kMostBlocksByDefault = 16384;
	Assert(may_have_unpopular_nodes(*search));
	const auto copy_ends = [&](uint32 node, uint32 *ends) {
		const uint32 *last = ends;
		search->reader.graph.visit(node, [&](ConstNodeRecord record) {
			last = std::remove_copy(record.ids(), record.ids() + record.header().slots_used, ends, kNoNode);
		});
		return static_cast<uint32>(last - ends);
	};
	bool &is_needed = search->has_unpopular_answer;
	is_needed = is_needed || points_away(search, nodes.last) ||
				(have_one_way_edges(nodes.nearest, copy_ends) && is_far_query(search, nodes.nearest));
	return is_needed &&
		   (search->aim.target.is_explicit || RelationGetNumberOfBlocks(search->reader.index) <= kMostBlocksByDefault);
}

/* A list that changes meanwhile only disturbs the sample. */
bool needs_scan_of_copy(IndexSearch *search, const packed::Graph &graph, const NodesToTest &nodes)
{
	constexpr uint64 kMostNodesByDefault = 1000000;
	Assert(may_have_unpopular_nodes(*search));
	if (!search->aim.target.is_explicit && search->meta.state.node_count > kMostNodesByDefault)
		return false;
	const auto copy_ends = [&](uint32 record, uint32 *ends) {
		if (record == packed::kNoRecord || record >= graph.shape.records)
			return 0U;
		packed::Head &head = graph.head(record);
		const uint32 *targets = packed::Graph::targets(head);
		const uint32 used = std::min<uint32>(head.slots_used, graph.shape.slots());
		return static_cast<uint32>(std::remove_copy(targets, targets + used, ends, packed::kNoRecord) - ends);
	};
	NearestNodes records = nodes.nearest;
	for (Candidate &record : std::span(records.nodes, records.count))
		record.id = graph.record_of(record.id);
	search->has_unpopular_answer = points_away(search, nodes.last) ||
								   (have_one_way_edges(records, copy_ends) && is_far_query(search, nodes.nearest));
	return search->has_unpopular_answer;
}

} /* namespace vecext::hnsw */
