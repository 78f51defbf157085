/*
 * telemetry_report.cpp: the result of /telemetry. It goes to who asks, nowhere else.
 */
#include <algorithm>
#include <functional>
#include <set>
#include <thread>

#include "api/common/cluster_answers.h"
#include "api/common/vector_names.h"
#include "api/rest/encode.h"
#include "api/rest/encode_cluster.h"
#include "api/rest/encode_usage.h"
#include "api/rest/service.h"
#include "audit/log_files.h"
#include "model/error.h"
#include "model/iso_time.h"
#include "model/json_writer.h"
#include "telemetry/process.h"

namespace vecext::api::rest {

namespace {

class Report {
public:
	Report(const Service &service, const auth::Access &access, const TelemetryOptions &options)
		: service_(service), access_(access), options_(options)
	{
	}

	std::string write()
	{
		out_.begin_object();
		out_.text("id", service_.id);
		write_app();
		write_collections();
		if (access_.global() != auth::GlobalAccess::kNone) {
			write_cluster();
			write_requests();
			write_quota();
			if (at_least(1))
				write_whole_node();
		}
		out_.end_object();
		return out_.take();
	}

private:
	bool at_least(uint64_t level) const { return options_.details_level >= level; }

	/* A name that tells nothing, but is the same each time. */
	std::string shown(const std::string &name) const
	{
		return options_.anonymize ? std::to_string(std::hash<std::string>()(name)) : name;
	}

	void write_unmeasured(std::string_view name, std::string_view json)
	{
		if (!options_.is_for_client_1_16)
			return;
		out_.raw(name, json);
	}

	void write_app()
	{
		out_.begin_object("app");
		out_.text("name", "qdrant");
		out_.text("version", service_.settings.service.reported_version);
		if (at_least(1)) {
			write_features();
			write_system();
			out_.boolean("jwt_rbac", service_.settings.service.jwt_rbac);
			out_.boolean("hide_jwt_dashboard", service_.settings.service.hide_jwt_dashboard);
			write_audit(service_.settings.audit);
		}
		out_.text("startup", model::iso_time(service_.started));
		write_inference_models();
		out_.end_object();
	}

	void write_inference_models()
	{
		const config::InferenceSettings &settings = service_.settings.inference;
		if (settings.address.empty() && settings.models.empty())
			return;
		out_.begin_array("inference_models");
		for (const config::InferenceModel &listed : settings.models)
			out_.text(shown(listed.name));
		out_.end_array();
	}

	void write_audit(const config::AuditSettings &settings)
	{
		if (!settings.enabled || access_.global() == auth::GlobalAccess::kNone)
			return;
		out_.begin_object("audit");
		out_.text("output", "file");
		out_.text("dir", shown(settings.dir));
		out_.text("rotation", settings.is_hourly ? "hourly" : "daily");
		out_.unsigned_integer("max_log_files", settings.max_log_files);
		out_.boolean("trust_forwarded_headers", settings.trust_forwarded_headers);
		out_.boolean("log_api", settings.log_api);
		if (at_least(3))
			out_.unsigned_integer("dir_size_bytes", audit::bytes_of_files(settings.dir));
		out_.end_object();
	}

	void write_features()
	{
		out_.begin_object("features");
		for (const char *absent : {"debug", "service_debug_feature", "gpu", "rocksdb", "staging"})
			out_.boolean(absent, false);
		out_.boolean("recovery_mode", service_.settings.storage.recovery_mode.has_value());
		out_.end_object();
	}

	void write_system()
	{
		out_.begin_object("system");
		const std::string_view runtime = telemetry::container_runtime();
		out_.boolean("is_docker", runtime == "docker");
		out_.text("container_runtime", runtime);
		out_.unsigned_integer("cores", std::max(std::thread::hardware_concurrency(), 1u));
		out_.unsigned_integer("ram_size", telemetry::memory_limit_bytes() / 1024);
		out_.unsigned_integer("disk_size", telemetry::disk_usage(service_.settings.storage.storage_path).total / 1024);
		out_.text("cpu_flags", "");
		out_.text("cpu_endian", "little");
		out_.end_object();
	}

