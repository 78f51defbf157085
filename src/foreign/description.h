/*
 * description.h: what the planner asks a foreign server about a collection. A session keeps the answers for a while.
 *
 * Neither function fails if the server does. The scan will raise that error.
 */
#pragma once

#include "foreign/options.h"

namespace vecext::foreign {

inline constexpr double kAssumedPoints = 1e6;

double counted_points(Oid table, Oid user);

/* Whether all its peers know version 2 of vecext/row_format.h. */
bool knows_new_reads(Oid table, Oid user);

/* After a server has refused that version. All statements are then planned again. */
void forget_new_reads();

} /* namespace vecext::foreign */
