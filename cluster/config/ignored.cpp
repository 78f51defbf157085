/* ignored.cpp: see ignored.h. docs/reference/configuration.md lists the same keys. */
#include "config/ignored.h"

#include <algorithm>

#include "config/reader.h"

namespace vecext::config {

namespace {

constexpr char kLacking[] = "this version of vecextd lacks the feature";
constexpr char kEtcd[] = "etcd runs the consensus";
constexpr char kFiles[] = "PostgreSQL reads and writes the files; see postgres.settings";
constexpr char kVacuum[] = "PostgreSQL's autovacuum removes deleted points; see postgres.settings";
constexpr char kNoSegments[] = "a shard is one table, and has no segments";
constexpr char kNoJournal[] = "only a cluster keeps a journal for its replicas";
constexpr char kNoLoading[] = "the start loads no points; see storage.recovery_mode";
constexpr char kOneBuild[] = "indexes are built one at a time; see storage.performance.optimizer_cpu_budget";
constexpr char kOneUpdate[] = "a shard applies one update at a time; see storage.performance.update_rate_limit";

struct IgnoredKey {
	std::string_view key;         /* one that ends in "." stands for all below it */
	const char *usual = "";       /* Qdrant's default */
	const char *reason = nullptr; /* null: every value does here what it does in Qdrant */
};

/* The first that fits counts. */
constexpr IgnoredKey kIgnoredKeys[] = {
	{"telemetry_disabled"}, /* nothing is ever sent anywhere */
	{"cluster.consensus.compact_wal_entries", "128", kEtcd},
	{"cluster.consensus.max_message_queue_size", "100", kEtcd},
	{"cluster.consensus.message_timeout_ticks", "10", kEtcd},
	{"cluster."}, /* this and the next on a single node; see cluster.cpp */
	{"service.enforce_internal_auth"},
	{"logger.span_events", "", kLacking},
	{"logger.on_disk.buffer_size_bytes", "", kLacking},
	{"storage.update_concurrency", "", kOneUpdate},
	{"storage.update_queue_size", "200", kOneUpdate},
	{"storage.handle_collection_load_errors", "false", kNoLoading},
	{"storage.mmap_advice", "random", kFiles},
	{"storage.hnsw_global_config.healing_threshold", "0.3", kVacuum},
	{"storage.performance.async_scorer", "false", kFiles},
	{"storage.performance.io_uring", "disabled", kFiles},
	{"storage.performance.max_concurrent_collection_loads", "1", kNoLoading},
	{"storage.performance.max_concurrent_shard_loads", "1", kNoLoading},
	{"storage.performance.max_concurrent_segment_loads", "8", kNoLoading},
	{"storage.performance.optimizer_io_budget", "0", kOneBuild},
	{"storage.performance.max_optimization_threads", "0", kOneBuild},
	{"storage.performance.max_optimization_runtime_threads", "0", kOneBuild},
	{"storage.optimizers.default_segment_number", "0", kNoSegments},
	{"storage.optimizers.max_segment_size", "", kNoSegments},
	{"storage.optimizers.memmap_threshold", "0", kNoSegments},
	{"storage.optimizers.flush_interval_sec", "5", kFiles},
	{"storage.wal.wal_capacity_mb", "32", kNoJournal},
	{"storage.wal.wal_segments_ahead", "0", kFiles},
	{"storage.wal.wal_retain_closed", "1", kNoJournal},
	{"gpu.devices", "", kLacking},
	{"gpu.force_half_precision", "false", kLacking},
	{"gpu.groups_count", "512", kLacking},
	{"gpu.parallel_indexes", "1", kLacking},
	{"feature_flags.", "false", kLacking},
	{"debugger.", "", kLacking},
};

/* They may be given as null. */
constexpr std::string_view kOptionalSections[] = {"audit", "debugger",  "feature_flags",
												  "gpu",   "inference", "storage.optimizers_overwrite"};

/* An option of the optimizers has up to four names. */
std::string main_name(std::string key)
{
	constexpr std::string_view kOverwrite = "storage.optimizers_overwrite.", kUnit = "_kb";
	if (key.starts_with(kOverwrite))
		key.replace(0, kOverwrite.size(), "storage.optimizers.");
	if (key.ends_with(kUnit))
		key.resize(key.size() - kUnit.size());
	return key;
}

const IgnoredKey *find_ignored(const std::string &key)
{
	const std::string name = main_name(key);
	for (const IgnoredKey &known : kIgnoredKeys)
		if (name == known.key || (known.key.ends_with('.') && name.starts_with(known.key)))
			return &known;
	return nullptr;
}

/* "" for none. */
std::string warning_about(const std::string &key, const Value &value, const Settings &settings)
{
	if (const IgnoredKey *known = find_ignored(key)) {
		if (known->reason == kNoJournal && settings.cluster.enabled)
			return "";
		const bool is_usual =
			value.is_unset() || (value.kind == Value::kScalar && Reader::same_word(value.text, known->usual));
		return is_usual || !known->reason ? "" : key + " is ignored: " + known->reason;
	}
	const bool is_empty_section = value.is_unset() && std::ranges::count(kOptionalSections, key) > 0;
	return value.seen || is_empty_section ? "" : "unknown setting " + key + " is ignored";
}

} /* namespace */

bool has_no_effect(const std::string &key)
{
	return find_ignored(key) != nullptr;
}

void warn_of_ignored(const Layers &layers, const char *const *environment, Loaded &loaded)
{
	for (const auto &entry : layers.values())
		if (const std::string warning = warning_about(entry.first, entry.second, loaded.settings); !warning.empty())
			loaded.warnings.push_back(entry.second.source + ": " + warning);
	if (variable_of(environment, "QDRANT_ALLOW_RECOVERY_MODE") == "true")
		loaded.warnings.push_back(std::string("QDRANT_ALLOW_RECOVERY_MODE is ignored: ") + kNoLoading);
}

} /* namespace vecext::config */
