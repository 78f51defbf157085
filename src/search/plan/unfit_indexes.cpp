/*
 * unfit_indexes.cpp: see unfit_indexes.h.
 */
#include <utility>

#include "search/plan/unfit_indexes.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
}

#include "hnsw/pages/pages.h"
#include "pg/explain.h"
#include "search/plan/query_level.h"
#include "search/plan/search_goal.h"

namespace vecext::search {

namespace {

struct UnfitIndexes {
	MemoryContext planner; /* of the explained statement; those of its functions have others */
	const PathKey *key;    /* of the last reason, which further partitions would repeat */
	const char *reasons;
} unfit_indexes;

/* Null unless `value` is a distance from an indexed column, by which no index gives this order. */
const char *why_unfit(PlannerInfo *root, const RelOptInfo *rel, Expr *value, bool ascends)
{
	const Trend trend = trend_of(value);
	const auto *call = reinterpret_cast<const OpExpr *>(trend.source);
	if (!IsA(call, OpExpr) || call->opresulttype != FLOAT8OID)
		return nullptr;
	const char *reason = nullptr;
	ListCell *cell;
	foreach (cell, usable_indexes(rel, is_searchable)) {
		IndexOptInfo *index = lfirst_node(IndexOptInfo, cell);
		const char *name = quote_identifier(get_rel_name(index->indexoid));
		if (DistanceForm form; match_distance_form(root, index, trend.source, &form))
			return (trend.direction > 0) == ascends
					   ? nullptr
					   : psprintf("%s gives the nearest rows first, not the farthest", name);
		const Oid own = get_opfamily_member(index->opfamily[0], index->opcintype[0], index->opcintype[0], 1);
		if (OidIsValid(own) && strcmp(get_opname(own), get_opname(call->opno)) != 0 &&
			match_index_to_operand(static_cast<Node *>(linitial(call->args)), 0, index) !=
				match_index_to_operand(static_cast<Node *>(llast(call->args)), 0, index))
			reason = psprintf("%s orders by %s, not by %s", name, get_opname(own), get_opname(call->opno));
	}
	return reason;
}

bool lacks_reason(const PlannerInfo *root)
{
	return root->planner_cxt == unfit_indexes.planner && root->query_pathkeys != NIL &&
		   linitial(root->query_pathkeys) != unfit_indexes.key;
}

void add_reason(const PlannerInfo *root, const char *reason)
{
	unfit_indexes.key = linitial_node(PathKey, root->query_pathkeys);
	unfit_indexes.reasons =
		unfit_indexes.reasons != nullptr ? psprintf("%s; %s", unfit_indexes.reasons, reason) : reason;
}

} /* namespace */

/* COSTS OFF asks for output that tests can compare. */
void explain_with_unfit_indexes(ExplainState *es, void (*explain)(void *), void *argument)
{
	const UnfitIndexes outer =
		std::exchange(unfit_indexes, {es->costs ? CurrentMemoryContext : nullptr, nullptr, nullptr});
	PG_TRY();
	{
		explain(argument);
		if (unfit_indexes.reasons != nullptr)
			pg::add_to_explained_query("Index Not Used", unfit_indexes.reasons, es);
	}
	PG_FINALLY();
	{
		unfit_indexes = outer;
	}
	PG_END_TRY();
}

void note_unfit_index(PlannerInfo *root, const RelOptInfo *rel)
{
	if (!lacks_reason(root))
		return;
	const auto *key = linitial_node(PathKey, root->query_pathkeys);
	pg::find_class_member(key->pk_eclass, rel, [&](Expr *value) {
		const char *reason = why_unfit(root, rel, value, pg::sorts_ascending(key));
		if (reason != nullptr)
			add_reason(root, reason);
		return reason != nullptr;
	});
}

/* The row may be one that a policy hides. */
void note_null_rows(PlannerInfo *root, const IndexOptInfo *index)
{
	if (!lacks_reason(root) || !is_hnsw(index) || hides_rows(root))
		return;
	Relation graph = index_open(index->indexoid, NoLock); /* the planner holds a lock */
	if (hnsw::read_meta(graph).state.unindexed & hnsw::kUnindexedNull)
		add_reason(root, psprintf("%s lacks the NULL vectors, which come first: add NULLS LAST",
								  quote_identifier(RelationGetRelationName(graph))));
	index_close(graph, NoLock);
}

} /* namespace vecext::search */
