/* cpu.cpp: see cpu.h. */
#include "config/cpu.h"

#include <algorithm>

#include "model/text.h"

namespace vecext::config {

namespace {

constexpr int kMostThreads = 1024; /* PostgreSQL's limit */

uint32_t limit_of(const Reader &reader, const std::string &key)
{
	std::optional<uint32_t> limit;
	reader.read(key, limit);
	return limit.value_or(0);
}

/* Charts fill it from a pod's limit, such as "500m". Qdrant starts with that too. */
void read_cores(const char *const *environment, Loaded &loaded)
{
	const std::string text = variable_of(environment, "QDRANT_NUM_CPUS").value_or("");
	if (const auto cores = model::parse_number<uint32_t>(text))
		loaded.settings.storage.cpu.cores = *cores;
	else if (!text.empty())
		loaded.warnings.push_back("QDRANT_NUM_CPUS is ignored: \"" + text + "\" is not a whole number of cores");
}

void read_build_threads(Layers &layers, Loaded &loaded)
{
	const std::string key = "storage.performance.optimizer_cpu_budget";
	const Value *value = layers.find(key);
	if (!value || value->is_unset())
		return;
	const auto threads = model::parse_number<int32_t>(value->text);
	if (!threads)
		Reader::refuse(key, *value, "an integer");
	loaded.settings.storage.cpu.build_threads = *threads;
	const PostgresSettings &postgres = loaded.settings.postgres;
	if (*threads != 0 && !postgres.url.empty())
		loaded.warnings.push_back(key +
								  " is ignored: set max_parallel_maintenance_workers in the server of postgres.url");
	else if (*threads != 0 && postgres.settings.contains("max_parallel_maintenance_workers"))
		loaded.warnings.push_back(key + " is ignored, because postgres.settings has max_parallel_maintenance_workers");
}

void read_overwrite(Layers &layers, model::OptimizersOverwrite &out)
{
	const Reader reader(layers);
	const std::string at = "storage.optimizers_overwrite.";
	reader.read(at + "indexing_threshold", out.indexing_threshold);
	reader.read(at + "indexing_threshold_kb", out.indexing_threshold);
	reader.read(at + "deleted_threshold", out.deleted_threshold, 0.0, 1.0);
	reader.read(at + "vacuum_min_vector_number", out.vacuum_min_vector_number);
	if (const Value *threads = layers.find(at + "max_optimization_threads"); threads && threads->text == "auto")
		out.max_optimization_threads = 1;
	else
		reader.read(at + "max_optimization_threads", out.max_optimization_threads);
}

} /* namespace */

void read_cpu_limits(Layers &layers, const char *const *environment, Loaded &loaded)
{
	StorageSettings &storage = loaded.settings.storage;
	storage.cpu.searches = limit_of(Reader(layers), "storage.performance.max_search_threads");
	storage.cpu.updates = limit_of(Reader(layers), "storage.performance.update_rate_limit");
	read_cores(environment, loaded);
	read_build_threads(layers, loaded);
	read_overwrite(layers, storage.optimizers_overwrite);
	if (storage.recovery_mode) /* a build may be the trouble that it is to recover from */
		storage.optimizers_overwrite.max_optimization_threads = 0;
}

std::optional<int> maintenance_workers(const CpuSettings &cpu, int cores)
{
	if (cpu.build_threads != 0)
		return std::clamp(cpu.build_threads + (cpu.build_threads < 0 ? cores : 0), 1, kMostThreads) - 1;
	return cpu.cores > 0 ? std::optional(cores / 2) : std::nullopt;
}

} /* namespace vecext::config */
