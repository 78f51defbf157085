/*
 * volatile_conditions.cpp: see volatile_conditions.h.
 */
#include <algorithm>
#include <limits>

#include "search/plan/volatile_conditions.h"

#include "search/plan/query_level.h"

namespace vecext::search {

List *volatile_conditions(PlannerInfo *root, const List *conditions)
{
	List *found = NIL;
	Index level = std::numeric_limits<Index>::max();
	ListCell *cell;
	foreach (cell, conditions) {
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		if (!is_volatile(root, condition->clause))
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

} /* namespace vecext::search */
