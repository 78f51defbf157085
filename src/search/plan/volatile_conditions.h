/*
 * volatile_conditions.h: which conditions a search must not test, because they may have side
 * effects. search/run/volatile_quals.h tests them instead.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* The RestrictInfos among `conditions` that a search must not test. These
 * are the volatile ones, and those that must not see a row before one of them has passed it. */
List *volatile_conditions(PlannerInfo *root, const List *conditions);

} /* namespace vecext::search */
