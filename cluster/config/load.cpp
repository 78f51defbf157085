/*
 * load.cpp: the table of keys, in the order of docs/reference/configuration.md.
 */
#include "config/load.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <string_view>

#include "config/cluster.h"
#include "config/cpu.h"
#include "config/field_reader.h"
#include "config/gpu.h"
#include "config/ignored.h"
#include "config/inference.h"
#include "config/layers.h"
#include "config/reader.h"
#include "config/s3.h"
#include "config/tracing.h"
#include "model/text.h"

namespace vecext::config {

namespace {

void read_format(const Reader &reader, const std::string &key, LogFormat &format)
{
	constexpr std::string_view words[] = {"text", "json"};
	if (const auto place = reader.word_place(key, words))
		format = static_cast<LogFormat>(*place);
}

/* Null keeps the default. */
void read_switch(const Reader &reader, const std::string &key, bool &out)
{
	std::optional<bool> value;
	reader.read(key, value);
	out = value.value_or(out);
}

void read_logger(const Reader &reader, LoggerSettings &logger)
{
	reader.read("log_level", logger.log_level);
	reader.read("logger.log_level", logger.log_level);
	read_format(reader, "logger.format", logger.format);
	constexpr std::string_view colors[] = {"true", "false", "auto"};
	if (const auto place = reader.word_place("logger.color", colors))
		logger.color = *place == 0;
	reader.read("logger.on_disk.enabled", logger.on_disk.enabled);
	reader.read("logger.on_disk.log_file", logger.on_disk.log_file);
	reader.read("logger.on_disk.log_level", logger.on_disk.log_level);
	read_format(reader, "logger.on_disk.format", logger.on_disk.format);
	if (logger.on_disk.enabled && logger.on_disk.log_file.empty())
		throw ConfigError("logger.on_disk.enabled needs logger.on_disk.log_file");
}

/* Of vectors and payloads, which the API does not let be pinned either. */
std::optional<model::Memory> storage_memory(const Reader &reader, const std::string &key)
{
	if (const auto place = reader.word_place(key, model::kStorageMemoryWords))
		return static_cast<model::Memory>(*place);
	return std::nullopt;
}

void read_strict_mode(Layers &layers, model::CollectionDefaults &collection)
{
	const std::string at = "storage.collection.strict_mode";
	if (layers.below(at).empty())
		return;
	read_fields(layers, at, collection.strict_mode.emplace());
}

void read_quantization(Layers &layers, std::optional<model::QuantizationConfig> &out)
{
	const std::string at = "storage.collection.quantization";
	if (layers.values().contains(at) && layers.has_section(at))
		return; /* null */
	FieldReader reader(layers, at);
	describe(reader, out.emplace());
	if (!reader.has_alternative())
		out.reset();
}

void read_collection(const Reader &reader, Layers &layers, model::CollectionDefaults &out)
{
	const std::string at = "storage.collection.";
	reader.read("storage.on_disk_payload", out.on_disk_payload);
	read_fields(layers, "storage.wal", out.wal);
	read_fields(layers, "storage.optimizers", out.optimizers);
	read_fields(layers, "storage.hnsw_index", out.hnsw);
	if (!layers.find("storage.hnsw_index.ef_construct"))
		out.hnsw.ef_construct = model::ef_construct_of(out.hnsw.indexing_effort);
	const FieldReader read_field(layers, "storage.collection");
	read_field(model::kReplicationFactorField, out.replication_factor);
	read_field(model::kWriteConsistencyField, out.write_consistency_factor);
	reader.read(at + "shard_number_per_node", out.shard_number_per_node, 1, model::kMaxShards);
	reader.read(at + "shard_number", out.shard_number, 1, model::kMaxShards);
	reader.read(at + "vectors.on_disk", out.vectors_on_disk);
	out.vectors_memory = storage_memory(reader, at + "vectors.memory");
	if (const auto memory = storage_memory(reader, "storage.payload.memory"))
		out.payload.emplace().memory = memory;
	read_quantization(layers, out.quantization);
	read_strict_mode(layers, out);
}

void read_storage(const Reader &reader, Layers &layers, StorageSettings &out)
{
	reader.read("storage.storage_path", out.storage_path);
	reader.read("storage.recovery_mode", out.recovery_mode);
	reader.read("storage.max_collections", out.max_collections);
	reader.read("storage.performance.search_timeout_sec", out.search_timeout_sec, 1, 86400);
	constexpr std::string_view kLowMemoryModes[] = {"no_populate", "no_resident", "disabled"}; /* as model::Memory */
	if (const auto mode = reader.word_place("storage.low_memory_mode", kLowMemoryModes))
		out.most_memory = static_cast<model::Memory>(*mode);
	read_fields(layers, "storage.quotas", out.quotas);
	read_collection(reader, layers, out.collection);
	if (out.storage_path.empty())
		throw ConfigError("storage.storage_path is empty");
}

void read_service(const Reader &reader, ServiceSettings &out)
{
	reader.read("service.max_request_size_mb", out.max_request_size_mb, 1, 16384);
	for (const char *key : {"service.max_request_size_mb", "service.max_grpc_message_size_mb"})
		reader.read(key, out.max_grpc_message_size_mb, 1, 16384);
	reader.read("service.max_workers", out.max_workers, 0, 10000);
	reader.read("service.max_slow_requests", out.max_slow_requests, 0, 10000);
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
	read_switch(reader, "service.hide_jwt_dashboard", out.hide_jwt_dashboard);
	read_switch(reader, "service.hardware_reporting", out.hardware_reporting);
	reader.read("service.enable_static_content", out.enable_static_content);
	reader.read("service.static_content_dir", out.static_content_dir);
	reader.read("service.metrics_prefix", out.metrics_prefix);
	reader.read_version("service.reported_version", out.reported_version);
	reader.read("service.slow_query_secs", out.slow_query_secs, 0.0, 86400.0);
	reader.read_duration("service.http_keep_alive_timeout_sec", out.keep_alive_timeout);
	reader.read_duration("service.http_client_request_timeout_sec", out.client_request_timeout);
	reader.read_duration("service.http_client_disconnect_timeout_sec", out.client_disconnect_timeout);
	if (out.jwt_rbac && out.api_key.empty() && out.alt_api_key.empty())
		throw ConfigError("service.jwt_rbac needs service.api_key, which signs the tokens");
}

void read_audit(const Reader &reader, const std::string &storage_path, AuditSettings &out)
{
	read_switch(reader, "audit.enabled", out.enabled);
	reader.read("audit.dir", out.dir);
	if (out.dir.empty())
		out.dir = storage_path + "/audit";
	constexpr std::string_view kRotations[] = {"daily", "hourly"};
	out.is_hourly = reader.word_place("audit.rotation", kRotations) == 1U;
	std::optional<uint32_t> files;
	reader.read("audit.max_log_files", files);
	if (const uint32_t given = files.value_or(0))
		out.max_log_files = given;
	read_switch(reader, "audit.trust_forwarded_headers", out.trust_forwarded_headers);
	read_switch(reader, "audit.log_api", out.log_api);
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
	for (const auto &[key, url] :
		 {std::pair("postgres.api_url", &out.api_url), {"postgres.embedder_url", &out.embedder_url}}) {
		reader.read(key, *url);
		if (out.url.empty() && !url->empty())
			throw ConfigError(std::string(key) + " is for an external server, but postgres.url is not set");
	}
	reader.read("postgres.pool_size", out.pool_size, 0, 1000);
	reader.read("postgres.cluster_sql", out.cluster_sql);
	reader.read("postgres.keep_to_cores", out.keep_to_cores);
	reader.read("postgres.bin_dir", out.bin_dir);
	reader.read("postgres.user", out.user);
	reader.read("postgres.shared_buffers_mb", out.shared_buffers_mb, 0, 1 << 24);
	reader.read("postgres.maintenance_work_mem_mb", out.maintenance_work_mem_mb, 0, 1 << 21);
	reader.read_duration("postgres.wait_for_server_ms", out.wait_for_server);
	for (const auto &[name, value] : layers.below("postgres.settings"))
		out.settings[name] = value->text;
}

void read_source(const Reader &reader, Settings &settings)
{
	SourceSettings &out = settings.source;
	reader.read("source.url", out.url);
	reader.read("source.password_file", out.password_file);
	reader.read("source.publication", out.publication);
	reader.read_duration("source.max_lag_sec", out.max_lag, 1);
	reader.read_duration("source.poll_interval_ms", out.poll_interval, 10, 3'600'000);
	if (out.url.empty() != out.publication.empty())
		throw ConfigError("set both source.url and source.publication, or neither");
	if (out.url.empty())
		return;
	if (!settings.postgres.url.empty() || settings.cluster.enabled)
		throw ConfigError("source.url needs a single node with the embedded server, so leave out postgres.url and "
						  "cluster.enabled");
	if (out.max_lag < 2 * out.poll_interval)
		throw ConfigError("source.max_lag_sec " + std::to_string(out.max_lag.count()) +
						  " must be at least twice source.poll_interval_ms, because only a poll measures the lag");
}

void read_sql_port(const Reader &reader, Loaded &loaded)
{
	PostgresSettings &out = loaded.settings.postgres;
	std::optional<std::string> host, password, file;
	std::optional<uint16_t> port;
	reader.read("postgres.listen_host", host);
	reader.read("postgres.listen_port", port, 1, UINT16_MAX);
	reader.read("postgres.password", password);
	reader.read("postgres.password_file", file);
	if (!host) {
		if (port || password || file || out.settings.contains("listen_addresses"))
			loaded.warnings.emplace_back(
				"SQL has no TCP port and no password, because postgres.listen_host is not set");
		return;
	}
	if (!out.url.empty())
		throw ConfigError("postgres.listen_host is for the embedded server, but postgres.url names another");
	if (password && file)
		throw ConfigError("set only one of postgres.password and postgres.password_file");
	out.listen_host = *host;
	out.listen_port = port.value_or(out.listen_port);
	out.password = file ? read_password_file("postgres.password_file", *file) : password.value_or("");
	if (out.password.empty())
		throw ConfigError("postgres.listen_host " + *host + " needs postgres.password or postgres.password_file");
}

void read_snapshots(const Reader &reader, const char *const *environment, Settings &settings)
{
	const auto read_unless_empty = [&](const char *key, std::string &value) {
		std::string given;
		reader.read(key, given);
		if (!given.empty())
			value = given;
	};
	SnapshotSettings &out = settings.snapshots;
	out.temp_path = settings.storage.storage_path + "/tmp";
	read_unless_empty("storage.snapshots_path", out.path);
	read_unless_empty("storage.temp_path", out.temp_path);
	read_unless_empty("storage.snapshots_config.snapshots_storage", out.storage);
	out.storage = model::lower_case(out.storage);
	read_s3(reader, environment, out.s3);
	std::optional<bool> enabled;
	reader.read("service.enable_snapshot_url_recovery", enabled);
	out.enable_url_recovery = enabled.value_or(true);
	constexpr std::string_view kUses[] = {"import", "ignore"};
	out.imports_qdrant_files = reader.word_place("storage.qdrant_files", kUses).value_or(0) == 0;
	reader.read_duration("storage.backups.interval_sec", out.backups.interval);
	reader.read_duration("storage.backups.offset_sec", out.backups.offset);
	reader.read("storage.backups.keep", out.backups.keep, 1);
}

void read_tracing(const Reader &reader, const char *const *environment, Loaded &loaded)
{
	std::string endpoint;
	reader.read("tracing.otlp_endpoint", endpoint);
	if (!endpoint.empty() && !is_http_url(endpoint))
		throw ConfigError("tracing.otlp_endpoint is no http or https URL, such as http://localhost:4318");
	const auto variables = [environment](const std::string &name) {
		return variable_of(environment, name).value_or("");
	};
	TracingSettings &out = loaded.settings.tracing;
	out = tracing_settings(endpoint, variables, loaded.warnings);
	reader.read("tracing.sample_ratio", out.sampler.ratio, 0.0, 1.0);
	reader.read("tracing.to_postgres", out.to_postgres);
}

Settings settings_of(Layers &layers)
{
	const Reader reader(layers);
	Settings settings;
	read_logger(reader, settings.logger);
	read_storage(reader, layers, settings.storage);
	read_service(reader, settings.service);
	read_audit(reader, settings.storage.storage_path, settings.audit);
	read_tls(reader, settings.tls);
	read_inference(layers, settings.inference);
	read_postgres(reader, layers, settings.postgres);
	if (settings.storage.most_memory != model::Memory::kPinned)
		settings.postgres.settings.try_emplace("vecext.copy_memory", "0"); /* packed copies cannot be evicted */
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

void add_files(Layers &layers, const Flags &flags, const std::string &mode, std::vector<std::string> &warnings)
{
	layers.add_file_if_present("config/config");
	/* One is the default, and Qdrant's image sets the other. */
	if (!layers.add_file_if_present("config/" + mode) && mode != "development" && mode != "production")
		warnings.push_back("no configuration file config/" + mode);
	layers.add_file_if_present("config/local");
	layers.add_file_if_present("/etc/qdrant/config");
	if (flags.config_path.empty())
		return;
	/* As Qdrant does, the name may stand without its ending. */
	if (!layers.add_file_if_present(flags.config_path))
		layers.add_file(flags.config_path);
	const std::string &path = layers.files().back();
	const auto is_its_setting = [&](const auto &entry) {
		const bool is_empty_section = entry.second.is_unset() && entry.first.find('.') == std::string::npos;
		return entry.second.source.starts_with(path) && !is_empty_section;
	};
	if (std::ranges::none_of(layers.values(), is_its_setting))
		warnings.push_back(path + ": the file of --config-path has no settings, so it sets no API key");
}

} /* namespace */

std::string read_password_file(const std::string &key, const std::string &path)
{
	std::ifstream file(path, std::ios::binary);
	std::array<char, 1024> bytes{};
	if (!file || file.read(bytes.data(), bytes.size()).bad())
		throw ConfigError(key + ": " + path + " cannot be read: " + strerror(errno));
	std::string password(bytes.data(), file.gcount());
	password.erase(password.find_last_not_of("\r\n") + 1);
	if (!file.eof() || password.empty() || password.find_first_of(std::string_view("\n\0", 2)) != password.npos)
		throw ConfigError(key + ": " + path + " must hold one line of text, shorter than 1024 bytes");
	return password;
}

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
	read_snapshots(Reader(layers), environment, loaded.settings);
	loaded.settings.files = layers.files();
	loaded.settings.startup_snapshots = flags.snapshots;
	read_tracing(Reader(layers), environment, loaded);
	read_sql_port(Reader(layers), loaded);
	read_cpu_limits(layers, environment, loaded);
	read_gpu(Reader(layers), loaded);
	read_cluster(layers, flags, environment, loaded);
	read_source(Reader(layers), loaded.settings);
	refuse_lost_api_key(layers, loaded.settings.service);
	warn_of_ignored(layers, environment, loaded);
	return loaded;
}

} /* namespace vecext::config */
