/*
 * load.cpp: the table of keys, in the order of docs/sidecar.md.
 */
#include "config/load.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string_view>

#include "config/cluster.h"
#include "config/layers.h"
#include "config/reader.h"

namespace vecext::config {

namespace {

constexpr uint64_t kUnbounded = std::numeric_limits<uint64_t>::max();

/* Keys of Qdrant's that change nothing here: PostgreSQL does that work, it is how
 * Qdrant's own storage is laid out, or the feature is missing. Accepted silently; one ending in "." stands
 * for all below it. */
constexpr std::array kWithoutEffect{
	"telemetry_disabled", /* nothing is ever sent anywhere */
	"logger.span_events",
	"logger.on_disk.buffer_size_bytes",
	"storage.snapshots_path",
	"storage.snapshots_config.",
	"storage.temp_path",
	"storage.low_memory_mode",
	"storage.update_concurrency",
	"storage.update_queue_size",
	"storage.node_type",
	"storage.performance.",
	"storage.optimizers_overwrite.",
	"storage.shard_transfer_method",
	"storage.handle_collection_load_errors",
	"storage.mmap_advice",
	"storage.hnsw_global_config.",
	"service.static_content_dir",
	"service.enable_static_content",
	"service.hide_jwt_dashboard",
	"service.hardware_reporting",
	"service.enable_snapshot_url_recovery",
	"cluster.", /* this and the next on a single node; see cluster.cpp */
	"service.enforce_internal_auth",
	"audit.",
	"inference",
	"inference.",
	"gpu",
	"gpu.",
	"feature_flags",
	"feature_flags.",
	"debugger",
	"debugger.",
};

/* Of those, what somebody who sets it counts on: ignored, but not silently. With the
 * value that asks for nothing. */
struct Missing {
	std::string_view key;
	const char *harmless;
};
constexpr std::array kMissing{
	Missing{"audit.enabled", "false"},
	Missing{"gpu.indexing", "false"},
	Missing{"inference", ""},
	Missing{"inference.", ""},
	Missing{"service.hardware_reporting", "false"},
	Missing{"storage.node_type", "Normal"},
	Missing{"storage.optimizers_overwrite.", ""},
	Missing{"storage.performance.update_rate_limit", ""},
	Missing{"storage.snapshots_config.snapshots_storage", "local"},
};

bool covers(std::string_view known, std::string_view key)
{
	return key == known || (known.ends_with('.') && key.starts_with(known));
}

bool has_no_effect(const std::string &key)
{
	return std::any_of(kWithoutEffect.begin(), kWithoutEffect.end(),
					   [&](std::string_view known) { return covers(known, key); });
}

bool is_missed(const std::string &key, const Value &value)
{
	if (value.kind == Value::kNull || (value.kind == Value::kScalar && value.text.empty()))
		return false;
	return std::any_of(kMissing.begin(), kMissing.end(), [&](const Missing &missing) {
		return covers(missing.key, key) && !Reader::same_word(value.text, missing.harmless);
	});
}

void read_format(const Reader &reader, const std::string &key, LogFormat &format)
{
	reader.read_word(key, format, {{"text", LogFormat::kText}, {"json", LogFormat::kJson}});
}

void read_logger(const Reader &reader, LoggerSettings &logger)
{
	reader.read("log_level", logger.log_level);
	reader.read("logger.log_level", logger.log_level);
	read_format(reader, "logger.format", logger.format);
	bool color = false;
	if (reader.read_word("logger.color", color, {{"true", true}, {"false", false}, {"auto", false}}))
		logger.color = color;
	reader.read("logger.on_disk.enabled", logger.on_disk.enabled);
	reader.read("logger.on_disk.log_file", logger.on_disk.log_file);
	reader.read("logger.on_disk.log_level", logger.on_disk.log_level);
	read_format(reader, "logger.on_disk.format", logger.on_disk.format);
	if (logger.on_disk.enabled && logger.on_disk.log_file.empty())
		throw ConfigError("logger.on_disk.enabled needs logger.on_disk.log_file");
}

void read_memory(const Reader &reader, const std::string &key, std::optional<model::Memory> &memory)
{
	model::Memory word{};
	if (reader.read_word(
			key, word,
			{{"cold", model::Memory::kCold}, {"cached", model::Memory::kCached}, {"pinned", model::Memory::kPinned}}))
		memory = word;
}

/* Of vectors and payloads, which the API does not let be pinned either. */
std::optional<model::Memory> storage_memory(const Reader &reader, const std::string &key)
{
	model::Memory word{};
	if (reader.read_word(key, word, {{"cold", model::Memory::kCold}, {"cached", model::Memory::kCached}}))
		return word;
	return std::nullopt;
}

void read_optimizers(const Reader &reader, model::OptimizersConfig &out)
{
	const std::string at = "storage.optimizers.";
	reader.read(at + "deleted_threshold", out.deleted_threshold, 0.0, 1.0);
	reader.read(at + "vacuum_min_vector_number", out.vacuum_min_vector_number, 100, kUnbounded);
	reader.read(at + "default_segment_number", out.default_segment_number);
	for (const std::string unit : {"", "_kb"}) { /* either spelling */
		reader.read(at + "max_segment_size" + unit, out.max_segment_size);
		reader.read(at + "memmap_threshold" + unit, out.memmap_threshold);
		reader.read(at + "indexing_threshold" + unit, out.indexing_threshold);
	}
	reader.read(at + "flush_interval_sec", out.flush_interval_sec);
	reader.read(at + "max_optimization_threads", out.max_optimization_threads);
}

void read_hnsw(const Reader &reader, model::HnswConfig &out)
{
	const std::string at = "storage.hnsw_index.";
	reader.read(at + "m", out.m, 0, 10000);
	reader.read(at + "ef_construct", out.ef_construct, 4, 10000);
	for (const std::string unit : {"", "_kb"})
		reader.read(at + "full_scan_threshold" + unit, out.full_scan_threshold);
	reader.read(at + "max_indexing_threads", out.max_indexing_threads);
	reader.read(at + "on_disk", out.on_disk);
	reader.read(at + "payload_m", out.payload_m, 0, 10000);
	reader.read(at + "inline_storage", out.inline_storage);
	read_memory(reader, at + "memory", out.memory);
}

model::StrictModeConfig &strict_mode(model::CollectionDefaults &collection)
{
	if (!collection.strict_mode)
		collection.strict_mode.emplace();
	return *collection.strict_mode;
}

void read_strict_mode(const Reader &reader, Layers &layers, model::CollectionDefaults &collection)
{
	const std::string at = "storage.collection.strict_mode";
	if (layers.below(at).empty())
		return;
	std::optional<bool> requires_tenant;
	reader.read(at + ".require_tenant_filter", requires_tenant);
	if (requires_tenant == true)
		Reader::refuse(at + ".require_tenant_filter", *layers.find(at + ".require_tenant_filter"),
					   "supported by this version of vecextd");
	model::StrictModeConfig &out = strict_mode(collection);
	reader.read(at + ".enabled", out.enabled);
	reader.read(at + ".unindexed_filtering_retrieve", out.unindexed_filtering_retrieve);
	reader.read(at + ".unindexed_filtering_update", out.unindexed_filtering_update);
	reader.read(at + ".search_allow_exact", out.search_allow_exact);
	reader.read(at + ".search_max_oversampling", out.search_max_oversampling, 0.0, 1e9);
	struct Limit {
		const char *name;
		std::optional<uint64_t> &value;
		uint64_t least; /* as the API has it */
	};
	const Limit limits[] = {
		{".max_query_limit", out.max_query_limit, 1},
		{".max_timeout", out.max_timeout, 1},
		{".search_max_hnsw_ef", out.search_max_hnsw_ef, 0},
		{".upsert_max_batchsize", out.upsert_max_batchsize, 0},
		{".search_max_batchsize", out.search_max_batchsize, 0},
		{".max_collection_vector_size_bytes", out.max_collection_vector_size_bytes, 0},
		{".max_collection_payload_size_bytes", out.max_collection_payload_size_bytes, 0},
		{".read_rate_limit", out.read_rate_limit, 1},
		{".write_rate_limit", out.write_rate_limit, 1},
		{".max_points_count", out.max_points_count, 1},
		{".filter_max_conditions", out.filter_max_conditions, 0},
		{".condition_max_size", out.condition_max_size, 0},
		{".max_payload_index_count", out.max_payload_index_count, 0},
	};
	for (const Limit &limit : limits)
		reader.read(at + limit.name, limit.value, limit.least, kUnbounded);
}

model::QuantizationConfig read_scalar(const Reader &reader, const std::string &at)
{
	model::ScalarQuantization out;
	int int8 = 0;
	reader.read_word(at + ".type", int8, {{"int8", 0}});
	std::optional<double> quantile;
	reader.read(at + ".quantile", quantile, 0.5, 1.0);
	if (quantile)
		out.quantile = static_cast<float>(*quantile);
	reader.read(at + ".always_ram", out.always_ram);
	read_memory(reader, at + ".memory", out.memory);
	return out;
}

model::QuantizationConfig read_product(const Reader &reader, const std::string &at)
{
	model::ProductQuantization out;
	reader.read_word<uint32_t>(at + ".compression", out.compression,
							   {{"x4", 4}, {"x8", 8}, {"x16", 16}, {"x32", 32}, {"x64", 64}});
	reader.read(at + ".always_ram", out.always_ram);
	read_memory(reader, at + ".memory", out.memory);
	return out;
}

model::QuantizationConfig read_binary(const Reader &reader, const std::string &at)
{
	using Binary = model::BinaryQuantization;
	Binary out;
	Binary::Encoding encoding{};
	if (reader.read_word(at + ".encoding", encoding,
						 {{"one_bit", Binary::kOneBit},
						  {"two_bits", Binary::kTwoBits},
						  {"one_and_half_bits", Binary::kOneAndHalfBits}}))
		out.encoding = encoding;
	Binary::QueryEncoding query{};
	if (reader.read_word(at + ".query_encoding", query,
						 {{"default", Binary::kDefault},
						  {"binary", Binary::kBinary},
						  {"scalar4bits", Binary::kScalar4Bits},
						  {"scalar8bits", Binary::kScalar8Bits}}))
		out.query_encoding = query;
	reader.read(at + ".always_ram", out.always_ram);
	read_memory(reader, at + ".memory", out.memory);
	return out;
}

model::QuantizationConfig read_turbo(const Reader &reader, const std::string &at)
{
	using Turbo = model::TurboQuantization;
	Turbo out;
	Turbo::Bits bits{};
	if (reader.read_word(at + ".bits", bits,
						 {{"bits1", Turbo::kBits1},
						  {"bits1_5", Turbo::kBits1_5},
						  {"bits2", Turbo::kBits2},
						  {"bits4", Turbo::kBits4}}))
		out.bits = bits;
	reader.read(at + ".always_ram", out.always_ram);
	read_memory(reader, at + ".memory", out.memory);
	return out;
}

void read_quantization(const Reader &reader, Layers &layers, std::optional<model::QuantizationConfig> &out)
{
	const std::string at = "storage.collection.quantization";
	const std::pair<const char *, model::QuantizationConfig (*)(const Reader &, const std::string &)> kinds[] = {
		{".scalar", read_scalar}, {".product", read_product}, {".binary", read_binary}, {".turbo", read_turbo}};
	if (layers.values().contains(at) && layers.has_section(at))
		return; /* null */
	for (const auto &[kind, read_kind] : kinds)
		if (layers.has_section(at + kind))
			out = read_kind(reader, at + kind);
}

void read_collection(const Reader &reader, Layers &layers, model::CollectionDefaults &out)
{
	const std::string at = "storage.collection.";
	reader.read("storage.on_disk_payload", out.on_disk_payload);
	reader.read("storage.wal.wal_capacity_mb", out.wal.wal_capacity_mb, 1, kUnbounded);
	reader.read("storage.wal.wal_segments_ahead", out.wal.wal_segments_ahead);
	reader.read("storage.wal.wal_retain_closed", out.wal.wal_retain_closed, 1, kUnbounded);
	read_optimizers(reader, out.optimizers);
	read_hnsw(reader, out.hnsw);
	reader.read(at + "replication_factor", out.replication_factor, 1, UINT32_MAX);
	reader.read(at + "write_consistency_factor", out.write_consistency_factor, 1, UINT32_MAX);
	reader.read(at + "shard_number_per_node", out.shard_number_per_node, 1, model::kMaxShards);
	reader.read(at + "vectors.on_disk", out.vectors_on_disk);
	out.vectors_memory = storage_memory(reader, at + "vectors.memory");
	if (const auto memory = storage_memory(reader, "storage.payload.memory"))
		out.payload.emplace().memory = memory;
	read_quantization(reader, layers, out.quantization);
	read_strict_mode(reader, layers, out);
}

void read_storage(const Reader &reader, Layers &layers, StorageSettings &out)
{
	reader.read("storage.storage_path", out.storage_path);
	reader.read("storage.recovery_mode", out.recovery_mode);
	reader.read("storage.max_collections", out.max_collections);
	reader.read("storage.performance.search_timeout_sec", out.search_timeout_sec, 1, 86400);
	reader.read("storage.quotas.enabled", out.quotas.enabled);
	reader.read("storage.quotas.max_resident_memory_percent", out.quotas.max_resident_memory_percent, 1u, 100u);
	reader.read("storage.quotas.max_disk_usage_percent", out.quotas.max_disk_usage_percent, 1u, 100u);
	reader.read("storage.quotas.release_margin_percent", out.quotas.release_margin_percent, 0u, 100u);
	read_collection(reader, layers, out.collection);
	if (out.storage_path.empty())
		throw ConfigError("storage.storage_path is empty");
}

void read_service(const Reader &reader, ServiceSettings &out)
{
	reader.read("service.max_request_size_mb", out.max_request_size_mb, 1, 16384);
	reader.read("service.max_workers", out.max_workers, 0, 10000);
	reader.read("service.host", out.host);
	reader.read("service.http_port", out.http_port);
	reader.read("service.grpc_port", out.grpc_port);
	reader.read("service.metrics_port", out.metrics_port);
	reader.read("service.enable_cors", out.enable_cors);
	reader.read("service.enable_tls", out.enable_tls);
	reader.read("service.verify_https_client_certificate", out.verify_https_client_certificate);
	reader.read("service.api_key", out.api_key);
	reader.read("service.alt_api_key", out.alt_api_key);
	reader.read("service.read_only_api_key", out.read_only_api_key);
	reader.read("service.jwt_rbac", out.jwt_rbac);
	reader.read("service.metrics_prefix", out.metrics_prefix);
	reader.read("service.slow_query_secs", out.slow_query_secs, 0.0, 86400.0);
	reader.read_duration("service.http_keep_alive_timeout_sec", out.keep_alive_timeout);
	reader.read_duration("service.http_client_request_timeout_sec", out.client_request_timeout);
	reader.read_duration("service.http_client_disconnect_timeout_sec", out.client_disconnect_timeout);
	if (out.jwt_rbac && out.api_key.empty() && out.alt_api_key.empty())
		throw ConfigError("service.jwt_rbac needs service.api_key, which signs the tokens");
}

void read_tls(const Reader &reader, TlsSettings &out)
{
	reader.read("tls.cert", out.cert);
	reader.read("tls.key", out.key);
	reader.read("tls.ca_cert", out.ca_cert);
	reader.read_duration("tls.cert_ttl", out.cert_ttl);
}

void read_postgres(const Reader &reader, Layers &layers, PostgresSettings &out)
{
	reader.read("postgres.url", out.url);
	reader.read("postgres.pool_size", out.pool_size, 0, 1000);
	reader.read("postgres.keep_to_cores", out.keep_to_cores);
	reader.read("postgres.bin_dir", out.bin_dir);
	reader.read("postgres.user", out.user);
	reader.read("postgres.shared_buffers_mb", out.shared_buffers_mb, 0, 1 << 24);
	reader.read("postgres.maintenance_work_mem_mb", out.maintenance_work_mem_mb, 0, 1 << 21);
	reader.read_duration("postgres.wait_for_server_ms", out.wait_for_server);
	for (const auto &[name, value] : layers.below("postgres.settings"))
		out.settings[name] = value->text;
}

Settings settings_of(Layers &layers)
{
	const Reader reader(layers);
	Settings settings;
	read_logger(reader, settings.logger);
	read_storage(reader, layers, settings.storage);
	read_service(reader, settings.service);
	read_tls(reader, settings.tls);
	read_postgres(reader, layers, settings.postgres);
	return settings;
}

bool resembles_api_key(const std::string &key)
{
	std::string letters;
	for (const unsigned char c : key)
		if (std::isalpha(c))
			letters.push_back(static_cast<char>(std::tolower(c)));
	/* At the top level, a longer name such as openai_api_key belongs to another program. */
	const size_t at = letters.find("apikey");
	const bool is_ours = at == 0 || key.find('.') != key.npos || letters.starts_with("serv") ||
						 letters.starts_with("qdrant") || letters.starts_with("readonly") || letters.starts_with("alt");
	return at != letters.npos && is_ours;
}

/* A warning is too little when a misspelled or misplaced key leaves the server open. Variables
 * are not judged, since clients often share their environment with the server. */
void refuse_lost_api_key(const Layers &layers, const ServiceSettings &service)
{
	if (!service.api_key.empty() || !service.alt_api_key.empty() || !service.read_only_api_key.empty())
		return;
	for (const auto &[key, value] : layers.values())
		if (value.is_of_file && !value.seen && !value.is_unset() && !has_no_effect(key) && resembles_api_key(key))
			throw ConfigError(value.source + ": unknown setting " + key +
							  " would leave the server without a key; the setting is service.api_key");
}

void warn_of_ignored(const Layers &layers, std::vector<std::string> &warnings)
{
	for (const auto &[key, value] : layers.values())
		if (is_missed(key, value))
			warnings.push_back(value.source + ": " + key + " is ignored: this version of vecextd lacks the feature");
		else if (!value.seen && !has_no_effect(key))
			warnings.push_back(value.source + ": unknown setting " + key + " is ignored");
}

void add_files(Layers &layers, const Flags &flags, const std::string &mode, std::vector<std::string> &warnings)
{
	layers.add_file_if_present("config/config");
	if (!layers.add_file_if_present("config/" + mode))
		warnings.push_back("no configuration file config/" + mode);
	layers.add_file_if_present("config/local");
	layers.add_file_if_present("/etc/qdrant/config");
	if (flags.config_path.empty())
		return;
	/* As Qdrant does, the name may stand without its ending. */
	if (!layers.add_file_if_present(flags.config_path))
		layers.add_file(flags.config_path);
}

} /* namespace */

Loaded load(const Flags &flags, const char *const *environment)
{
	Layers layers;
	Loaded loaded;
	add_files(layers, flags, variable_of(environment, "RUN_MODE").value_or("development"), loaded.warnings);
	layers.add_environment("QDRANT", environment);
	layers.add_environment("VECEXT", environment);
	if (!flags.postgres_url.empty())
		layers.set("postgres.url", flags.postgres_url, "--postgres-url");
	loaded.settings = settings_of(layers);
	read_cluster(layers, flags, environment, loaded);
	refuse_lost_api_key(layers, loaded.settings.service);
	warn_of_ignored(layers, loaded.warnings);
	return loaded;
}

} /* namespace vecext::config */
