/*
 * optimizers.h: what a collection's optimizers_config means on this node.
 */
#pragma once

#include "model/collection_config.h"

namespace vecext::collection {

/* For the whole process. Call it before any collection is opened. */
void overwrite_optimizers(const model::OptimizersOverwrite &overwrite);

std::optional<uint64_t> indexing_threshold(const model::CollectionConfig &config);
bool is_indexing_paused(const model::CollectionConfig &config);

/* Autovacuum begins when a table's dead rows exceed `rows` plus `share` of its live ones. */
struct VacuumThreshold {
	double share;
	uint64_t rows;
};

/* Unset with Qdrant's defaults, which leave the choice to PostgreSQL's settings. */
std::optional<VacuumThreshold> vacuum_threshold(const model::CollectionConfig &config);

/* A warning for each option that asks for something and has no effect. */
std::vector<std::string> ignored_options(const model::CollectionConfig &config, bool in_cluster);

} /* namespace vecext::collection */
