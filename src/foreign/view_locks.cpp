/*
 * view_locks.cpp: see view_locks.h.
 */
#include "foreign/view_locks.h"

extern "C" {
#include "access/sysattr.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "optimizer/planner.h"
#include "optimizer/prep.h"
#include "parser/analyze.h"
#include "parser/parse_relation.h"
#include "parser/parsetree.h"
#include "storage/lmgr.h"
}

#include <algorithm>

namespace vecext::foreign {

namespace {

/* vecextd gives the union this name (cluster/collection/catalog/catalog_views.cpp). Any user can do so too. So each
 * branch must name a table itself: below a view, the right to lock would be checked for that view's owner. */
bool is_union_of_shards(const RangeTblEntry *entry)
{
	if (entry->rtekind != RTE_SUBQUERY || !entry->subquery->setOperations ||
		strcmp(entry->eref->aliasname, "read_only_points") != 0)
		return false;
	for (int i = 0; i < list_length(entry->subquery->rtable); i++) {
		const Query *branch = list_nth_node(RangeTblEntry, entry->subquery->rtable, i)->subquery;
		const int source = branch ? only_source(branch) : 0;
		if (source == 0 || rt_fetch(source, branch->rtable)->rtekind != RTE_RELATION)
			return false;
	}
	return true;
}

void require_row_locks(Query *query, RangeTblEntry *table)
{
	pg::require_privilege(query, table, ACL_SELECT_FOR_UPDATE);
	table->rellockmode = RowShareLock;
	LockRelationOid(table->relid, RowShareLock);
}

/* Their places in the range table, or NIL unless all branches are plain tables. */
List *tables_of_union(const PlannerInfo *root, Index parent)
{
	List *tables = NIL;
	for (int i = 0; i < list_length(root->append_rel_list); i++) {
		const auto *branch = list_nth_node(AppendRelInfo, root->append_rel_list, i);
		if (branch->parent_relid != parent)
			continue;
		const RangeTblEntry *entry = planner_rt_fetch(branch->child_relid, root);
		if (entry->rtekind != RTE_RELATION || entry->relkind != RELKIND_RELATION || entry->inh)
			return NIL;
		tables = lappend_int(tables, static_cast<int>(branch->child_relid));
	}
	return tables;
}

template <class Value> Value *with_room_in_front(const Value *values, int count, int room)
{
	auto *longer = palloc0_array(Value, room + count);
	std::copy_n(values, count, longer + room);
	return longer;
}

/* A subquery has no system columns. The planner translates them to those of each branch, once they have a place. */
void allow_system_columns(RelOptInfo *rel)
{
	constexpr AttrNumber kFirst = FirstLowInvalidHeapAttributeNumber + 1;
	const int count = rel->max_attr - rel->min_attr + 1, room = rel->min_attr - kFirst;
	rel->attr_needed = with_room_in_front(rel->attr_needed, count, room);
	rel->attr_widths = with_room_in_front(rel->attr_widths, count, room);
	rel->min_attr = kFirst;
}

/* The executor finds the row of a mark by the names of these columns. */
void add_junk_column(PlannerInfo *root, RelOptInfo *rel, AttrNumber column, Oid type, char *name)
{
	Var *var = makeVar(static_cast<int>(rel->relid), column, type, -1, InvalidOid, 0);
	const auto place = static_cast<AttrNumber>(list_length(root->processed_tlist) + 1);
	root->processed_tlist = lappend(root->processed_tlist, makeTargetEntry(&var->xpr, place, name, true));
	rel->reltarget->exprs = lappend(rel->reltarget->exprs, copyObjectImpl(var));
	rel->attr_needed[column - rel->min_attr] = bms_make_singleton(0);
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
		lock_rows_of_source(entry->subquery, mark);
	else
		require_row_locks(query, entry);
}

bool reads_several_shards(const Query *query)
{
	const int source = only_source(query);
	return source != 0 && is_union_of_shards(rt_fetch(source, query->rtable));
}

void mark_rows_of_shards(PlannerInfo *root, const RelOptInfo *rel)
{
	if (root->rowMarks == NIL || rel->reloptkind != RELOPT_OTHER_MEMBER_REL)
		return;
	const Index parent = root->append_rel_array[rel->relid]->parent_relid;
	PlanRowMark *mark = get_plan_rowmark(root->rowMarks, parent);
	const bool is_due = mark && !mark->isParent && is_union_of_shards(planner_rt_fetch(parent, root));
	const List *tables = is_due ? tables_of_union(root, parent) : NIL;
	if (tables == NIL)
		return;
	if (const RowMarkClause *clause = get_parse_rowmark(root->parse, parent)) {
		mark->strength = clause->strength;
		mark->waitPolicy = clause->waitPolicy;
	}
	mark->markType = select_rowmark_type(planner_rt_fetch(rel->relid, root), mark->strength);
	mark->allMarkTypes = 1 << mark->markType;
	for (int i = 0; i < list_length(tables); i++) {
		PlanRowMark *own = makeNode(PlanRowMark);
		*own = *mark;
		own->rti = list_nth_int(tables, i);
		root->rowMarks = lappend(root->rowMarks, own);
		if (mark->strength != LCS_NONE)
			require_row_locks(root->parse, planner_rt_fetch(own->rti, root));
	}
	mark->isParent = true;
	RelOptInfo *shards = root->simple_rel_array[parent];
	allow_system_columns(shards);
	add_junk_column(root, shards, SelfItemPointerAttributeNumber, TIDOID, psprintf("ctid%u", mark->rowmarkId));
	add_junk_column(root, shards, TableOidAttributeNumber, OIDOID, psprintf("tableoid%u", mark->rowmarkId));
}

} /* namespace vecext::foreign */