	void write_collections()
	{
		const std::vector<std::string> names = visible_collections(service_, access_);
		out_.begin_object("collections");
		out_.unsigned_integer("number_of_collections", names.size());
		if (service_.settings.storage.max_collections)
			out_.unsigned_integer("max_collections", *service_.settings.storage.max_collections);
		if (at_least(1)) {
			out_.begin_array("collections");
			for (const std::string &name : names)
				write_collection(name);
			out_.end_array();
			write_snapshots(names);
		}
		out_.end_object();
	}

	/* A collection that a recovery creates is listed before it exists. */
	void write_snapshots(const std::vector<std::string> &collections)
	{
		const snapshot::Activity activity = service_.snapshot_activity();
		std::set<std::string> names;
		std::copy_if(collections.begin(), collections.end(), std::inserter(names, names.end()),
					 [&](const std::string &name) { return activity.count_created(name) > 0; });
		for (const snapshot::TaskStatus &task : activity.running)
			if (!task.collection.empty() && access_.sees(task.collection))
				names.insert(task.collection);
		out_.begin_array("snapshots");
		for (const std::string &name : names) {
			out_.begin_object();
			out_.text("id", shown(name));
			out_.unsigned_integer("running_snapshots", activity.count_running(name, snapshot::TaskKind::kCreation));
			out_.unsigned_integer("running_snapshot_recovery",
								  activity.count_running(name, snapshot::TaskKind::kRecovery));
			out_.unsigned_integer("total_snapshot_creations", activity.count_created(name));
			out_.end_object();
		}
		out_.end_array();
	}

	void write_collection(const std::string &name)
	{
		model::CollectionInfo info;
		model::CollectionClusterInfo cluster;
		model::StorageSizes sizes;
		try {
			/* A peer reports its own shards, so that it can answer while others are down. An application's
			 * table is not read, since it may be locked. */
			info = service_.dispatcher->collection_summary(name);
			if (!service_.settings.cluster.enabled && !info.attached_table)
				info = service_.dispatcher->collection_info(name);
			if (at_least(3))
				cluster = service_.dispatcher->collection_cluster_info(name);
			if (at_least(4) && !info.attached_table)
				sizes = service_.dispatcher->storage_sizes(name);
		} catch (const model::Error &error) {
			if (error.kind() == model::ErrorKind::kNotFound) /* dropped meanwhile */
				return;
			throw;
		}
		usage_[name] = info.usage;
		out_.begin_object();
		if (at_least(2)) {
			out_.text("id", shown(name));
			out_.raw("init_time_ms", options_.is_for_client_1_16 ? "0" : "null");
			out_.name("config");
			write_collection_config(out_, info.config, ConfigForm::kTelemetry);
			if (at_least(3))
				write_shards(cluster, info, sizes);
		} else {
			out_.unsigned_integer("vectors", info.points_count * vector_names(info.config).size());
			out_.name("optimizers_status");
			write_optimizer_status(out_, info.optimizer_error);
			out_.name("params");
			write_collection_params(out_, info.config);
		}
		out_.end_object();
	}

	void write_shards(const model::CollectionClusterInfo &cluster, const model::CollectionInfo &info,
					  const model::StorageSizes &sizes)
	{
		out_.begin_array("shards");
		for (const auto &[id, placement] : cluster.shards) {
			out_.begin_object();
			out_.unsigned_integer("id", id);
			write_key(placement.key);
			out_.name("local");
			if (const auto local = cluster.local_points.find(id); local != cluster.local_points.end())
				write_local_shard({id, local->second, cluster.local_operations.at(id)}, info, sizes);
			else
				out_.null();
			write_replicas(cluster, id, names_peers() ? placement : model::ShardPlacement());
			out_.end_object();
		}
		out_.end_array();
		out_.name("transfers");
		write_transfers(out_, names_peers() ? cluster.transfers : std::vector<model::TransferInfo>());
		out_.name("resharding");
		write_reshardings(out_, names_peers() ? resharding_of(cluster) : nullptr, ReshardingForm::kTelemetry);
	}

