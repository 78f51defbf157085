/*
 * missed_rows.h: whether a statement can bear a row that a distance filter misses.
 *
 * It can if the miss only leaves rows out of the result, or changes a value that goes
 * straight to the client, such as a count. It cannot if the miss could add a row, decide
 * a condition, or change a value that is written.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Whether an outer join or an anti join of this level gives a row of its own where the
 * relation has none. */
bool is_missed_by_joins(const PlannerInfo *root, const RelOptInfo *rel);

/* Whether the statement can bear a missed row of the relation. False when in doubt. */
bool may_miss_rows(const PlannerInfo *root, const RelOptInfo *rel);

} /* namespace vecext::search */
