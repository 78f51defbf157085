/*
 * volatile_quals.cpp: see volatile_quals.h.
 */
#include <algorithm>
#include <limits>

#include "filter/volatile_quals.h"

extern "C" {
#include "executor/executor.h"
#include "optimizer/optimizer.h"
}

namespace vecext::pg {

namespace {

/* contain_volatile_functions() does not look into subqueries that are planned already. */
bool has_volatile_subplan(Node *node, void *context)
{
	if (node == nullptr)
		return false;
	if (IsA(node, Query))
		return walk_query(castNode(Query, node), has_volatile_subplan, context, 0);
	if (IsA(node, SubPlan)) {
		const List *subroots = static_cast<const PlannerGlobal *>(context)->subroots;
		const auto *root = list_nth_node(PlannerInfo, subroots, castNode(SubPlan, node)->plan_id - 1);
		auto *query = reinterpret_cast<Node *>(root->parse);
		if (contain_volatile_functions(query) || has_volatile_subplan(query, context) ||
			has_volatile_subplan(reinterpret_cast<Node *>(root->init_plans), context))
			return true;
	}
	return walk_expression(node, has_volatile_subplan, context);
}

bool is_volatile(PlannerInfo *root, RestrictInfo *condition)
{
	return contain_volatile_functions(reinterpret_cast<Node *>(condition)) ||
		   has_volatile_subplan(reinterpret_cast<Node *>(condition->clause), root->glob);
}

/* Rows to be collected before one is returned. */
double rows_to_pass(const FilteredSearch *search)
{
	const FilterEstimates &estimates = search->estimates;
	if (search->begun || !search->spec.ordered || search->spec.all_rows)
		return 1;
	return std::max(estimates.read > 0 ? std::min(estimates.limit, estimates.read) : estimates.limit, 1.0);
}

void collect_passing(VolatileQuals *state, FilteredSearch *search, TupleTableSlot *slot)
{
	const double wanted = rows_to_pass(search);
	while (state->passed.size() < wanted && next_filtered_row(search, slot)) {
		search->filter_context->ecxt_scantuple = slot;
		if (ExecQualAndReset(state->quals, search->filter_context))
			state->passed.push_back(search->current);
		else
			state->rejected++;
	}
	std::sort(state->passed.begin(), state->passed.end(), is_farther);
}

} /* namespace */

List *volatile_conditions(PlannerInfo *root, const List *conditions)
{
	List *found = NIL;
	Index level = std::numeric_limits<Index>::max();
	ListCell *cell;
	foreach (cell, conditions) {
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		if (!is_volatile(root, condition))
			continue;
		found = lappend(found, condition);
		level = std::min(level, condition->security_level);
	}
	foreach (cell, conditions) {
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		if (condition->security_level > level && !condition->leakproof)
			found = list_append_unique_ptr(found, condition);
	}
	return found;
}

bool next_passed_row(VolatileQuals *state, FilteredSearch *search, TupleTableSlot *slot)
{
	if (!search->begun)
		state->passed.init(context_arena(search->kept_context), 0);
	if (state->passed.empty())
		collect_passing(state, search, slot);
	if (state->passed.empty())
		return false;
	search->current = state->passed.back();
	state->passed.pop_back();
	if (!read_version(search->reader, search->current.row, search->snapshot, slot))
		elog(ERROR, "a visible row of \"%s\" could not be read again", RelationGetRelationName(search->heap));
	return true;
}

} /* namespace vecext::pg */