	/* A key may name a customer, also as a number. */
	void write_key(const std::optional<model::ShardKey> &key)
	{
		out_.name("key");
		if (!key)
			out_.null();
		else if (options_.anonymize)
			out_.text(shown(model::quoted(*key)));
		else
			write_shard_key(out_, *key);
	}

	bool names_peers() const { return service_.settings.cluster.enabled && !options_.anonymize; }

	void write_replicas(const model::CollectionClusterInfo &cluster, model::ShardId shard,
						const model::ShardPlacement &placement)
	{
		out_.begin_array("remote");
		for (const auto &[peer, state] : placement.replicas) {
			if (peer == cluster.peer_id)
				continue;
			out_.begin_object();
			out_.unsigned_integer("shard_id", shard);
			out_.unsigned_integer("peer_id", peer);
			write_unmeasured("searches", R"({"count":0})");
			write_unmeasured("updates", R"({"count":0})");
			out_.end_object();
		}
		out_.end_array();
		out_.begin_object("replicate_states");
		for (const auto &[peer, state] : placement.replicas)
			out_.text(std::to_string(peer), cluster.shown_state(shard, peer));
		out_.end_object();
	}

	void write_local_shard(const model::LocalShardInfo &shard, const model::CollectionInfo &info,
						   const model::StorageSizes &sizes)
	{
		out_.begin_object();
		out_.text("variant_name", "local shard");
		out_.unsigned_integer("total_optimized_points", shard.points_count);
		write_unmeasured("optimizations", R"({"status":"ok","optimizations":{"count":0}})");
		out_.unsigned_integer("num_points", shard.points_count);
		out_.unsigned_integer("num_vectors", shard.points_count * vector_names(info.config).size());
		out_.begin_object("num_vectors_by_name");
		for (const std::string &vector : vector_names(info.config))
			out_.unsigned_integer(vector, shard.points_count);
		out_.end_object();
		out_.begin_object("update_queue");
		out_.unsigned_integer("length", info.update_queue_length);
		out_.unsigned_integer("op_num", shard.operation);
		out_.end_object();
		if (at_least(4)) {
			out_.begin_array("segments");
			write_segment(shard, info, sizes);
			out_.end_array();
		}
		out_.end_object();
	}

	/* A shard is one segment. Bytes are the collection's, by the shard's part of the points. */
	void write_segment(const model::LocalShardInfo &shard, const model::CollectionInfo &info,
					   const model::StorageSizes &sizes)
	{
		const double part =
			static_cast<double>(shard.points_count) / static_cast<double>(std::max<uint64_t>(1, info.points_count));
		const auto part_of = [part](uint64_t whole) {
			return static_cast<uint64_t>(part * static_cast<double>(whole));
		};
		uint64_t vector_bytes = 0;
		for (const auto &[vector, bytes] : sizes.vector_bytes)
			vector_bytes += bytes.disk;
		out_.begin_object();
		out_.begin_object("info");
		out_.text("uuid", segment_uuid(shard.shard_id));
		out_.text("segment_type", info.indexed_vectors_count > 0 ? "indexed" : "plain");
		out_.unsigned_integer("num_vectors", shard.points_count * vector_names(info.config).size());
		out_.unsigned_integer("num_points", shard.points_count);
		out_.unsigned_integer("num_indexed_vectors", part_of(info.indexed_vectors_count));
		out_.unsigned_integer("num_deleted_vectors", 0);
		out_.unsigned_integer("vectors_size_bytes", part_of(vector_bytes));
		out_.unsigned_integer("payloads_size_bytes", part_of(sizes.payload_bytes.disk));
		out_.unsigned_integer("ram_usage_bytes", 0); /* PostgreSQL's cache is nobody's own */
		out_.unsigned_integer("disk_usage_bytes",
							  part_of(vector_bytes + sizes.payload_bytes.disk + sizes.overhead_bytes.disk));
		out_.boolean("is_appendable", true);
		out_.name("index_schema");
		write_payload_schema(out_, info);
		out_.raw("vector_data", "{}");
		out_.end_object();
		out_.name("config");
		write_segment_config(out_, info.config);
		for (const char *none : {"vector_index_searches", "payload_field_indices"})
			out_.raw(none, "[]");
		out_.end_object();
	}

