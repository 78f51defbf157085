/*
 * optimizers.cpp: see optimizers.h.
 */
#include "collection/metadata/optimizers.h"

#include <algorithm>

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

/* Qdrant vacuums no segment with fewer points than the minimum, and so none with fewer deleted ones than `rows`. */
std::optional<VacuumThreshold> vacuum_threshold(const model::CollectionConfig &config)
{
	const model::OptimizersConfig usual;
	const double share = overwritten.deleted_threshold.value_or(config.optimizers.deleted_threshold);
	const uint64_t least = overwritten.vacuum_min_vector_number.value_or(config.optimizers.vacuum_min_vector_number);
	if (share == usual.deleted_threshold && least == usual.vacuum_min_vector_number)
		return std::nullopt;
	return VacuumThreshold{share,
						   static_cast<uint64_t>(std::clamp<double>(share * static_cast<double>(least), 0, INT32_MAX))};
}

std::vector<std::string> ignored_options(const model::CollectionConfig &config, bool in_cluster)
{
	constexpr char kOneTable[] = "a shard is one table, and has no segments";
	constexpr char kNoJournal[] = "only a cluster keeps a journal for its replicas";
	const model::OptimizersConfig &optimizers = config.optimizers, usual;
	const model::WalConfig usual_wal;
	std::vector<std::string> warnings;
	const auto warn = [&](const std::string &option, const char *reason) {
		warnings.push_back("The `" + option + "` option is ignored, because " + reason + ".");
	};
	if (optimizers.memmap_threshold.value_or(0) > 0)
		warn("optimizers_config.memmap_threshold", "only `memory` and `on_disk` decide where vectors are kept");
	if (optimizers.default_segment_number > 1)
		warn("optimizers_config.default_segment_number", kOneTable);
	if (optimizers.max_segment_size.value_or(0) > 0)
		warn("optimizers_config.max_segment_size", kOneTable);
	if (optimizers.flush_interval_sec != usual.flush_interval_sec)
		warn("optimizers_config.flush_interval_sec", "each update is committed before its answer");
	if (config.wal.wal_segments_ahead != usual_wal.wal_segments_ahead)
		warn("wal_config.wal_segments_ahead", "all collections share PostgreSQL's log");
	if (!in_cluster && config.wal.wal_capacity_mb != usual_wal.wal_capacity_mb)
		warn("wal_config.wal_capacity_mb", kNoJournal);
	if (!in_cluster && config.wal.wal_retain_closed != usual_wal.wal_retain_closed)
		warn("wal_config.wal_retain_closed", kNoJournal);
	return warnings;
}

} /* namespace vecext::collection */
