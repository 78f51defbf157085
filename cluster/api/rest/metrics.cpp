/*
 * metrics.cpp: the families of /metrics, with Qdrant's names.
 *
 * How many points have which named vector would take a count of the whole table;
 * collection_vectors says the collection's points for each. A peer counts the points of
 * its own replicas and asks no other peer. collection_leader_points is ours: its sum over
 * all peers counts each point once.
 */
#include <prometheus/collectable.h>

#include <algorithm>
#include <set>

#include "api/common/vector_names.h"
#include "api/common/cluster_answers.h"
#include "api/rest/database_metrics.h"
#include "api/rest/service.h"
#include "audit/log_files.h"
#include "maintenance/replica_audit.h"
#include "model/error.h"
#include "telemetry/process.h"
#include "telemetry/prometheus.h"
#include "telemetry/traces.h"

namespace vecext::api::rest {

namespace {

using prometheus::MetricFamily;
using telemetry::add;
using telemetry::Api;
using telemetry::counter;
using telemetry::counters;
using telemetry::Durations;
using telemetry::Families;
using telemetry::gauge;
using telemetry::gauges;
using telemetry::histograms;
using telemetry::MetricLabels;
using telemetry::RequestKind;

struct CollectionFigures {
	std::string name;
	model::CollectionInfo info; /* without payload_schema */
	model::CollectionClusterInfo cluster;
};

std::vector<CollectionFigures> collection_figures(dispatch::Dispatcher &dispatcher)
{
	std::vector<CollectionFigures> all;
	for (const std::string &name : dispatcher.list_collections()) {
		try {
			all.push_back({name, dispatcher.collection_summary(name), dispatcher.collection_cluster_info(name)});
		} catch (const model::Error &error) {
			if (error.kind() != model::ErrorKind::kNotFound) /* dropped meanwhile */
				throw;
		}
	}
	return all;
}

void append(Families &to, Families &&more)
{
	std::move(more.begin(), more.end(), std::back_inserter(to));
}

/* ---- the process ---- */

Families app_families(const config::Settings &settings)
{
	MetricFamily info = gauges("app_info", "information about qdrant server");
	add(info, 1, {{"name", "qdrant"}, {"version", settings.service.reported_version}});
	return {
		info,
		gauge("app_status_recovery_mode", "whether recovery mode is on", settings.storage.recovery_mode.has_value()),
		gauge("cluster_enabled", "whether this is a node of a cluster", settings.cluster.enabled)};
}

Families cluster_families(const model::ClusterStatus &status)
{
	const bool is_working = status.state == model::ConsensusState::kWorking;
	MetricFamily commit = counters("cluster_commit", "index of the last committed change that this peer knows");
	add(commit, static_cast<double>(status.commit), {{"peer_id", std::to_string(status.peer_id)}});
	MetricFamily state = gauges("cluster_working_state", "whether this peer takes part in consensus");
	add(state, is_working, {{"state", "working"}});
	add(state, !is_working, {{"state", "stopped"}});
	MetricFamily updated = counters("cluster_last_update_timestamp_seconds", "when consensus last answered");
	if (is_working)
		add(updated, static_cast<double>(std::chrono::system_clock::to_time_t(status.last_update)));
	return {
		gauge("cluster_peers_total", "peers of the cluster", status.peers.size()),
		counter("cluster_term", "current term of Raft", status.term),
		commit,
		gauge("cluster_pending_operations_total", "changes that this peer has yet to apply", status.pending_operations),
		gauge("cluster_voter", "whether this peer votes", status.is_voter),
		updated,
		state};
}

/* These are not Qdrant's. */
Families link_families(const model::ClusterStatus &status)
{
	const auto is_unreachable = [&](const auto &peer) { return status.send_failures.contains(peer.second); };
	const model::PeerVersion &own = status.versions.at(status.peer_id);
	MetricFamily info =
		gauges("cluster_peer_info", "this peer's version, and the highest protocol level that it speaks");
	add(info, 1,
		{{"peer_id", std::to_string(status.peer_id)},
		 {"version", own.version},
		 {"protocol_level", std::to_string(own.level)}});
	return {gauge("cluster_has_leader", "whether this peer knows a leader of Raft, and so reaches a majority",
				  status.leader.has_value()),
			gauge("cluster_unreachable_peers", "peers that do not answer this one",
				  std::ranges::count_if(status.peers, is_unreachable)),
			gauge("cluster_protocol_level", "level of the peer protocol that every peer must speak", status.level),
			info};
}

Families storage_families(const Service &service)
{
	const telemetry::DiskUsage disk = telemetry::disk_usage(service.settings.storage.storage_path);
	return {
		gauge("postgres_up", "whether PostgreSQL answers and no other vecextd has taken over the database",
			  service.dispatcher->has_database()),
		gauge("storage_write_locked", "whether the write lock is set", service.dispatcher->write_lock().has_value()),
		gauge("storage_free_bytes", "free disk space below the storage path", disk.free)};
}

Families quota_families(const model::QuotaExceeded &exceeded)
{
	MetricFamily family = gauges("quota_exceeded", "whether a resource is over its quota");
	add(family, exceeded.resident_memory, {{"resource", "resident_memory"}});
	add(family, exceeded.disk_usage, {{"resource", "disk_usage"}});
	return {family};
}

Families memory_families()
{
	const telemetry::MemoryFigures memory = telemetry::memory_figures();
	return {gauge("memory_active_bytes", "memory that the allocator has from the system", memory.active),
			gauge("memory_allocated_bytes", "memory in use by the process", memory.allocated),
			gauge("memory_metadata_bytes", "memory of the allocator itself", memory.metadata),
			gauge("memory_resident_bytes", "memory of the process in RAM", memory.resident),
			gauge("memory_retained_bytes", "memory that the allocator keeps for later", memory.retained)};
}

Families process_families()
{
	const telemetry::ProcessFigures process = telemetry::process_figures();
	return {gauge("process_threads", "threads of the process", process.threads),
			gauge("process_open_mmaps", "memory maps of the process", process.open_mmaps),
			gauge("system_max_mmaps", "memory maps that a process may have", process.max_mmaps),
			gauge("process_open_fds", "open file descriptors", process.open_fds),
			gauge("process_max_fds", "file descriptors that the process may have", process.max_fds),
			counter("process_minor_page_faults_total", "page faults without disk access", process.minor_page_faults),
			counter("process_major_page_faults_total", "page faults with disk access", process.major_page_faults)};
}

/* ---- collections ---- */

uint64_t vectors_in(const CollectionFigures &one)
{
	return one.info.points_count * (one.info.config.vectors.size() + one.info.config.sparse_vectors.size());
}

/* The family with a value for each collection, labelled "id". */
template <class Value> MetricFamily by_id(MetricFamily family, const std::vector<CollectionFigures> &all, Value value)
{
	for (const CollectionFigures &one : all)
		add(family, static_cast<double>(value(one)), {{"id", one.name}});
	return family;
}

/* A family with a value for each vector of each collection. */
template <class Value>
MetricFamily by_vector(const char *name, const char *help, const char *label, const std::vector<CollectionFigures> &all,
					   Value value)
{
	MetricFamily family = gauges(name, help);
	for (const CollectionFigures &one : all)
		for (const std::string &vector : vector_names(one.info.config))
			add(family, static_cast<double>(value(one)), {{label, one.name}, {"vector", vector}});
	return family;
}

Families hardware_families(const std::vector<CollectionFigures> &all)
{
	using Usage = model::HardwareUsage;
	const auto family = [&](const std::string &name, const char *help, uint64_t Usage::*member) {
		return by_id(counters("collection_hardware_metric_" + name, help), all,
					 [member](const CollectionFigures &one) { return one.info.usage.*member; });
	};
	return {family("cpu", "microseconds spent on requests", &Usage::microseconds),
			family("payload_io_read", "bytes of payloads returned", &Usage::payload_bytes_read),
			family("payload_io_write", "bytes of payloads written", &Usage::payload_bytes_written),
			family("vector_io_read", "bytes of vectors returned", &Usage::vector_bytes_read),
			family("vector_io_write", "bytes of vectors written", &Usage::vector_bytes_written)};
}

Families replica_families(const std::vector<CollectionFigures> &all)
{
	const auto is_active = [](const auto &replica) { return replica.second == model::ReplicaState::kActive; };
	std::vector<uint64_t> active;
	for (const CollectionFigures &one : all)
		for (const auto &[id, shard] : one.cluster.shards)
			active.push_back(static_cast<uint64_t>(std::ranges::count_if(shard.replicas, is_active)));
	if (active.empty())
		return {};
	const auto [least, most] = std::ranges::minmax(active);
	return {gauge("collection_active_replicas_min", "least number of active replicas of a shard", least),
			gauge("collection_active_replicas_max", "greatest number of active replicas of a shard", most)};
}

uint64_t dead_replicas(const std::vector<CollectionFigures> &all)
{
	uint64_t count = 0;
	for (const CollectionFigures &one : all)
		count += dead_replicas_of(one.cluster.shards);
	return count;
}

/* Counts the transfers that have this peer at the given end. */
auto own_transfers(model::PeerId model::TransferInfo::*end)
{
	return [end](const CollectionFigures &one) {
		return std::ranges::count(one.cluster.transfers, one.cluster.peer_id, end);
	};
}

Families leader_families(const std::vector<CollectionFigures> &all)
{
	MetricFamily shards = gauges("collection_leader_shards", "shards that this peer leads");
	MetricFamily points = gauges("collection_leader_points", "points in the shards that this peer leads");
	for (const CollectionFigures &one : all) {
		uint64_t led = 0, in_them = 0;
		for (const auto &[id, shard] : one.cluster.shards)
			if (shard.leader == one.cluster.peer_id) {
				led++;
				in_them += local_points_of(one.cluster, id);
			}
		add(shards, static_cast<double>(led), {{"id", one.name}});
		add(points, static_cast<double>(in_them), {{"id", one.name}});
	}
	return {shards, points};
}

Families audit_families(const std::vector<CollectionFigures> &all, const maintenance::ReplicaAudit &audit)
{
	return {by_id(gauges("collection_differing_points", "points in which this peer has found replicas to differ"), all,
				  [&](const CollectionFigures &one) { return audit.differing_points(one.name); })};
}

Families movement_families(const std::vector<CollectionFigures> &all, const std::optional<model::Rebalance> &rebalance)
{
	const bool is_running = rebalance && rebalance->status == model::RebalanceStatus::kRunning;
	return {by_id(gauges("collection_resharding", "whether a collection is being resharded"), all,
				  [](const CollectionFigures &one) { return resharding_of(one.cluster) != nullptr; }),
			gauge("cluster_rebalance_moves_remaining", "transfers that the running rebalance has yet to finish",
				  is_running ? rebalance->moves->size() - rebalance->done : 0)};
}

Families collection_families(const std::vector<CollectionFigures> &all)
{
	using Figures = const CollectionFigures &;
	const auto zero = [](Figures) { return 0; };
	uint64_t vectors = 0;
	for (const CollectionFigures &one : all)
		vectors += vectors_in(one);
	Families families{
		gauge("collections_total", "number of collections", all.size()),
		gauge("collections_vector_total", "number of vectors in all collections", vectors),
		by_id(gauges("collection_points", "number of points of a collection"), all,
			  [](Figures one) { return one.info.points_count; }),
		by_vector("collection_vectors", "number of vectors of a collection, by name", "collection", all,
				  [](Figures one) { return one.info.points_count; }),
		by_vector("collection_indexed_only_excluded_points", "points that indexed_only searches leave out", "id", all,
				  zero),
		by_id(gauges("collection_running_optimizations", "index builds that are running"), all,
			  [](Figures one) { return one.info.running_builds; }),
		by_id(gauges("collection_failed_optimizations", "vectors whose last index build failed"), all,
			  [](Figures one) { return one.info.failed_builds; }),
		by_id(gauges("collection_update_queue_length", "updates that wait"), all,
			  [](Figures one) { return one.info.update_queue_length; }),
		by_id(gauges("collection_update_queue_deferred_points", "points that wait for their index"), all, zero),
		gauge("collection_dead_replicas", "replicas that are dead or under repair, in all collections",
			  dead_replicas(all)),
		by_id(gauges("collection_shard_transfer_incoming", "transfers of shards to this node"), all,
			  own_transfers(&model::TransferInfo::to)),
		by_id(gauges("collection_shard_transfer_outgoing", "transfers of shards from this node"), all,
			  own_transfers(&model::TransferInfo::from)),
	};
	append(families, hardware_families(all));
	append(families, replica_families(all));
	return families;
}

/* A collection that a recovery creates is counted before it exists. */
Families snapshot_families(const std::vector<CollectionFigures> &all, const snapshot::Activity &activity)
{
	std::set<std::string> names;
	for (const CollectionFigures &one : all)
		names.insert(one.name);
	double oldest = 0;
	for (const snapshot::TaskStatus &task : activity.running) {
		if (!task.collection.empty())
			names.insert(task.collection);
		oldest = std::max(oldest, task.kind == snapshot::TaskKind::kCreation ? task.seconds : 0);
	}
	MetricFamily creating = gauges("snapshot_creation_running", "snapshots that are made");
	MetricFamily recovering = gauges("snapshot_recovery_running", "snapshots that are read back");
	MetricFamily created = counters("snapshot_created_total", "snapshots since the start");
	for (const std::string &name : names) {
		add(creating, static_cast<double>(activity.count_running(name, snapshot::TaskKind::kCreation)), {{"id", name}});
		add(recovering, static_cast<double>(activity.count_running(name, snapshot::TaskKind::kRecovery)),
			{{"id", name}});
		add(created, static_cast<double>(activity.count_created(name)), {{"id", name}});
	}
	MetricFamily last = gauges("snapshot_last_success_timestamp_seconds", "when this node last made a snapshot");
	for (const CollectionFigures &one : all)
		if (const auto time = activity.last_success.find(one.name); time != activity.last_success.end())
			add(last, static_cast<double>(time->second), {{"id", one.name}});
	return {
		creating,
		recovering,
		created,
		last,
		counter("snapshot_schedule_failures_total", "failed attempts at a scheduled backup",
				activity.schedule_failures),
		gauge("snapshot_creation_oldest_seconds", "how long the oldest snapshot has been holding back VACUUM", oldest)};
}

/* ---- requests ---- */

struct Reported {
	RequestKind kind;
	Durations durations;
	std::string collection; /* "" for all */

