/*
 * reports.h: a collection's counts, sizes and status.
 *
 * Only full_info() asks other peers. The others describe the local shards, so that metrics and
 * telemetry work while a peer is down.
 */
#pragma once

#include "collection/index_builds.h"
#include "collection/limits/filter_indexes.h"
#include "collection/state.h"
#include "collection/usage_meter.h"

namespace vecext::collection {

/* These read the tables, so call them through Collection::with_state(). */
model::CollectionInfo full_info(const State &state, const IndexBuilds &builds, const UsageMeter &usage);
model::StorageSizes storage_sizes(const State &state, postgres::Pool &pool);

/* Without payload_schema. Asks PostgreSQL nothing. */
model::CollectionInfo local_info(const State &state, const IndexBuilds &builds, const UsageMeter &usage);
std::vector<model::LocalShardInfo> local_shards(const State &state);
model::Optimizations optimizations(const State &state, const IndexBuilds &builds, postgres::Pool &pool);

/* The indexes that would speed these filters up. */
UnindexedTypes unindexed_fields(const State &state, const std::vector<const model::Filter *> &filters);

} /* namespace vecext::collection */
