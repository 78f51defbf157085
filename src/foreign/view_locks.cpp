/*
 * view_locks.cpp: see view_locks.h.
 */
#include "foreign/view_locks.h"

extern "C" {
#include "access/sysattr.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "optimizer/planner.h"
#include "optimizer/prep.h"
#include "parser/analyze.h"
#include "parser/parse_relation.h"
#include "parser/parsetree.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
}

#include <algorithm>

#include "foreign/options.h"

namespace vecext::foreign {

namespace {

/* vecextd gives the union this name (cluster/collection/catalog/catalog_views.cpp). Any user can do so too. So each
 * branch must itself name a table of vecextd: below a view, the right to lock would be checked for that view's owner. */
bool is_union_of_shards(const RangeTblEntry *entry)
{
	if (entry->rtekind != RTE_SUBQUERY || !entry->subquery->setOperations ||
		strcmp(entry->eref->aliasname, "read_only_points") != 0)
		return false;
	const Oid storage = get_namespace_oid(kShardSchema, true);
	for (int i = 0; i < list_length(entry->subquery->rtable); i++) {
		const Query *branch = list_nth_node(RangeTblEntry, entry->subquery->rtable, i)->subquery;
		const int source = branch ? only_source(branch) : 0;
		const RangeTblEntry *table = source ? rt_fetch(source, branch->rtable) : nullptr;
		if (!table || table->rtekind != RTE_RELATION || get_rel_namespace(table->relid) != storage)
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

template <class Value> Value *with_one_more(const Value *values, int count, Value last)
{
	auto *longer = palloc_array(Value, count + 1);
	*std::copy_n(values, count, longer) = last;
	return longer;
}

/* A union has no system columns. So it gets an ordinary one, which stands for the system column of each table. The
 * executor finds the row of a mark by its name. */
void add_junk_column(PlannerInfo *root, RelOptInfo *shards, const List *tables, AttrNumber system, Oid type, char *name)
{
	for (int i = 0; i < list_length(tables); i++) {
		List *&columns = root->append_rel_array[list_nth_int(tables, i)]->translated_vars;
		columns = lappend(columns, makeVar(list_nth_int(tables, i), system, type, -1, InvalidOid, 0));
	}
	Alias *names = planner_rt_fetch(shards->relid, root)->eref;
	names->colnames = lappend(names->colnames, makeString(name));
	const int count = shards->max_attr - shards->min_attr + 1;
	shards->attr_needed = with_one_more(shards->attr_needed, count, bms_make_singleton(0));
	shards->attr_widths = with_one_more(shards->attr_widths, count, 0);
	Var *var = makeVar(static_cast<int>(shards->relid), ++shards->max_attr, type, -1, InvalidOid, 0);
	Assert(var->varattno == list_length(names->colnames));
	const auto place = static_cast<AttrNumber>(list_length(root->processed_tlist) + 1);
	root->processed_tlist = lappend(root->processed_tlist, makeTargetEntry(&var->xpr, place, name, true));
	shards->reltarget->exprs = lappend(shards->reltarget->exprs, copyObjectImpl(var));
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
	add_junk_column(root, shards, tables, SelfItemPointerAttributeNumber, TIDOID, psprintf("ctid%u", mark->rowmarkId));
	add_junk_column(root, shards, tables, TableOidAttributeNumber, OIDOID, psprintf("tableoid%u", mark->rowmarkId));
}

} /* namespace vecext::foreign */
