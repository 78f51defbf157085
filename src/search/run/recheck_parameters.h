/*
 * recheck_parameters.h: keeps a recheck after a lock wait from using the parameters of an earlier one.
 *
 * Rechecks run in a second executor. Before each, EvalPlanQualBegin() overwrites all its parameters with those of the
 * statement's executor. That goes wrong in two ways:
 *
 * - It marks none of them as changed. A list, a bitmap or a hashed subplan would serve an outer row that it was not
 *   made for.
 * - It also overwrites the results of init plans that only the rechecks have run, with values that were never set.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* For the rescan of a node in that executor. All init plans below it run again when they are needed. Returns whether
 * it has added parameters to node->chgParam, which the caller must pass on. */
bool renew_for_recheck(PlanState *node);

} /* namespace vecext::search */