	void write_cluster()
	{
		const std::optional<model::ClusterStatus> status = service_.dispatcher->cluster_status();
		out_.begin_object("cluster");
		out_.boolean("enabled", status.has_value());
		if (status)
			write_membership(*status);
		out_.end_object();
	}

	void write_membership(const model::ClusterStatus &status)
	{
		out_.boolean("resharding_enabled", service_.settings.cluster.resharding_enabled);
		if (at_least(1)) {
			out_.unsigned_integer("protocol_level", status.level);
			write_peer_status(status);
		}
		if (at_least(2))
			write_cluster_config(service_.settings.cluster);
		if (options_.anonymize)
			return;
		if (at_least(1))
			write_metadata_keys();
		if (at_least(2))
			write_peers(out_, status);
		if (at_least(3))
			write_peer_versions(status);
	}

	void write_cluster_config(const config::ClusterSettings &cluster)
	{
		out_.begin_object("config");
		out_.unsigned_integer("grpc_timeout_ms", cluster.grpc_timeout.count());
		out_.begin_object("p2p");
		out_.unsigned_integer("connection_pool_size", cluster.connection_pool_size);
		out_.end_object();
		out_.begin_object("consensus");
		out_.unsigned_integer("max_message_queue_size", 0); /* clients require it, but there is no such queue */
		out_.unsigned_integer("tick_period_ms", cluster.tick_period.count());
		out_.unsigned_integer("bootstrap_timeout_sec", cluster.bootstrap_timeout.count());
		out_.end_object();
		out_.end_object();
	}

	void write_metadata_keys()
	{
		const std::vector<std::string> keys = service_.dispatcher->metadata_keys();
		if (keys.empty())
			return;
		out_.begin_object("metadata");
		for (const std::string &key : keys)
			out_.raw(key, service_.dispatcher->metadata_value(key).value_or("null"));
		out_.end_object();
	}

	void write_peer_versions(const model::ClusterStatus &status)
	{
		out_.begin_object("peer_metadata");
		for (const auto &[peer, version] : status.versions) {
			out_.begin_object(std::to_string(peer));
			write_peer_version(out_, version);
			out_.end_object();
		}
		out_.end_object();
	}

	void write_peer_status(model::ClusterStatus status)
	{
		status.error = shown(status.error); /* it may name addresses and paths */
		out_.begin_object("status");
		out_.unsigned_integer("number_of_peers", status.peers.size());
		write_raft_state(out_, status);
		if (!options_.anonymize)
			out_.unsigned_integer("peer_id", status.peer_id);
		write_consensus_state(out_, status);
		out_.end_object();
	}

	void write_whole_node()
	{
		write_memory();
		write_hardware();
		write_search_pool();
	}

	void write_hardware()
	{
		out_.begin_object("hardware");
		out_.begin_object("collection_data");
		for (const auto &collection : usage_) {
			out_.name(shown(collection.first));
			write_hardware_usage(out_, collection.second);
		}
		out_.end_object();
		out_.end_object();
	}

	/* One search runs on each core. Slow ones make room for more, up to one on each connection. */
	void write_search_pool()
	{
		out_.begin_object("search_pool");
		out_.text("mode", service_.settings.postgres.url.empty() ? "high_cpu" : "high_io");
		out_.unsigned_integer("high_cpu_threads", service_.cores);
		out_.unsigned_integer("high_io_threads", service_.connections);
		out_.end_object();
	}