	MetricLabels labels() const
	{
		MetricLabels all;
		if (kind.api() == Api::kRest)
			all.push_back({"method", std::string(kind.method)});
		all.push_back({"endpoint", std::string(kind.endpoint)});
		all.push_back({"status", std::to_string(kind.status)});
		if (!collection.empty())
			all.push_back({"collection", collection});
		return all;
	}
};

void add_reported(std::vector<Reported> &to, const telemetry::RequestKinds &kinds, const std::string &collection)
{
	for (const auto &[kind, durations] : kinds)
		if (telemetry::is_reported(kind.endpoint))
			to.push_back({kind, durations, collection});
}

/* By collection only what succeeded is known; failures stay together. */
std::vector<Reported> reported(const telemetry::RequestStatistics &requests, Api api, bool per_collection)
{
	std::vector<Reported> all;
	telemetry::RequestKinds together = requests.snapshot(api);
	if (per_collection) {
		std::erase_if(together, [](const auto &entry) { return telemetry::is_success(entry.first); });
		for (const auto &[collection, kinds] : requests.by_collection(api))
			add_reported(all, kinds, collection);
	}
	add_reported(all, together, "");
	return all;
}

/* As with Qdrant, REST reports durations of successes only, gRPC of all calls. */
template <class Value>
MetricFamily duration_family(MetricFamily family, const std::vector<Reported> &requests, Value value)
{
	for (const Reported &request : requests)
		if (request.kind.api() == Api::kGrpc || request.kind.status == 200)
			add(family, value(request.durations), request.labels());
	return family;
}

/* `api` begins the names: "rest". */
Families request_families(const std::string &api, const std::vector<Reported> &requests)
{
	const std::string responses = api + "_responses";
	MetricFamily total = counters(responses + "_total", "responses through this API");
	for (const Reported &request : requests)
		add(total, static_cast<double>(request.durations.count), request.labels());
	return {
		total,
		duration_family(gauges(responses + "_avg_duration_seconds", "average duration of a response"), requests,
						[](const Durations &d) { return d.total / static_cast<double>(d.count); }),
		duration_family(gauges(responses + "_min_duration_seconds", "least duration of a response"), requests,
						[](const Durations &d) { return d.least; }),
		duration_family(gauges(responses + "_max_duration_seconds", "greatest duration of a response"), requests,
						[](const Durations &d) { return d.most; }),
		duration_family(histograms(responses + "_duration_seconds", "durations of responses"), requests,
						[](const Durations &d) -> const Durations & { return d; }),
	};
}

class NodeMetrics final : public prometheus::Collectable {
public:
	NodeMetrics(const Service &service, bool per_collection) : service_(service), per_collection_(per_collection) {}

