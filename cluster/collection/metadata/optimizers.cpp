/*
 * optimizers.cpp: see optimizers.h.
 */
#include "collection/metadata/optimizers.h"

namespace vecext::collection {

namespace {

model::OptimizersOverwrite overwritten;

} /* namespace */

void overwrite_optimizers(const model::OptimizersOverwrite &overwrite)
{
	overwritten = overwrite;
}

std::optional<uint64_t> indexing_threshold(const model::CollectionConfig &config)
{
	return overwritten.indexing_threshold ? overwritten.indexing_threshold : config.optimizers.indexing_threshold;
}

bool is_indexing_paused(const model::CollectionConfig &config)
{
	return overwritten.max_optimization_threads.value_or(config.optimizers.max_optimization_threads.value_or(1)) == 0;
}

std::vector<std::string> ignored_optimizer_options(const model::OptimizersConfig &config)
{
	const model::OptimizersConfig usual;
	std::vector<std::string> warnings;
	const auto warn = [&](const std::string &option, const char *reason) {
		warnings.push_back("The `optimizers_config." + option + "` option is ignored, because " + reason + ".");
	};
	if (config.prevent_unoptimized.value_or(false))
		warn("prevent_unoptimized", "points are always visible at once");
	if (config.deleted_threshold != usual.deleted_threshold)
		warn("deleted_threshold", "PostgreSQL's autovacuum removes deleted points");
	if (config.vacuum_min_vector_number != usual.vacuum_min_vector_number)
		warn("vacuum_min_vector_number", "PostgreSQL's autovacuum removes deleted points");
	if (config.memmap_threshold.value_or(0) > 0)
		warn("memmap_threshold", "only `memory` and `on_disk` decide where vectors are kept");
	return warnings;
}

} /* namespace vecext::collection */