	void write_quota()
	{
		const model::QuotaExceeded exceeded = service_.dispatcher->quota_exceeded();
		out_.begin_object("quota");
		out_.name("config");
		write_quota_config(out_, service_.dispatcher->quota_config());
		out_.begin_object("exceeded");
		out_.boolean("resident_memory", exceeded.resident_memory);
		out_.boolean("disk_usage", exceeded.disk_usage);
		out_.end_object();
		out_.end_object();
	}

	void write_requests()
	{
		out_.begin_object("requests");
		write_responses("rest", telemetry::Api::kRest);
		write_responses("grpc", telemetry::Api::kGrpc);
		out_.end_object();
	}

	/* "POST /collections/{collection_name}/points/search": {"200": {...}};
	 * "/qdrant.Points/Search": {"0": {...}} */
	void write_responses(std::string_view name, telemetry::Api api)
	{
		out_.begin_object(name);
		out_.begin_object("responses");
		if (api == telemetry::Api::kGrpc && options_.is_for_client_1_16)
			write_successes(service_.requests->snapshot(api));
		else
			write_endpoints(service_.requests->snapshot(api));
		out_.end_object();
		if (options_.per_collection)
			write_collection_responses(api);
		out_.end_object();
	}

	void write_collection_responses(telemetry::Api api)
	{
		out_.begin_object("per_collection_responses");
		for (const auto &[collection, kinds] : service_.requests->by_collection(api)) {
			out_.begin_object(shown(collection));
			write_endpoints(kinds);
			out_.end_object();
		}
		out_.end_object();
	}

	void write_successes(const telemetry::RequestKinds &kinds)
	{
		for (const auto &[kind, durations] : kinds)
			if (telemetry::is_success(kind)) {
				out_.name(kind.endpoint);
				write_durations(durations);
			}
	}

	/* In the map's order the statuses of an endpoint follow each other. */
	void write_endpoints(const std::map<telemetry::RequestKind, telemetry::Durations> &kinds)
	{
		std::string open;
		for (const auto &[kind, durations] : kinds) {
			const std::string method(kind.method),
				endpoint = method + (method.empty() ? "" : " ") + std::string(kind.endpoint);
			if (endpoint != open) {
				if (!open.empty())
					out_.end_object();
				out_.begin_object(endpoint);
				open = endpoint;
			}
			out_.name(std::to_string(kind.status));
			write_durations(durations);
		}
		if (!open.empty())
			out_.end_object();
	}

	void write_durations(const telemetry::Durations &durations)
	{
		constexpr double kMicros = 1e6;
		out_.begin_object();
		out_.unsigned_integer("count", durations.count);
		out_.number("avg_duration_micros", durations.total / static_cast<double>(durations.count) * kMicros);
		out_.number("min_duration_micros", durations.least * kMicros);
		out_.number("max_duration_micros", durations.most * kMicros);
		out_.unsigned_integer("total_duration_micros", static_cast<uint64_t>(durations.total * kMicros));
		out_.text("last_responded", model::iso_time(durations.last));
		out_.end_object();
	}

	void write_memory()
	{
		const telemetry::MemoryFigures memory = telemetry::memory_figures();
		out_.begin_object("memory");
		out_.unsigned_integer("active_bytes", memory.active);
		out_.unsigned_integer("allocated_bytes", memory.allocated);
		out_.unsigned_integer("metadata_bytes", memory.metadata);
		out_.unsigned_integer("resident_bytes", memory.resident);
		out_.unsigned_integer("retained_bytes", memory.retained);
		out_.end_object();
	}

	const Service &service_;
	const auth::Access &access_;
	const TelemetryOptions options_;
	std::map<std::string, model::HardwareUsage> usage_; /* of the collections that have been written */
	JsonWriter out_;
};

} /* namespace */

std::vector<std::string> visible_collections(const Service &service, const auth::Access &access)
{
	std::vector<std::string> names = service.dispatcher->list_collections();
	std::erase_if(names, [&](const std::string &name) { return !access.sees(name); });
	return names;
}

std::string telemetry_json(const Service &service, const auth::Access &access, const TelemetryOptions &options)
{
	return Report(service, access, options).write();
}

} /* namespace vecext::api::rest */
