/*
 * figures.h: what the metrics say about the source, and about all subscriptions of this node's database.
 */
#pragma once

#include "model/database_figures.h"
#include "postgres/pool.h"

namespace vecext::source {

/* Any role may read them. Throws model::Error. */
model::SubscriptionFigures read_figures(postgres::Pool &pool, model::Deadline deadline);

} /* namespace vecext::source */
