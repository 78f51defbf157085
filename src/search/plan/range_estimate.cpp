/*
 * range_estimate.cpp: see range_estimate.h.
 */
#include <algorithm>
#include <utility>

#include "search/plan/range_estimate.h"

extern "C" {
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"
}

#include "inverted/search/range_sample.h"
#include "search/plan/policy_filter.h"
#include "search/plan/query_level.h"
#include "search/plan/search_goal.h"

namespace vecext::search {

namespace {

Cost risk_of_bounds = 0;

/* An estimate tells of the vectors, and a plan is made before privileges are checked. A partition
 * may be read through its parent. */
bool may_read_all(PlannerInfo *root, Index relation)
{
	const RangeTblEntry *entry = planner_rt_fetch(relation, root);
	if (entry->rtekind != RTE_RELATION || check_enable_rls(entry->relid, InvalidOid, true) == RLS_ENABLED)
		return false;
	const AppendRelInfo *child = root->append_rel_array != nullptr ? root->append_rel_array[relation] : nullptr;
	return pg_class_aclcheck(entry->relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK ||
		   (child != nullptr && may_read_all(root, child->parent_relid));
}

double sample_share(PlannerInfo *root, const DistanceRange &range, candidates::RowFilter *filter)
{
	Node *bound = estimate_expression_value(root, reinterpret_cast<Node *>(range.bound));
	if (!IsA(bound, Const) || castNode(Const, bound)->constisnull)
		return hnsw::kUnknownShare;
	const DistanceForm &form = range.form;
	const double distance = (DatumGetFloat8(castNode(Const, bound)->constvalue) - form.offset) / form.scale;
	/* A stable function is not called for the query: it may run an embedding model. */
	const Const *query = IsA(form.query, Const) ? castNode(Const, form.query) : nullptr;
	if (is_hnsw(form.index))
		return hnsw::sample_index(form.index->indexoid, form.by_cosine, query, distance, filter);
	const auto share = inverted::sample_range(form.index->indexoid, get_opcode(form.ordering), query, distance, filter);
	return share ? std::max(*share, hnsw::kTightShare) : hnsw::kUnknownShare;
}

} /* namespace */

double estimate_share(PlannerInfo *root, const DistanceRange &range)
{
	if (!is_graph_or_lists(range.form.index))
		return hnsw::kUnknownShare;
	const RelOptInfo *rel = range.form.index->rel;
	const RangeTblEntry *table = planner_rt_fetch(rel->relid, root);
	const bool has_policies = rel->reloptkind == RELOPT_BASEREL ? table->securityQuals != NIL : hides_rows(root);
	if (!has_policies && may_read_all(root, rel->relid))
		return sample_share(root, range, nullptr);
	constexpr double kRowsWorthSample = 200; /* it may read so many */
	if (rel->rows < kRowsWorthSample || !PolicyFilter::can_test(root, rel) ||
		pg_class_aclcheck(table->relid, GetUserId(), ACL_SELECT) != ACLCHECK_OK)
		return hnsw::kUnknownShare;
	PolicyFilter visible(root, rel);
	const double share = sample_share(root, range, &visible);
	visible.close();
	return share;
}

void note_risk_of_bound(PlannerInfo *root, const DistanceRange &range)
{
	const IndexOptInfo *index = range.form.index;
	if (has_parameter(range.bound, PARAM_EXTERN))
		risk_of_bounds += index->rel->pages * seq_page_cost +
						  index->rel->tuples * (cpu_tuple_cost + uncounted_distance_cost(root, index));
}

Cost exchange_risk_of_bounds(Cost risk)
{
	return std::exchange(risk_of_bounds, risk);
}

} /* namespace vecext::search */
