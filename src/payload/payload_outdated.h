/*
 * payload_outdated.h: keeps the planner from indexes that store results of version 0.1.0.
 *
 * Some payload functions have been corrected since. A partial index or an expression
 * index that calls one may therefore lack rows. ALTER EXTENSION UPDATE rebuilds these
 * indexes; until then they are maintained, but not read. Indexes of payload fields
 * need none of this, because their keys have versions (vecext/filter/field_index.h).
 */
#pragma once

#include "pg/compat.h"

namespace vecext::payload {

/* Whether an index with this expression or predicate must not be read. */
bool has_outdated_results(Node *expression);

/* Removes such indexes from the planner's list. */
void hide_outdated_indexes(RelOptInfo *rel);

} /* namespace vecext::payload */
