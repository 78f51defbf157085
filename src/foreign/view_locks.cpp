/*
 * view_locks.cpp: see view_locks.h.
 */
#include "foreign/view_locks.h"

extern "C" {
#include "catalog/namespace.h"
#include "parser/analyze.h"
#include "parser/parse_relation.h"
#include "parser/parsetree.h"
#include "storage/lmgr.h"
}

#include "foreign/options.h"

namespace vecext::foreign {

namespace {

/* vecextd gives the union this name (cluster/collection/catalog/catalog_views.cpp). */
bool is_union_of_shards(const RangeTblEntry *entry)
{
	return entry->rtekind == RTE_SUBQUERY && entry->subquery->setOperations &&
		   strcmp(entry->eref->aliasname, "read_only_points") == 0;
}

bool visit_marks(Node *node, void *)
{
	if (!node || !IsA(node, Query))
		return node && pg::walk_expression(node, visit_marks, nullptr);
	Query *query = castNode(Query, node);
	for (int i = 0; i < list_length(query->rowMarks); i++) {
		const auto *mark = list_nth_node(RowMarkClause, query->rowMarks, i);
		const RangeTblEntry *entry = rt_fetch(mark->rti, query->rtable);
		const List *branches = is_union_of_shards(entry) ? entry->subquery->rtable : NIL;
		for (int j = 0; j < list_length(branches); j++)
			if (Query *branch = list_nth_node(RangeTblEntry, branches, j)->subquery) {
				lock_rows_of_source(branch, mark);
				branch->hasForUpdate = true; /* the planner cannot lock a branch that it has pulled up */
			}
	}
	return pg::walk_query(query, visit_marks, nullptr, 0);
}

} /* namespace */

int only_source(const Query *query)
{
	const List *sources = query->jointree ? query->jointree->fromlist : NIL;
	return list_length(sources) == 1 && IsA(linitial(sources), RangeTblRef)
			   ? linitial_node(RangeTblRef, sources)->rtindex
			   : 0;
}

void lock_rows_of_source(Query *query, const RowMarkClause *mark)
{
	const int source = only_source(query);
	RangeTblEntry *entry = source ? rt_fetch(source, query->rtable) : nullptr;
	if (!entry || (entry->rtekind != RTE_SUBQUERY && entry->rtekind != RTE_RELATION))
		return;
	applyLockingClause(query, source, mark->strength, mark->waitPolicy, true);
	if (entry->rtekind == RTE_SUBQUERY)
		return lock_rows_of_source(entry->subquery, mark);
	pg::require_privilege(query, entry, ACL_SELECT_FOR_UPDATE);
	entry->rellockmode = RowShareLock;
	LockRelationOid(entry->relid, RowShareLock);
}

bool reads_several_shards(const Query *query)
{
	const int source = only_source(query);
	return source != 0 && is_union_of_shards(rt_fetch(source, query->rtable));
}

void lock_rows_of_shards(Query *query)
{
	if (OidIsValid(get_namespace_oid(kViewSchema, true)))
		visit_marks(reinterpret_cast<Node *>(query), nullptr);
}

} /* namespace vecext::foreign */
