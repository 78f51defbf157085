/*
 * paths.cpp: see paths.h.
 */
#include <new>

#include "foreign/paths.h"

extern "C" {
#include "access/table.h"
#include "catalog/pg_type.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/clauses.h"
#include "optimizer/pathnode.h"
#include "utils/lsyscache.h"
#include "utils/selfuncs.h"
#include "utils/typcache.h"
}

#include "foreign/group_paths.h"
#include "foreign/join_lists.h"
#include "foreign/plans.h"
#include "search/plan/cutoff.h"
#include "search/plan/late_rows.h"
#include "search/plan/missed_rows.h"
#include "search/plan/query_level.h"
#include "search/plan/rows_wanted.h"

namespace vecext::foreign {

namespace {

/* A search that goes on repeats its earlier batches on every shard. It must still beat a scan for LIMIT $1, which the
 * planner takes for a tenth of the rows. */
constexpr double kSearchCost = 5000, kTestedRowCost = 2, kFetchedRowCost = 25, kSearchedRowCost = 200;

bool is_joined(const PlannerInfo *root)
{
	return root && (bms_membership(root->all_baserels) == BMS_MULTIPLE || is_joined(root->parent_root));
}

/* Only the choice among joins is worth a request. Nothing renews a prepared plan when the collection grows, so no plan
 * is made for a tiny one. */
void estimate_size(PlannerInfo *root, RelOptInfo *rel, Oid table)
{
	constexpr double kLeastPoints = 10'000;
	Relation relation = table_open(table, NoLock);
	TupleDesc columns = CreateTupleDescCopy(RelationGetDescr(relation));
	table_close(relation, NoLock);
	rel->fdw_private = new (palloc(sizeof(RemoteRel))) RemoteRel{table, rel->userid, columns, SpecialColumns(columns)};
	rel->tuples = is_joined(root) ? std::max(counted_points(table, rel->userid), kLeastPoints) : kAssumedPoints;
	set_baserel_size_estimates(root, rel);
}

/* The relation's expression for a key of the query, if that is sorted by its type's usual order. */
Expr *sorted_expression(PlannerInfo *root, const RelOptInfo *rel, int place)
{
	const PathKey *key =
		place < list_length(root->query_pathkeys) ? list_nth_node(PathKey, root->query_pathkeys, place) : nullptr;
	Expr *found = nullptr;
	const auto is_usual = [&](Expr *member) {
		found = member;
		return lookup_type_cache(exprType(reinterpret_cast<Node *>(member)), TYPECACHE_BTREE_OPFAMILY)->btree_opf ==
			   key->pk_opfamily;
	};
	return key && !key->pk_eclass->ec_has_volatile && pg::find_class_member(key->pk_eclass, rel, is_usual) ? found
																										   : nullptr;
}

bool has_distance_operator(Node *node, void *)
{
	return node && ((IsA(node, OpExpr) && rows::is_among(get_opname(castNode(OpExpr, node)->opno), rows::kDistances)) ||
					pg::walk_expression(node, has_distance_operator, nullptr));
}

class TablePaths {
public:
	TablePaths(PlannerInfo *root, RelOptInfo *rel)
		: root_(root), rel_(rel), parts_(root, {rel}, rel->baserestrictinfo),
		  lateral_(get_baserel_parampathinfo(root, rel, rel->lateral_relids)),
		  first_key_(sorted_expression(root, rel, 0))
	{
	}

	void add_all()
	{
		remote_of(rel_).has_local_conditions = parts_.local != NIL;
		const List *joins = key_joins(root_, rel_);
		add_lookups(joins);
		const bool has_id_order = add_scan(nullptr);
		if (has_id_order || !add_first_rows())
			add_search(nullptr);
		if (const std::optional<JoinList> list = parts_.ids ? std::nullopt : join_list(root_, rel_, joins);
			list && SentParts(root_, {.rel = rel_, .join_keys = list->condition}, rel_->baserestrictinfo).has_choice) {
			add_scan(&*list);
			add_search(&*list);
		}
	}

private:
	double tested_cost(bool names_ids) const { return names_ids ? 0 : rel_->tuples * kTestedRowCost; }

