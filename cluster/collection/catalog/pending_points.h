/*
 * pending_points.h: how many points of each collection wait to be merged into its vector indexes.
 *
 * Of a shard with several indexes, the one that is furthest behind counts.
 */
#pragma once

#include "model/database_figures.h"
#include "postgres/pool.h"

namespace vecext::collection {

model::PendingPointCounts count_pending(postgres::Pool &pool, model::Deadline deadline);

} /* namespace vecext::collection */
