/*
 * bitmap_path.cpp: see bitmap_path.h.
 */
#include <algorithm>
#include <utility>

#include "search/plan/bitmap_path.h"

extern "C" {
#include "catalog/pg_am_d.h"
#include "optimizer/cost.h"
#include "optimizer/pathnode.h"
#include "optimizer/restrictinfo.h"
#include "utils/selfuncs.h"
}

#include "candidates/source.h"
#include "search/plan/list_conditions.h"
#include "search/plan/query_level.h"
#include "search/plan/search_goal.h"

namespace vecext::search {

namespace {

/* PostgreSQL also offers all rows of an index that has the query's columns. */
bool leaves_out_rows(const BitmapHeapPath *bitmap)
{
	const auto *scan = reinterpret_cast<const IndexPath *>(bitmap->bitmapqual);
	return !IsA(scan, IndexPath) || scan->indexclauses != NIL || scan->indexinfo->indpred != NIL;
}

bool is_array_clause(const IndexClause *clause)
{
	return IsA(clause->rinfo->clause, ScalarArrayOpExpr);
}

/* Without a condition on its first column, a B-tree is read whole for each key of an array. The search would count only
 * the rows that it gives. */
bool rereads_an_index(Path *bitmap)
{
	ListCell *cell, *clause;
	foreach (cell, index_scans_of_path(bitmap)) {
		const IndexPath *scan = lfirst_node(IndexPath, cell);
		foreach (clause, scan->indexinfo->relam == BTREE_AM_OID ? scan->indexclauses : NIL)
			if (linitial_node(IndexClause, scan->indexclauses)->indexcol > 0 &&
				is_array_clause(lfirst_node(IndexClause, clause)))
				return true;
	}
	return false;
}

/* A scan tries each combination of the keys of its arrays. For one column, PostgreSQL 15 cannot even be cancelled
 * meanwhile. So each of those arrays gets a scan of its own. Returns the same path if it has none. */
Path *with_arrays_apart(PlannerInfo *root, Path *path)
{
	check_stack_depth();
	ListCell *cell, *other;
	if (!IsA(path, IndexPath)) {
		const bool is_and = IsA(path, BitmapAndPath);
		List *const parts =
			is_and ? castNode(BitmapAndPath, path)->bitmapquals : castNode(BitmapOrPath, path)->bitmapquals;
		List *apart = NIL;
		foreach (cell, parts)
			apart = lappend(apart, with_arrays_apart(root, static_cast<Path *>(lfirst(cell))));
		if (list_difference_ptr(apart, parts) == NIL)
			return path;
		return is_and ? &create_bitmap_and_path(root, path->parent, apart)->path
					  : &create_bitmap_or_path(root, path->parent, apart)->path;
	}
	const IndexPath *scan = castNode(IndexPath, path);
	foreach (cell, scan->indexclauses) {
		const IndexClause *clause = lfirst_node(IndexClause, cell);
		List *rivals = NIL;
		foreach (other, is_array_clause(clause) ? scan->indexclauses : NIL)
			if (auto *rival = lfirst_node(IndexClause, other);
				rival != clause && rival->indexcol == clause->indexcol && is_array_clause(rival))
				rivals = lappend(rivals, rival);
		if (rivals == NIL)
			continue;
		const auto without = [&](const List *clauses) {
			IndexPath *part =
				create_index_path(root, scan->indexinfo, list_difference_ptr(scan->indexclauses, clauses), NIL, NIL,
								  NIL, scan->indexscandir, false, PATH_REQ_OUTER(path), 1, false);
			return with_arrays_apart(root, &part->path);
		};
		return &create_bitmap_and_path(root, path->parent,
									   list_make2(without(rivals), without(list_make1(lfirst(cell)))))
					->path;
	}
	return path;
}

BitmapHeapPath *cheapest_bitmap(PlannerInfo *root, List *paths, Relids outer = nullptr)
{
	BitmapHeapPath *cheapest = nullptr;
	ListCell *cell;
	foreach (cell, paths) {
		auto *path = static_cast<Path *>(lfirst(cell));
		if (IsA(path, BitmapHeapPath) && bms_is_subset(PATH_REQ_OUTER(path), outer) &&
			leaves_out_rows(castNode(BitmapHeapPath, path)) && !rereads_an_index(path) &&
			(cheapest == nullptr || path->total_cost < cheapest->path.total_cost))
			cheapest = reinterpret_cast<BitmapHeapPath *>(path);
	}
	Path *const apart = cheapest != nullptr ? with_arrays_apart(root, cheapest->bitmapqual) : nullptr;
	if (cheapest == nullptr || apart == cheapest->bitmapqual)
		return cheapest;
	return create_bitmap_heap_path(root, apart->parent, apart, PATH_REQ_OUTER(&cheapest->path), 1, 0);
}

/* One that the planner has kept. A copy: it is freed when a better path comes. */
BitmapHeapPath *known_bitmap_path(PlannerInfo *root, const RelOptInfo *rel, const List *indexes)
{
	const BitmapHeapPath *known = cheapest_bitmap(root, rel->pathlist);
	if (known == nullptr)
		return nullptr;
	ListCell *cell;
	foreach (cell, index_scans_of_path(known->bitmapqual))
		if (!list_member_ptr(indexes, lfirst_node(IndexPath, cell)->indexinfo))
			return nullptr;
	BitmapHeapPath *copy = makeNode(BitmapHeapPath);
	*copy = *known;
	return copy;
}

bool has_overlap(PlannerInfo *root, IndexOptInfo *index)
{
	return has_node(extract_actual_clauses(index->indrestrictinfo, false), [&](Node *node) {
		return IsA(node, ScalarArrayOpExpr) ? is_overlap_operator(castNode(ScalarArrayOpExpr, node)->opno)
											: match_overlap(root, index, reinterpret_cast<Expr *>(node)) != nullptr;
	});
}

/* An inverted index needs a condition besides the served one. Without any, a partial one would offer all of its rows. */
List *bitmap_indexes(PlannerInfo *root, const RelOptInfo *rel, const RestrictInfo *served)
{
	List *indexes = NIL;
	ListCell *cell;
	foreach (cell, rel->indexlist) {
		IndexOptInfo *index = lfirst_node(IndexOptInfo, cell);
		if (served != nullptr && is_exact_inverted(index)) {
			index = static_cast<IndexOptInfo *>(memcpy(palloc(sizeof(IndexOptInfo)), index, sizeof(IndexOptInfo)));
			index->indrestrictinfo =
				list_delete_ptr(list_copy(index->indrestrictinfo), const_cast<RestrictInfo *>(served));
		}
		if (is_exact_inverted(index) ? has_overlap(root, index)
									 : index->amhasgetbitmap && !is_approximate_inverted(index))
			indexes = lappend(indexes, index);
	}
	return indexes;
}

/* Whether a bitmap could be of use. Making one of much of a large table takes as long
 * as reading the table, and longer than what a walk saves by asking it; and planning
 * and starting what makes it is a tenth of a query that needs none. */
bool is_bitmap_of_use(const RelOptInfo *rel)
{
	constexpr double kMuch = 0.4, kManyRows = 50000;
	return rel->rows < kManyRows || rel->rows < rel->tuples * kMuch || !knows_values(rel->baserestrictinfo);
}

/* The paths are made over copies of the indexes, which know the `added` conditions and can give only bitmaps. Turning
 * enable_indexscan off instead would also affect the functions that the planner calls for its estimates. */
BitmapHeapPath *new_bitmap_path(PlannerInfo *root, RelOptInfo *rel, const List *usable, const List *added = NIL,
								Relids outer = nullptr)
{
	List *const paths = std::exchange(rel->pathlist, NIL), *const partial = std::exchange(rel->partial_pathlist, NIL);
	List *const conditions = std::exchange(rel->baserestrictinfo, list_concat_copy(rel->baserestrictinfo, added));
	List *const indexes = std::exchange(rel->indexlist, NIL);
	ListCell *cell;
	foreach (cell, usable) {
		IndexOptInfo *index = makeNode(IndexOptInfo);
		*index = *lfirst_node(IndexOptInfo, cell);
		index->amhasgettuple = index->amcanparallel = false;
		index->indrestrictinfo = list_concat_copy(index->indrestrictinfo, added);
		rel->indexlist = lappend(rel->indexlist, index);
	}
	create_index_paths(root, rel);
	BitmapHeapPath *found = cheapest_bitmap(root, std::exchange(rel->pathlist, paths), outer);
	rel->partial_pathlist = partial;
	rel->baserestrictinfo = conditions;
	rel->indexlist = indexes;
	return found;
}

/* PostgreSQL leaves out a further index if it expects few rows without it. But @@ and && are dear to test on a row, so
 * their indexes always follow. The search reads them only if its count of the rows makes that worth it. */
BitmapHeapPath *with_overlaps(PlannerInfo *root, RelOptInfo *rel, const List *usable, BitmapHeapPath *bitmap)
{
	ListCell *cell, *scan;
	foreach (cell, bitmap != nullptr ? usable : NIL) {
		IndexOptInfo *index = lfirst_node(IndexOptInfo, cell);
		bool is_missing = is_exact_inverted(index);
		foreach (scan, is_missing ? index_scans_of_path(bitmap->bitmapqual) : NIL)
			is_missing &= lfirst_node(IndexPath, scan)->indexinfo->indexoid != index->indexoid;
		if (const BitmapHeapPath *own = is_missing ? new_bitmap_path(root, rel, list_make1(index)) : nullptr) {
			BitmapAndPath *both = create_bitmap_and_path(root, rel, list_make2(bitmap->bitmapqual, own->bitmapqual));
			bitmap = create_bitmap_heap_path(root, rel, &both->path, nullptr, 1, 0);
		}
	}
	return bitmap;
}

BitmapHeapPath *own_bitmap_path(PlannerInfo *root, RelOptInfo *rel, List *usable)
{
	if (rel->baserestrictinfo == NIL || !is_bitmap_of_use(rel))
		return nullptr;
	BitmapHeapPath *known = known_bitmap_path(root, rel, usable);
	return with_overlaps(root, rel, usable, known != nullptr ? known : new_bitmap_path(root, rel, usable));
}

/* One has the conditions that always hold. Each condition with a bypass is added to those in a bitmap of its own,
 * because any of them may be bypassed when the plan runs. */
void add_list_bitmaps(PlannerInfo *root, RelOptInfo *rel, List *usable, FilterPaths *paths)
{
	constexpr int kMostBitmaps = 6;
	const auto add_if_smaller = [&](const List *added, RestrictInfo *bypassable, BitmapHeapPath *rival) {
		BitmapHeapPath *found = with_overlaps(root, rel, usable, new_bitmap_path(root, rel, usable, added));
		if (found == nullptr || (rival != nullptr && bitmap_rows(rel, found) >= bitmap_rows(rel, rival)))
			return rival;
		paths->list_bitmaps = lappend(paths->list_bitmaps, found);
		paths->bypassable = lappend(paths->bypassable, bypassable);
		return found;
	};
	List *certain = NIL;
	ListCell *cell;
	foreach (cell, paths->lists)
		if (const auto &condition = *static_cast<const ListCondition *>(lfirst(cell)); !has_bypass(condition))
			certain = list_concat(certain, index_conditions(root, rel, condition));
	BitmapHeapPath *const rival = certain != NIL ? add_if_smaller(certain, nullptr, paths->bitmap) : paths->bitmap;
	foreach (cell, paths->lists) {
		const auto &condition = *static_cast<const ListCondition *>(lfirst(cell));
		const List *own = has_bypass(condition) ? index_conditions(root, rel, condition) : NIL;
		if (own != NIL && list_length(paths->list_bitmaps) < kMostBitmaps)
			add_if_smaller(list_concat_copy(certain, own), condition.given, rival);
	}
}

/* Whether a join bounds a column of the index from both sides. */
bool has_joined_window(const Path *bitmap)
{
	if (!IsA(bitmap, IndexPath))
		return false;
	int previous = -1;
	ListCell *cell;
	foreach (cell, reinterpret_cast<const IndexPath *>(bitmap)->indexclauses) {
		const IndexClause *clause = lfirst_node(IndexClause, cell);
		if (bms_membership(clause->rinfo->clause_relids) == BMS_MULTIPLE &&
			std::exchange(previous, clause->indexcol) == clause->indexcol)
			return true;
	}
	return false;
}

/* An intersection reads far more entries than it has rows, and the search judges a bitmap by its rows. */
BitmapHeapPath *by_one_joined_index(PlannerInfo *root, BitmapHeapPath *bitmap)
{
	if (!IsA(bitmap->bitmapqual, BitmapAndPath))
		return bitmap;
	ListCell *cell;
	foreach (cell, castNode(BitmapAndPath, bitmap->bitmapqual)->bitmapquals)
		if (auto *part = static_cast<Path *>(lfirst(cell)); part->param_info != nullptr)
			return create_bitmap_heap_path(root, part->parent, part, PATH_REQ_OUTER(part), 1, 0);
	return nullptr;
}

} /* namespace */

const FilterPaths *filter_paths(PlannerInfo *root, RelOptInfo *rel, const RestrictInfo *served, const JoinKeys &keys)
{
	auto *paths = static_cast<FilterPaths *>(palloc0(sizeof(FilterPaths)));
	paths->lists = list_conditions(root, rel);
	ListCell *cell;
	foreach (cell, keys.conditions)
		if (ListCondition *implied = implied_list_condition(root, rel, lfirst_node(RestrictInfo, cell))) {
			paths->implied = lappend(paths->implied, implied->given);
			paths->lists = lappend(paths->lists, implied);
		}
	paths->knows_all_joins = keys.are_complete && list_length(paths->implied) == list_length(keys.conditions);
	if (!enable_bitmapscan || (rel->baserestrictinfo == NIL && paths->implied == NIL))
		return paths;
	List *const usable = bitmap_indexes(root, rel, served);
	paths->bitmap = own_bitmap_path(root, rel, usable);
	add_list_bitmaps(root, rel, usable, paths);
	return paths;
}

/* Such a bitmap is made for each outer row. That does not pay for a condition like a.id < b.id. */
const FilterPaths *with_join_bitmap(PlannerInfo *root, RelOptInfo *rel, const RestrictInfo *served, Relids outer,
									const FilterPaths *own)
{
	constexpr double kMostShare = 0.2;
	BitmapHeapPath *joined =
		enable_bitmapscan ? new_bitmap_path(root, rel, bitmap_indexes(root, rel, served), NIL, outer) : nullptr;
	joined = joined != nullptr ? by_one_joined_index(root, joined) : nullptr;
	if (joined == nullptr ||
		bitmap_rows(rel, joined) > kMostShare * (own->bitmap != nullptr ? bitmap_rows(rel, own->bitmap) : rel->tuples))
		return own;
	auto *paths = candidates::create<FilterPaths>(*own);
	paths->bitmap = joined;
	return paths;
}

List *index_scans_of_path(Path *path)
{
	if (IsA(path, IndexPath))
		return list_make1(path);
	if (IsA(path, BitmapHeapPath))
		return index_scans_of_path(castNode(BitmapHeapPath, path)->bitmapqual);
	if (!IsA(path, BitmapAndPath) && !IsA(path, BitmapOrPath))
		return NIL;
	const List *parts = IsA(path, BitmapAndPath) ? castNode(BitmapAndPath, path)->bitmapquals
												 : castNode(BitmapOrPath, path)->bitmapquals;
	List *scans = NIL;
	ListCell *cell;
	foreach (cell, parts)
		scans = list_concat(scans, index_scans_of_path(static_cast<Path *>(lfirst(cell))));
	return scans;
}

double bitmap_rows(const RelOptInfo *rel, const BitmapHeapPath *bitmap)
{
	if (bitmap == nullptr)
		return -1;
	Cost cost;
	Selectivity selectivity;
	cost_bitmap_tree_node(bitmap->bitmapqual, &cost, &selectivity);
	/* PostgreSQL takes two unknown bounds for a narrow range, except in a join. */
	if (has_joined_window(bitmap->bitmapqual))
		selectivity *= DEFAULT_RANGE_INEQ_SEL / (DEFAULT_INEQ_SEL * DEFAULT_INEQ_SEL);
	return std::max(selectivity * rel->tuples, 1.0);
}

} /* namespace vecext::search */