	static void apply(const JoinList &list, Path *path)
	{
		path->rows = clamp_row_est(path->rows * list.share);
		path->startup_cost += list.plan->startup_cost;
		path->total_cost += list.plan->startup_cost;
	}

	/* Returns whether it has the query's order. */
	bool add_scan(const JoinList *list)
	{
		const PathKey *key = first_key_ && is_id(rel_, first_key_) && !remote_of(rel_).special.key
								 ? linitial_node(PathKey, root_->query_pathkeys)
								 : nullptr;
		const bool descends = key != nullptr && !pg::sorts_ascending(key) && remote_of(rel_).takes_new_reads();
		const ReadChoice choice = {.rel = rel_,
								   .kind = descends ? rows::Read::kScanDown : rows::Read::kScan,
								   .join_keys = list ? list->condition : nullptr};
		Path &path = new_path(rel_, choice, lateral_, kRequestCost, 0)->path;
		List *sent = parts_.id_test ? lcons(parts_.id_test, list_copy(parts_.tests)) : parts_.tests;
		const double fetched = rel_->tuples * (list ? list->share : 1) *
							   clauselist_selectivity(root_, sent, static_cast<int>(rel_->relid), JOIN_INNER, nullptr);
		const bool names_ids =
			parts_.ids || (list && is_id(rel_, linitial(castNode(ScalarArrayOpExpr, list->condition)->args)));
		path.total_cost += (tested_cost(names_ids) + fetched * kFetchedRowCost) * cpu_tuple_cost;
		if (key && (descends || pg::sorts_ascending(key)))
			path.pathkeys = list_make1(linitial(root_->query_pathkeys));
		if (list)
			apply(*list, &path);
		const bool is_ordered = path.pathkeys != NIL;
		add_path(rel_, &path);
		return is_ordered;
	}

	/* One request for each outer row. A payload's field may lack an index. */
	void add_lookups(const List *joins)
	{
		ListCell *cell;
		foreach (cell, joins) {
			RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
			Relids outer = bms_difference(bms_union(condition->clause_relids, rel_->lateral_relids), rel_->relids);
			const SentParts parts(root_, {rel_}, list_make1(condition));
			if (!bms_is_empty(outer) && (parts.ids || (parts.tests && condition->mergeopfamilies)))
				add_path(rel_, &new_path(rel_, {rel_}, get_baserel_parampathinfo(root_, rel_, outer),
										 kRequestCost + tested_cost(parts.ids != nullptr), kFetchedRowCost)
									->path);
		}
	}

	/* Whether nothing but the sort stands between the scan and a LIMIT. */
	bool has_only_sort_and_limit() const
	{
		const Query *query = root_->parse;
		auto *counts = reinterpret_cast<Node *>(list_make2(query->limitCount, query->limitOffset));
		return search::has_limit(query) && query->limitOption != LIMIT_OPTION_WITH_TIES &&
			   !contain_volatile_functions(counts) && !contain_subplans(counts) && rel_->reloptkind == RELOPT_BASEREL &&
			   bms_membership(root_->all_baserels) == BMS_SINGLETON && !query->groupClause && !query->groupingSets &&
			   !query->distinctClause && !query->hasAggs && !query->hasWindowFuncs && !query->hasTargetSRFs &&
			   !root_->hasHavingQual;
	}

	/* The path has no order. It gives the first rows of each shard, which the plan then sorts. */
	bool add_first_rows()
	{
		constexpr double kUsualShards = 4, kUsualLimit = 100;
		if (!first_key_ || parts_.local || has_distance_operator(reinterpret_cast<Node *>(first_key_), nullptr) ||
			!has_only_sort_and_limit())
			return false;
		ReadChoice choice{rel_, rows::Read::kFirst};
		for (int i = 0; i < list_length(root_->query_pathkeys); i++)
			if (Expr *key = sorted_expression(root_, rel_, i))
				choice.orders = lappend(choice.orders, key);
			else
				return false;
		if (const SentParts parts(root_, choice, rel_->baserestrictinfo); !parts.has_choice || parts.local)
			return false;
		Path &path = new_path(rel_, choice, lateral_, kRequestCost / 2, 0)->path;
		path.rows = std::min(path.rows, kUsualShards * (root_->limit_tuples > 0 ? root_->limit_tuples : kUsualLimit));
		add_path(rel_, &path);
		return true;
	}

