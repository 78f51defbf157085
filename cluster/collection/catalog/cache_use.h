/*
 * cache_use.h: how often PostgreSQL finds its pages in memory, and how large the packed copies are.
 */
#pragma once

#include "model/cache_figures.h"
#include "postgres/pool.h"

namespace vecext::collection {

/* Leaves `resident_bytes` unset. Throws what the pool throws. */
model::CacheFigures read_cache_use(postgres::Pool &pool, model::Deadline deadline);

} /* namespace vecext::collection */
