/*
 * row_test.h: runs a condition on rows, and computes its stable operand only once in each scan.
 *
 * A policy is often `tenant = current_setting(...)::int`. PostgreSQL computes the right side for each row, which costs
 * far more than the comparison. Here that happens at the first row that is tested, so no error is new.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* As ExecInitQual(). The operand is computed again when *rescans has changed, as an index scan does it. */
ExprState *init_row_test(List *conditions, PlanState *scan, const uint64 *rescans);

} /* namespace vecext::search */