	/* The shards compute an order also for rows that a local condition rejects. Its error could even show a row that
	 * a policy hides. */
	bool suits_any_row(Expr *order) const
	{
		if (search::hides_rows(root_))
			return IsA(order, OpExpr) && IsA(linitial(castNode(OpExpr, order)->args), Var) &&
				   !bms_overlap(rel_->relids,
								pull_varnos(root_, static_cast<Node *>(llast(castNode(OpExpr, order)->args))));
		return TreeWriter(root_, rel_).add(order, TreeUse::kOrder, false);
	}

	/* By the rules of Vector Search, since the shards may use a graph. */
	void add_search(const JoinList *list)
	{
		if (!first_key_ || exprType(reinterpret_cast<Node *>(first_key_)) != FLOAT8OID)
			return;
		search::order_by_window_of_rank(root_);
		if (search::is_missed_by_joins(root_, rel_) || search::aggregates_all_rows(root_) || search::cutoff_of(root_) ||
			!search::reads_first_rows(root_) || search::would_lose_late_rows(root_))
			return;
		const ReadChoice choice{rel_, rows::Read::kNearest, first_key_, list ? list->condition : nullptr};
		const SentParts parts(root_, choice, rel_->baserestrictinfo);
		if (!parts.has_choice || (parts.local && !suits_any_row(first_key_)))
			return;
		ForeignPath *path = new_path(rel_, choice, lateral_, kSearchCost, kSearchedRowCost * (list ? list->share : 1));
		path->path.pathkeys = list_make1(linitial(root_->query_pathkeys));
		linitial(path->fdw_private) = search::remote_search_mark(parts.local != NIL || rel_->lateral_relids);
		if (list)
			apply(*list, &path->path);
		add_path(rel_, &path->path);
	}

	PlannerInfo *root_;
	RelOptInfo *rel_;
	const SentParts parts_; /* of a plain scan */
	ParamPathInfo *lateral_;
	Expr *first_key_;
};

} /* namespace */

/* The first place of fdw_private belongs to search/plan/late_rows.h. */
ForeignPath *new_path(RelOptInfo *rel, const ReadChoice &choice, ParamPathInfo *outer, double startup, double each_row)
{
	ForeignPath *foreign = makeNode(ForeignPath);
	foreign->fdw_private = list_make2(nullptr, new (palloc(sizeof(ReadChoice))) ReadChoice(choice));
	Path &path = foreign->path;
	path.pathtype = T_ForeignScan;
	path.parent = rel;
	path.pathtarget = rel->reltarget;
	path.param_info = outer;
	path.rows = clamp_row_est(outer ? outer->ppi_rows : rel->rows);
	path.startup_cost = startup * cpu_tuple_cost;
	path.total_cost = (startup + path.rows * each_row) * cpu_tuple_cost;
	return foreign;
}

const ReadChoice &choice_of(const ForeignPath *path)
{
	return *static_cast<const ReadChoice *>(lsecond(path->fdw_private));
}

void add_planner_methods(FdwRoutine *routine)
{
	routine->GetForeignRelSize = estimate_size;
	routine->GetForeignPaths = [](PlannerInfo *root, RelOptInfo *rel, Oid) { TablePaths(root, rel).add_all(); };
	routine->GetForeignUpperPaths = add_group_paths;
	routine->GetForeignPlan = make_plan;
}

void mark_unique_id(const RangeTblEntry *entry, AttrNumber column, VariableStatData *statistics)
{
	/* The estimates of some indexes call this with `statistics` uninitialized. A foreign table has no index. */
	const RelOptInfo *rel = entry->relkind == RELKIND_FOREIGN_TABLE ? statistics->rel : nullptr;
	if (rel && IS_SIMPLE_REL(rel) && rel->fdwroutine && rel->fdwroutine->GetForeignRelSize == estimate_size &&
		rel->fdw_private && column == remote_of(rel).special.id)
		statistics->isunique = true;
}

} /* namespace vecext::foreign */
