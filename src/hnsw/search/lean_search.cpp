/*
 * lean_search.cpp: see lean_search.h.
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "hnsw/search/lean_search.h"

#include "hnsw/search/collect_rows.h"
#include "hnsw/search/query_arena.h"

namespace vecext::hnsw {

namespace {

struct PageScores {
	IndexSearch *search;
	VisitedSet nodes; /* a node may have had two records during the walk */
	uint32 blurred;   /* nodes that lie too near to the query for their codes (near_copies.h) */

	/* The query's own row is one, in each level. */
	bool are_too_coarse() const { return blurred > kLeastRank; }

	static float score(void *state, uint32 node, uint32 next)
	{
		auto &scores = *static_cast<PageScores *>(state);
		IndexSearch *search = scores.search;
		float score = std::numeric_limits<float>::quiet_NaN();
		CHECK_FOR_INTERRUPTS();
		if (scores.are_too_coarse() || !scores.nodes.insert(node))
			return score;
		search->reader.graph.prefetch_scored(&next, 1);
		const auto collect = collect_rows(search->reader, search->query, search->progress, search->found);
		score_nodes(search->reader.graph, search->query.core, search->layer.counters, &node, 1,
					[&](uint32 id, const NodeHeader &header, float distance, const void *code) {
						score = distance;
						collect(id, header, distance, code);
					});
		scores.blurred += search->query.core.estimator.is_blurred(score);
		return score;
	}
};

/* The rank covers all rows that the caller may take. */
packed::EndRule rule_for(const ScanWants &wants)
{
	const uint32 rows = wants.filter != nullptr ? wants.ef / 2 : wants.rows > 0 ? wants.rows : wants.ef;
	packed::EndRule rule = packed::end_rule(Max(rows, kLeastRank), promised_ef(wants));
	rule.least_nodes = Max(rule.least_nodes, wants.ef);
	return rule;
}

GraphWay walk_lean_copy(IndexSearch *search, const SharedCopy &copy)
{
	const Arena arena = query_arena(search->reader.context);
	packed::Query query = {};
	if (!query.prepare(arena, copy.graph, search->reader.handle->space, search->query.core.value,
					   search->query.projection))
		return GraphWay::kOtherSearch;
	PageScores scores = {search, {}, 0};
	scores.nodes.init(arena, 0);
	packed::Walk walk;
	const bool begun = walk.begin(arena, copy.graph, &query, {PageScores::score, &scores});
	packed::WalkEnd end = begun ? packed::WalkEnd::kPaused : packed::WalkEnd::kBroken;
	while (end == packed::WalkEnd::kPaused)
		end = walk.settle(copy.graph, rule_for(search->progress.wants));
	search->layer.counters.estimates += walk.estimates();
	if (scores.are_too_coarse() || end == packed::WalkEnd::kTooCoarse)
		return GraphWay::kTooCoarse;
	return end == packed::WalkEnd::kSettled && copy.ref.is_current() ? GraphWay::kLeanCopy : GraphWay::kChanged;
}

} /* namespace */

GraphWay search_lean_copy(IndexSearch *search, const SharedCopy &copy)
{
	const uint32 known = search->found.rows.size();
	const GraphWay way = walk_lean_copy(search, copy);
	if (way != GraphWay::kLeanCopy)
		search->found.rows.resize(known);
	return way;
}

void bound_by_codes(IndexSearch *search, std::span<const RowId> rows, packed::RowBound *bounds)
{
	constexpr size_t kAhead = 8;
	for (size_t i = 0; i < rows.size(); i++) {
		if (i + kAhead < rows.size() && bounds[i + kAhead].node != kNoNode)
			search->reader.graph.prefetch_scored(&bounds[i + kAhead].node, 1);
		const auto bound = [&](uint32, const NodeHeader &header, float distance, const void *code) {
			if (std::count(header.rows, header.rows + header.row_count, rows[i]) > 0)
				bounds[i].least =
					std::fmax(bounds[i].least, distance_bound(search->reader, search->query, distance, code));
		};
		if (bounds[i].node != kNoNode)
			score_nodes(search->reader.graph, search->query.core, search->layer.counters, &bounds[i].node, 1, bound);
	}
}

} /* namespace vecext::hnsw */