	Families Collect() const override
	{
		Families families = app_families(service_.settings);
		if (const auto status = service_.dispatcher->cluster_status()) {
			append(families, cluster_families(*status));
			append(families, link_families(*status));
		}
		append(families, storage_families(service_));
		if (const config::AuditSettings &log = service_.settings.audit; log.enabled)
			families.push_back(
				gauge("audit_log_dir_size_bytes", "size of the audit log", audit::bytes_of_files(log.dir)));
		const std::vector<CollectionFigures> collections = collection_figures(*service_.dispatcher);
		append(families, collection_families(collections));
		append(families, snapshot_families(collections, service_.snapshot_activity()));
		if (service_.settings.cluster.enabled) {
			append(families, leader_families(collections));
			append(families, audit_families(collections, *service_.audit));
			append(families, movement_families(collections, service_.dispatcher->rebalance_status()));
		}
		append(families, request_families("rest", reported(*service_.requests, Api::kRest, per_collection_)));
		append(families, request_families("grpc", reported(*service_.requests, Api::kGrpc, per_collection_)));
		append(families, quota_families(service_.dispatcher->quota_exceeded()));
		const model::DatabaseFigures database = service_.database_figures();
		append(families, database_families(database, service_.dispatcher->list_collections()));
		append(families, subscription_families(database.subscribed));
		if (const auto cache = service_.cache_figures())
			append(families, cache_families(*cache));
		append(families, embedding_families(service_.embedding_figures()));
		append(families, tracing_families(service_.traces->export_figures()));
		append(families, memory_families());
		append(families, process_families());
		return families;
	}

private:
	const Service &service_;
	const bool per_collection_;
};

} /* namespace */

std::string metrics_text(const Service &service, bool per_collection)
{
	return telemetry::prometheus_text(NodeMetrics(service, per_collection).Collect(),
									  service.settings.service.metrics_prefix);
}

} /* namespace vecext::api::rest */
