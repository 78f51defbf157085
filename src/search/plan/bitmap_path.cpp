/*
 * bitmap_path.cpp: see bitmap_path.h.
 */
#include <algorithm>

#include "search/plan/bitmap_path.h"

extern "C" {
#include "optimizer/cost.h"
}

namespace vecext::search {

namespace {

BitmapHeapPath *cheapest_bitmap(List *paths)
{
	BitmapHeapPath *cheapest = nullptr;
	ListCell *cell;
	foreach (cell, paths) {
		auto *path = static_cast<Path *>(lfirst(cell));
		if (IsA(path, BitmapHeapPath) && PATH_REQ_OUTER(path) == nullptr &&
			(cheapest == nullptr || path->total_cost < cheapest->path.total_cost))
			cheapest = reinterpret_cast<BitmapHeapPath *>(path);
	}
	return cheapest;
}

/* One that the planner has kept. A copy: it is freed when a better path comes. */
BitmapHeapPath *known_bitmap_path(const RelOptInfo *rel)
{
	const BitmapHeapPath *known = cheapest_bitmap(rel->pathlist);
	if (known == nullptr)
		return nullptr;
	BitmapHeapPath *copy = makeNode(BitmapHeapPath);
	*copy = *known;
	return copy;
}

/* The indexes that can give a bitmap. */
List *bitmap_indexes(const RelOptInfo *rel)
{
	List *indexes = NIL;
	ListCell *cell;
	foreach (cell, rel->indexlist)
		if (static_cast<const IndexOptInfo *>(lfirst(cell))->amhasgetbitmap)
			indexes = lappend(indexes, lfirst(cell));
	return indexes;
}

bool has_parameter(Node *node, void *context)
{
	return node != nullptr && (IsA(node, Param) || pg::walk_expression(node, has_parameter, context));
}

/* Whether the rows that pass were estimated for the values asked for, not for average
 * ones, as in a generic plan. */
bool knows_values(const RelOptInfo *rel)
{
	ListCell *cell;
	foreach (cell, rel->baserestrictinfo)
		if (has_parameter(reinterpret_cast<Node *>(static_cast<RestrictInfo *>(lfirst(cell))->clause), nullptr))
			return false;
	return true;
}

/* Whether a bitmap could be of use. Making one of much of a large table takes as long
 * as reading the table, and longer than what a walk saves by asking it; and planning
 * and starting what makes it is a tenth of a query that needs none. */
bool is_bitmap_of_use(const RelOptInfo *rel)
{
	constexpr double kMuch = 0.4, kManyRows = 50000;
	return rel->rows < kManyRows || rel->rows < rel->tuples * kMuch || !knows_values(rel);
}

} /* namespace */

BitmapHeapPath *bitmap_path(PlannerInfo *root, RelOptInfo *rel)
{
	if (!enable_bitmapscan || rel->baserestrictinfo == NIL || !is_bitmap_of_use(rel))
		return nullptr;
	if (BitmapHeapPath *known = known_bitmap_path(rel))
		return known;
	List *const paths = rel->pathlist, *const partial_paths = rel->partial_pathlist, *const indexes = rel->indexlist;
	const bool indexscan = enable_indexscan, indexonlyscan = enable_indexonlyscan;
	BitmapHeapPath *volatile found = nullptr;
	PG_TRY();
	{
		rel->pathlist = rel->partial_pathlist = NIL;
		rel->indexlist = bitmap_indexes(rel);
		enable_indexscan = enable_indexonlyscan = false;
		create_index_paths(root, rel);
		found = cheapest_bitmap(rel->pathlist);
	}
	PG_FINALLY();
	{
		enable_indexscan = indexscan;
		enable_indexonlyscan = indexonlyscan;
		rel->pathlist = paths;
		rel->indexlist = indexes;
		rel->partial_pathlist = partial_paths;
	}
	PG_END_TRY();
	return found;
}

double bitmap_rows(const RelOptInfo *rel, const BitmapHeapPath *bitmap)
{
	if (bitmap == nullptr)
		return -1;
	Cost cost;
	Selectivity selectivity;
	cost_bitmap_tree_node(bitmap->bitmapqual, &cost, &selectivity);
	return std::max(selectivity * rel->tuples, 1.0);
}

} /* namespace vecext::search */
