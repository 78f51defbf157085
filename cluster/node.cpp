/*
 * node.cpp: from settings to running parts.
 */
#include "node.h"

#include <simdjson.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <future>
#include <mutex>
#include <random>
#include <thread>

#include "api/grpc/methods.h"
#include "api/rest/audit_route.h"
#include "api/rest/collection_routes.h"
#include "api/rest/dashboard_routes.h"
#include "api/rest/embed_route.h"
#include "api/rest/json_reader.h"
#include "api/rest/point_routes.h"
#include "api/rest/request_trace.h"
#include "api/rest/row_routes.h"
#include "api/rest/service_routes.h"
#include "api/rest/snapshot_codec.h"
#include "api/rest/snapshot_routes.h"
#include "audit/log.h"
#include "audit/peers.h"
#include "base/files/headroom.h"
#include "base/files/small_file.h"
#include "base/scheduling/caller.h"
#include "collection/catalog/cache_use.h"
#include "collection/catalog/pending_points.h"
#include "collection/inspection.h"
#include "collection/graph_watch.h"
#include "collection/metadata/optimizers.h"
#include "collection/table_of_content.h"
#include "config/cpu.h"
#include "consensus/etcd_store.h"
#include "config/version.h"
#include "dispatch/cluster.h"
#include "embedding/embedded_columns.h"
#include "inference/embedder.h"
#include "maintenance/replica_audit.h"
#include "model/random_uuid.h"
#include "peer/network.h"
#include "postgres/cached_figure.h"
#include "postgres/api_role.h"
#include "postgres/disk_guard.h"
#include "postgres/disk_room.h"
#include "postgres/extension_update.h"
#include "postgres/statement_span.h"
#include "postgres/storage_owner.h"
#include "postgres/upgrade/workspace.h"
#include "replication/replication.h"
#include "snapshot/snapshots.h"
#include "snapshot/takeover.h"
#include "source/figures.h"
#include "source/follower.h"
#include "telemetry/process.h"
#include "telemetry/traces.h"

namespace vecext {

namespace {

using config::Settings;

/* Of PostgreSQL's part of updates, as of the worker that merges: a tenth of a search's
 * share of a processor that both want. */
constexpr int kUpdateNiceness = 10;

/* Whoever decodes more keeps searches waiting, should there be any. */
constexpr size_t kLargeBody = 64 * 1024;

/* For running requests at the end. */
constexpr std::chrono::seconds kDrainTime{30};

/* For stopped snapshots to drop their tables. */
constexpr std::chrono::seconds kCleanUpTime{10};

/* Of a backup or its restore. */
constexpr std::chrono::seconds kWaitForMajority{10};

/* That this process may use at a time. */
unsigned cores(const Settings &settings)
{
	const size_t usable = scheduling::usable_cores().size();
	const unsigned all = std::max(usable > 0 ? static_cast<unsigned>(usable) : std::thread::hardware_concurrency(), 1u);
	const unsigned wanted = settings.storage.cpu.cores;
	return std::min({all, telemetry::processor_limit().value_or(all), wanted > 0 ? wanted : all});
}

/* Handlers wait for PostgreSQL most of their time. */
unsigned worker_threads(const Settings &settings)
{
	return settings.service.max_workers ? static_cast<unsigned>(settings.service.max_workers)
										: std::max(16u, 4 * cores(settings));
}

uint32_t pool_size(const Settings &settings)
{
	return settings.postgres.pool_size ? settings.postgres.pool_size : std::max(8u, 2 * cores(settings) + 2);
}

std::string consensus_directory(const Settings &settings)
{
	return settings.storage.storage_path + "/consensus";
}

/* Kept beside the data. A random one is below 2^53, so that readers of JSON do not round it. */
uint64_t own_peer_id(const Settings &settings)
{
	const std::string path = settings.storage.storage_path + "/.peer_id";
	const uint64_t wanted = settings.cluster.enabled ? settings.cluster.peer_id.value_or(0) : 0;
	if (const auto stored = consensus::EtcdStore::stored_peer_id(consensus_directory(settings))) {
		if (wanted != 0 && wanted != *stored)
			throw std::runtime_error(fmt::format(
				"cluster.peer_id {} differs from {}, the id that this storage has in its cluster", wanted, *stored));
		return *stored;
	}
	uint64_t id = wanted;
	if (id != 0 || std::ifstream(path) >> id)
		return id;
	id = std::mt19937_64(std::random_device{}())() >> 11;
	files::replace_file(path, std::to_string(id) + "\n");
	return id;
}

/* A text, integer or bool in JSON; unset for others, which match nothing. */
std::optional<model::MatchValue> match_value(const std::string &json)
{
	simdjson::dom::parser parser;
	simdjson::dom::element value;
	if (parser.parse(json).get(value) != simdjson::SUCCESS)
		return std::nullopt;
	if (value.is_string())
		return model::MatchValue{std::string(value.get_string().value_unsafe())};
	if (value.is_int64())
		return model::MatchValue{value.get_int64().value_unsafe()};
	if (value.is_bool())
		return model::MatchValue{value.get_bool().value_unsafe()};
	return std::nullopt;
}

bool point_exists(dispatch::Dispatcher &dispatcher, const auth::ValueExists &claim)
{
	model::Filter filter;
	for (const auto &[key, json] : claim.matches) {
		const std::optional<model::MatchValue> value = match_value(json);
		if (!value)
			return false;
		model::FieldCondition condition;
		condition.key = key;
		condition.match = *value;
		filter.must.emplace_back(std::move(condition));
	}
	const scheduling::Caller caller(claim.claims);
	return dispatcher.has_point(claim.collection, filter);
}

/* A larger request would not fit into the memory even alone. */
uint64_t largest_request(uint64_t wanted_mb)
{
	return std::min(wanted_mb << 20, telemetry::memory_limit_bytes() / 16);
}

api::http::ServerOptions http_options(const Settings &settings, std::shared_ptr<scheduling::RequestMemory> memory)
{
	api::http::ServerOptions options;
	options.threads = worker_threads(settings);
	if (settings.postgres.url.empty())
		options.at_once = std::min(options.threads, cores(settings));
	options.max_body_bytes = largest_request(settings.service.max_request_size_mb);
	options.max_slow = static_cast<unsigned>(settings.service.max_slow_requests);
	options.memory = std::move(memory);
	options.cors = settings.service.enable_cors;
	options.idle_timeout = settings.service.keep_alive_timeout;
	options.header_timeout = settings.service.client_request_timeout;
	options.disconnect_timeout = settings.service.client_disconnect_timeout;
	options.drain_timeout = kDrainTime;
	return options;
}

std::optional<uint8_t> percent_of(uint64_t part, uint64_t whole)
{
	if (whole == 0)
		return std::nullopt;
	return static_cast<uint8_t>(std::min<uint64_t>(part * 100 / whole, 100));
}

model::QuotaUsage measured_usage(const std::string &storage_path)
{
	const telemetry::DiskUsage disk = telemetry::disk_usage(storage_path);
	return {percent_of(telemetry::resident_bytes_of_family(), telemetry::memory_limit_bytes()),
			percent_of(disk.total - std::min(disk.total, disk.free + postgres::reusable_disk_bytes()), disk.total)};
}

/* Files may use a little of the headroom, so that a full node can still send a snapshot elsewhere. */
std::unique_ptr<postgres::DiskGuard> guard_disk(const Settings &settings)
{
	if (!settings.postgres.url.empty())
		return nullptr;
	const std::string &storage = settings.storage.storage_path;
	files::keep_headroom(storage, postgres::DiskSpace::at(storage).headroom() / 8 * 7);
	return std::make_unique<postgres::DiskGuard>(storage);
}

std::shared_ptr<scheduling::Permits> permits_for(
	uint32_t limit, std::chrono::nanoseconds longest_turn = std::chrono::nanoseconds::max())
{
	return limit > 0 ? std::make_shared<scheduling::Permits>(limit, longest_turn) : nullptr;
}

collection::NodeSettings node_settings(const config::StorageSettings &storage)
{
	collection::NodeSettings settings;
	settings.defaults = storage.collection;
	settings.search_timeout_seconds = storage.search_timeout_sec;
	settings.most_memory = storage.most_memory;
	settings.memory_limit = telemetry::memory_limit_bytes();
	settings.replica_memory = std::make_shared<scheduling::ByteBudget>(settings.memory_limit / 8);
	settings.max_collections = storage.max_collections;
	constexpr std::chrono::milliseconds kLongestUpdateTurn{500}; /* a longer one may be waiting for a lock */
	settings.updates = permits_for(storage.cpu.updates, kLongestUpdateTurn);
	settings.quota = storage.quotas;
	settings.measure = [path = storage.storage_path] { return measured_usage(path); };
	return settings;
}

/* A dropped collection or an unusable attached table must not hide the others. */
model::VectorRecalls expected_recalls(const collection::TableOfContent &toc, model::Deadline deadline)
{
	model::VectorRecalls recalls;
	for (const std::string &name : toc.names()) {
		try {
			const auto found = toc.get(name);
			collection::add_expected_recalls(*found->live_state(), *found->context().pool, deadline, &recalls);
		} catch (const model::Error &error) {
			if (error.kind() == model::ErrorKind::kTimeout)
				throw;
			spdlog::debug("the recall of {} cannot be read: {}", name, error.what());
		}
	}
	return recalls;
}

/* A server that does not answer is not asked, so that a scrape can tell of it in time. */
auto database_figures(const std::shared_ptr<postgres::Pool> &pool,
					  const std::shared_ptr<collection::TableOfContent> &toc,
					  const std::shared_ptr<dispatch::Dispatcher> &dispatcher)
{
	const auto pending = std::make_shared<postgres::CachedFigure<model::PendingPointCounts>>(
		[pool](model::Deadline deadline) { return collection::count_pending(*pool, deadline); });
	const auto recalls = std::make_shared<postgres::CachedFigure<model::VectorRecalls>>(
		[toc](model::Deadline deadline) { return expected_recalls(*toc, deadline); });
	const auto subscribed = std::make_shared<postgres::CachedFigure<model::SubscriptionFigures>>(
		[pool](model::Deadline deadline) { return source::read_figures(*pool, deadline); });
	return [pool, dispatcher, pending, recalls, subscribed] {
		model::DatabaseFigures figures{postgres::statement_times(), pool->connection_counts()};
		if (dispatcher->has_database()) {
			figures.pending = pending->read();
			figures.recalls = recalls->read();
			figures.subscribed = subscribed->read().value_or(model::SubscriptionFigures());
		}
		return figures;
	};
}

/* `embedded` is null for an external server, and outlives the routes. */
auto cache_figures(const std::shared_ptr<postgres::Pool> &pool, const postgres::EmbeddedServer *embedded,
				   const std::shared_ptr<dispatch::Dispatcher> &dispatcher)
{
	const auto cached =
		std::make_shared<postgres::CachedFigure<model::CacheFigures>>([pool, embedded](model::Deadline deadline) {
			model::CacheFigures figures = collection::read_cache_use(*pool, deadline);
			if (const pid_t server = embedded ? embedded->process() : -1; server > 0)
				figures.resident_bytes = telemetry::resident_bytes_of_family(server);
			return figures;
		});
	return [cached, dispatcher] { return dispatcher->has_database() ? cached->read() : std::nullopt; };
}

/* `columns` is null on a peer. */
auto embedding_figures(const std::shared_ptr<inference::Embedder> &embedder,
					   const std::shared_ptr<embedding::EmbeddedColumns> &columns,
					   const std::shared_ptr<dispatch::Dispatcher> &dispatcher)
{
	return [embedder, columns, dispatcher] {
		model::EmbeddingFigures figures =
			columns ? columns->figures(dispatcher->has_database()) : model::EmbeddingFigures();
		for (const auto &[name, count] : embedder->tokens())
			figures.tokens[name] += count;
		return figures;
	};
}

files::TlsFiles tls_files(const Settings &settings)
{
	const bool verify = settings.service.verify_https_client_certificate;
	return {settings.tls.cert, settings.tls.key, verify ? settings.tls.ca_cert : std::string(), settings.tls.cert_ttl};
}

/* Nodes that share an authority can download each other's snapshots. */
http_client::Certificates client_certificates(const Settings &settings)
{
	http_client::Certificates certificates;
	std::error_code absent;
	if (settings.service.enable_tls && std::filesystem::is_regular_file(settings.tls.ca_cert, absent))
		certificates.authority = settings.tls.ca_cert;
	if (settings.service.enable_tls && settings.service.verify_https_client_certificate) {
		certificates.certificate = settings.tls.cert;
		certificates.key = settings.tls.key;
	}
	return certificates;
}

/* Founding or joining cannot be undone, and a second peer that joins and then ends takes the majority
 * with it. So a taken port or a bad certificate must stop the start before that. */
void try_api_ports(const Settings &settings)
{
	const config::ServiceSettings &service = settings.service;
	const files::TlsFiles tls = tls_files(settings);
	const auto not_ready = [](const api::http::Request &) { return api::http::Response{.status = 503}; };
	api::http::Server trial({.threads = 1});
	for (const std::optional<uint16_t> port :
		 {std::optional(service.http_port), service.grpc_port, service.metrics_port})
		if (port)
			trial.listen({service.host, *port, not_ready, service.enable_tls ? &tls : nullptr});
}

peer::NetworkOptions network_options(const Settings &settings, model::PeerId self)
{
	const config::ClusterSettings &cluster = settings.cluster;
	peer::NetworkOptions options{.peer_id = self,
								 .host = settings.service.host,
								 .port = cluster.p2p_port,
								 .directory = consensus_directory(settings),
								 .bootstrap = cluster.bootstrap,
								 .api_key = settings.service.api_key,
								 .alt_api_key = settings.service.alt_api_key,
								 .enforce_internal_auth = cluster.enforce_internal_auth,
								 .version = std::string(config::kVersion),
								 .connection_pool_size = cluster.connection_pool_size,
								 .threads = 2 * worker_threads(settings),
								 .grpc_timeout = cluster.grpc_timeout,
								 .connection_timeout = cluster.connection_timeout,
								 .silence_timeout = cluster.replica_timeout,
								 .ping_period = std::min(std::chrono::milliseconds(1000), cluster.replica_timeout / 5),
								 .drain_timeout = kDrainTime};
	if (cluster.enable_tls)
		options.tls = {settings.tls.cert, settings.tls.key, settings.tls.ca_cert, settings.tls.cert_ttl};
	return options;
}

replication::Options replication_options(const Settings &settings)
{
	return {.recovery_mode = settings.storage.recovery_mode,
			.is_listener = settings.cluster.is_listener,
			.outgoing_transfers = settings.cluster.outgoing_transfers_limit,
			.incoming_transfers = settings.cluster.incoming_transfers_limit};
}

/* Nothing is drained, since each further answer would come from the wrong cluster. The kernel ends our children. */
void end_as_refused(const consensus::JoinRefused &refusal)
{
	spdlog::critical("{}", refusal.what());
	spdlog::default_logger()->flush();
	std::_Exit(consensus::JoinRefused::kExitStatus);
}

consensus::Options consensus_options(const Settings &settings, model::PeerId self, const std::string &user)
{
	const config::ClusterSettings &cluster = settings.cluster;
	return {.directory = consensus_directory(settings),
			.peer_id = self,
			.uri = cluster.uri,
			.bootstrap = cluster.bootstrap,
			.p2p_port = cluster.p2p_port,
			.user = user,
			.etcd_bin = cluster.etcd_bin,
			.version = std::string(config::kVersion),
			.is_listener = cluster.is_listener || settings.storage.recovery_mode, /* both get new shards last */
			.zone = cluster.zone,
			.reinit = cluster.reinit,
			.tick = cluster.tick_period,
			.bootstrap_timeout = cluster.bootstrap_timeout,
			.peers = cluster.peers,
			.on_refusal = end_as_refused};
}

} /* namespace */

postgres::EmbeddedServer::Options embedded_server_options(const Settings &settings, const std::string &user)
{
	const config::PostgresSettings &postgres = settings.postgres;
	postgres::EmbeddedServer::Options options;
	options.directory = settings.storage.storage_path + "/postgres";
	options.bin_dir = postgres.bin_dir;
	options.user = user;
	options.settings = {postgres.shared_buffers_mb, postgres.maintenance_work_mem_mb, telemetry::memory_limit_bytes(),
						pool_size(settings), postgres.settings};
	if (const auto workers = config::maintenance_workers(settings.storage.cpu, static_cast<int>(cores(settings))))
		options.settings.others.try_emplace("max_parallel_maintenance_workers", std::to_string(*workers));
	options.tcp = {postgres.listen_host, postgres.listen_port, postgres.password};
	if (!postgres.listen_host.empty() && settings.service.enable_tls)
		options.tcp.tls = tls_files(settings);
	return options;
}

Node::Node(const Settings &settings)
	: settings_(settings), user_(postgres::storage_user(settings.storage.storage_path, settings.postgres.user)),
	  lock_(settings.storage.storage_path), disk_(guard_disk(settings)), peer_id_(own_peer_id(settings)),
	  traces_(std::make_unique<telemetry::Traces>(
		  settings.tracing, std::chrono::duration<double>(settings.service.slow_query_secs), std::to_string(peer_id_))),
	  requests_(std::make_shared<telemetry::RequestStatistics>())
{
	collection::overwrite_optimizers(settings.storage.optimizers_overwrite);
	if (settings.audit.enabled)
		audit_log_ = std::make_shared<audit::Log>(settings.audit, settings.cluster.enabled ? peer_id_ : 0);
	try {
		if (settings.cluster.enabled)
			start_as_peer();
		else
			start_alone();
		start_snapshots();
		start_embedding();
		start_following();
		start_graph_watch();
		start_apis();
		if (!settings.storage.recovery_mode)
			snapshots_->start_schedule();
	} catch (...) {
		stop();
		throw;
	}
}

void Node::start_alone()
{
	if (consensus::EtcdStore::has_data(consensus_directory(settings_)))
		throw std::runtime_error("the storage " + settings_.storage.storage_path + collection::kBelongsToCluster);
	open_collections(start_postgres());
}

/* The port opens before etcd starts, which needs its tunnels. PostgreSQL starts beside etcd. */
void Node::start_as_peer()
{
	if (!settings_.startup_snapshots.is_empty())
		throw snapshot::recovery_in_cluster();
	if (!consensus::EtcdStore::has_data(consensus_directory(settings_)) &&
		snapshot::must_import_before_founding(settings_))
		import_as_single_node();
	network_ = std::make_shared<peer::Network>(network_options(settings_, peer_id_));
	store_ = std::make_unique<consensus::EtcdStore>(consensus_options(settings_, peer_id_, user_), *network_);
	replication_ = std::make_shared<replication::Replication>(*store_, *network_, replication_options(settings_));
	audit::serve_entries(*network_, settings_.audit);
	network_->start();
	if (settings_.cluster.reinit || !consensus::EtcdStore::has_data(consensus_directory(settings_)))
		try_api_ports(settings_);
	const std::shared_future<void> opening = std::async(std::launch::async, [this] {
		open_collections(start_postgres());
		if (!pool_->extension().has_lists)
			network_->limit_level(model::kLevelLists - 1);
	});
	store_->start([&] {
		opening.get();
		return dispatch::stored_state(*toc_);
	});
	opening.get();
	cluster_ = std::make_shared<dispatch::Cluster>(*toc_, *store_, *network_, *replication_);
}

/* PostgreSQL keeps running. The new cluster gets the collections as it gets those of any former single node. */
void Node::import_as_single_node()
{
	open_collections(start_postgres());
	start_snapshots();
	snapshots_.reset();
	precedence_.reset();
	toc_.reset();
	pool_.reset();
}

void Node::start_snapshots()
{
	constexpr std::chrono::seconds timeout{60};
	dispatch::Cluster *const cluster = cluster_.get();
	const snapshot::ClusterCalls calls{
		.state = [=] { return cluster->store().state(); },
		.apply = [=](const auto &change) { cluster->apply_here(change, timeout); },
		.change_shards = [=](const auto &name, const auto &change) { cluster->change_shards(name, change, timeout); },
		.lead_shard = std::bind_front(&dispatch::Cluster::lead_shard, cluster),
		.await_known = std::bind_front(&dispatch::Cluster::await_known, cluster),
		.confirm_tables = std::bind_front(&dispatch::Cluster::confirm_tables, cluster),
		.confirm_name = [=](const auto &name) { cluster->find_current(name, std::nullopt, std::nullopt); },
		.catch_up = [=] { cluster->store().change([](model::ClusterState *) {}, kWaitForMajority); },
		.hold_updates = [this](auto until) { return replication_->holds().hold(until); },
		.unfit_peers = std::bind_front(&dispatch::Cluster::unfit_peers, cluster),
		.network = network_.get()};
	snapshots_ = std::make_shared<snapshot::Snapshots>(
		snapshot::Context{.toc = toc_,
						  .pool = pool_,
						  .codec = api::rest::snapshot_codec(),
						  .settings = settings_.snapshots,
						  .storage_path = settings_.storage.storage_path,
						  .has_own_postgres = postgres_ != nullptr,
						  .cluster = cluster ? std::make_shared<snapshot::ClusterCalls>(calls) : nullptr,
						  .cores = cores(settings_),
						  .most_waiting = std::max(worker_threads(settings_) / 2, 2u),
						  .certificates = client_certificates(settings_)});
	snapshots_->recover_at_start(settings_.startup_snapshots);
}

void Node::start_embedding()
{
	if (settings_.cluster.enabled || settings_.storage.recovery_mode)
		return;
	embedded_columns_ = std::make_shared<embedding::EmbeddedColumns>(
		settings_, pool_, [quota = toc_->quota()] { quota->check_growth(); });
}

void Node::start_following()
{
	if (settings_.storage.recovery_mode)
		return;
	if (!postgres_)
		return source::forget_source(*pool_);
	follower_ = std::make_unique<source::Follower>(settings_.source, postgres_->conninfo(), postgres_->files(),
												   [quota = toc_->quota()] {
													   quota->check_growth();
													   postgres::require_disk_room();
												   });
}

void Node::start_graph_watch()
{
	if (settings_.storage.recovery_mode)
		return;
	graph_watch_ = std::make_unique<collection::GraphWatch>(*toc_, [this](const auto &change, auto timeout) {
		toc_->write_gate().require_open();
		return cluster_ ? cluster_->apply(change, timeout)
						: toc_->apply(change, std::chrono::steady_clock::now() + timeout);
	});
}

void Node::start_apis()
{
	const config::ServiceSettings &service = settings_.service;
	embedder_ = std::make_shared<inference::Embedder>(settings_.inference);
	dispatcher_ = std::make_shared<dispatch::Dispatcher>(toc_, cluster_, embedder_);
	authenticator_ = std::make_shared<auth::Authenticator>(
		auth::Keys{service.api_key, service.alt_api_key, service.read_only_api_key, service.jwt_rbac},
		[dispatcher = dispatcher_](const auth::ValueExists &claim) { return point_exists(*dispatcher, claim); });
	request_memory_ = std::make_shared<scheduling::RequestMemory>(telemetry::memory_limit_bytes());
	start_http();
	if (settings_.service.grpc_port)
		start_grpc();
}

Node::~Node()
{
	stop();
}

/* Both at the same time, so that the end does not take twice the time of draining. They
 * wait for the handlers that run: when that time is over, these get no more of PostgreSQL. */
void Node::stop_apis()
{
	std::mutex mutex;
	std::condition_variable_any stopped;
	std::jthread impatience([&](const std::stop_token &token) {
		std::unique_lock lock(mutex);
		stopped.wait_for(lock, token, kDrainTime, [] { return false; });
		if (!token.stop_requested() && snapshots_)
			snapshots_->stop();
		if (!token.stop_requested() && dispatcher_)
			dispatcher_->end_calls();
		if (!token.stop_requested() && replication_)
			replication_->end_calls();
	});
	std::jthread grpc([this] { grpc_.reset(); });
	http_.reset();
	grpc.join();
	if (network_)
		network_->drain();
}

void Node::stop()
{
	stop_apis();
	graph_watch_.reset();
	follower_.reset();
	if (embedded_columns_)
		embedded_columns_->stop();
	embedded_columns_.reset();
	if (snapshots_) {
		snapshots_->stop();
		if (!snapshots_->wait_until_idle(kCleanUpTime))
			toc_->end_calls(); /* a recovery may be waiting for an index build */
		snapshots_.reset();
	}
	if (cluster_)
		cluster_->prepare_stop();
	if (replication_)
		replication_->end_calls();
	if (store_)
		store_->stop();
	if (network_)
		network_->stop();
	if (cluster_)
		toc_->end_calls(); /* an adoption may be waiting for a lock */
	if (replication_)
		replication_->stop();
	if (disk_)
		disk_->stop();
	precedence_.reset();
	dispatcher_.reset();
	authenticator_.reset();
	cluster_.reset();
	toc_.reset();
	replication_.reset();
	store_.reset();
	network_.reset();
	pool_.reset();
	if (postgres_)
		postgres_->stop();
	postgres_.reset();
	traces_.reset();
}

/* Returns the connection string. */
std::string Node::start_postgres()
{
	const config::PostgresSettings &postgres = settings_.postgres;
	if (!postgres.url.empty())
		return postgres.url;
	if (postgres_)
		return postgres_->conninfo();
	postgres::EmbeddedServer::Options options = embedded_server_options(settings_, user_);
	postgres::UpgradeWorkspace(options.directory).settle();
	postgres_ = std::make_unique<postgres::EmbeddedServer>(std::move(options));
	const std::string conninfo = postgres_->start();
	addresses_.socket_directory = postgres_->files().socket();
	addresses_.sql_port = postgres.listen_port;
	disk_->watch(*postgres_, conninfo);
	postgres::update_extension(conninfo);
	postgres::create_table_roles(conninfo);
	return conninfo;
}

void Node::open_collections(const std::string &conninfo)
{
	postgres::PoolSettings settings_of_pool;
	settings_of_pool.conninfo = conninfo;
	settings_of_pool.size = pool_size(settings_);
	settings_of_pool.most_kept_bytes = telemetry::memory_limit_bytes() / 32 / settings_of_pool.size;
	settings_of_pool.searches = permits_for(settings_.storage.cpu.searches);
	settings_of_pool.patience = settings_.postgres.wait_for_server;
	if (postgres_) {
		settings_of_pool.update_niceness = kUpdateNiceness;
		settings_of_pool.before_update = api::http::Server::step_out;
		if (settings_.postgres.keep_to_cores)
			settings_of_pool.cores = scheduling::siblings_together(scheduling::usable_cores());
	}
	pool_ = std::make_shared<postgres::Pool>(settings_of_pool);
	if (postgres_)
		precedence_ = std::make_unique<postgres::Precedence>(pool_, settings_of_pool.cores,
															 [server = postgres_.get()] { return server->process(); });
	collection::NodeSettings settings = node_settings(settings_.storage);
	settings.slow_read = std::chrono::duration<double>(settings_.service.slow_query_secs);
	settings.reports_usage = settings_.service.hardware_reporting;
	settings.id = model::random_uuid();
	settings.peer_id = peer_id_;
	settings.transfer_method = settings_.cluster.transfer_method.value_or(settings.transfer_method);
	settings.resharding_enabled = settings_.cluster.resharding_enabled;
	settings.drives_resharding = settings_.cluster.drive_resharding;
	settings.upkeep = {settings_.cluster.auto_heal_after, settings_.cluster.auto_rebalance};
	settings.sql = {settings_.postgres.cluster_sql,
					postgres_ ? postgres_->files().for_server(postgres_->api_socket()) : ""};
	settings.api_pool = postgres::make_role_pool(settings_of_pool, postgres::kApiRole, settings_.postgres.api_url);
	toc_ = std::make_shared<collection::TableOfContent>(pool_, std::move(settings), network_, replication_);
}

void Node::start_http()
{
	const auto audit = std::make_shared<maintenance::ReplicaAudit>(
		toc_, network_, settings_.storage.recovery_mode ? std::chrono::seconds(0) : settings_.cluster.compare_replicas);
	const auto service = std::make_shared<const api::rest::Service>(api::rest::Service{
		settings_, dispatcher_, requests_, model::random_uuid(), cores(settings_), pool_size(settings_),
		[snapshots = snapshots_] { return snapshots->activity(); }, database_figures(pool_, toc_, dispatcher_),
		traces_.get(), audit, cache_figures(pool_, postgres_.get(), dispatcher_),
		embedding_figures(embedder_, embedded_columns_, dispatcher_)});
	std::vector<api::rest::Route> routes = api::rest::service_routes(service);
	for (const auto &more : {api::rest::collection_routes(dispatcher_), api::rest::point_routes(dispatcher_),
							 api::rest::row_routes(dispatcher_), api::rest::snapshot_routes(snapshots_),
							 api::rest::inspect_routes(service), api::rest::dashboard_routes(settings_)})
		routes.insert(routes.end(), more.begin(), more.end());
	routes.push_back(api::rest::audit_route(settings_.audit, network_));
	routes.push_back(api::rest::embed_route(
		[embedder = embedder_](const std::string &model_name, std::string_view text, model::Deadline deadline) {
			return embedder->embed_texts(model_name, {&text, 1}, inference::Purpose::kSearch, deadline).front();
		}));
	if (settings_.storage.recovery_mode)
		api::rest::restrict_to_recovery(routes, *settings_.storage.recovery_mode);

	http_ = std::make_unique<api::http::Server>(http_options(settings_, request_memory_));
	const config::ServiceSettings &settings = settings_.service;
	const files::TlsFiles tls = tls_files(settings_);
	if (postgres_ && settings_.postgres.cluster_sql)
		listen_for_sql(routes);
	const auto router = std::make_shared<const api::rest::Router>(std::move(routes), authenticator_, audit_log_);
	const uint16_t port = http_->listen(
		{settings.host, settings.http_port, rest_handler(router), settings.enable_tls ? &tls : nullptr,
		 [router](const api::http::Request &request) { return router->change_patience(request); },
		 [router](const api::http::Request &head, auto length) { return router->admit_upload(head, length); },
		 /* has_probes */ true});
	addresses_.url = local_url(settings.host, port, settings.enable_tls);
	spdlog::info("REST API listens on {}:{}{}", settings.host, port, settings.enable_tls ? " (TLS)" : "");
	if (settings.metrics_port) {
		const auto metrics =
			std::make_shared<const api::rest::Router>(api::rest::metrics_routes(service), authenticator_, audit_log_);
		http_->listen({settings.host, *settings.metrics_port, rest_handler(metrics)});
		spdlog::info("metrics are served on {}:{}", settings.host, *settings.metrics_port);
	}
}

/* It needs no key. Whoever can reach this socket can also log in to PostgreSQL as its superuser. */
void Node::listen_for_sql(const std::vector<api::rest::Route> &routes)
{
	const auto router = std::make_shared<const api::rest::Router>(
		routes, std::make_shared<auth::Authenticator>(auth::Keys(), nullptr), audit_log_);
	api::http::Endpoint endpoint{"", 0, rest_handler(router)};
	endpoint.update_patience = [router](const api::http::Request &request) { return router->change_patience(request); };
	endpoint.socket_file = postgres_->api_socket();
	http_->listen(endpoint);
}

void Node::start_grpc()
{
	std::vector<api::grpc::Method> methods = api::grpc::service_methods(settings_.service.reported_version);
	for (const auto &more : {api::grpc::collection_methods(dispatcher_), api::grpc::point_methods(dispatcher_),
							 api::grpc::snapshot_methods(snapshots_)})
		methods.insert(methods.end(), more.begin(), more.end());
	if (settings_.storage.recovery_mode)
		api::grpc::restrict_to_recovery(methods, *settings_.storage.recovery_mode);

	const files::TlsFiles tls = tls_files(settings_);
	api::grpc::ServerOptions options;
	options.host = settings_.service.host;
	options.port = *settings_.service.grpc_port;
	options.threads = worker_threads(settings_);
	const api::http::ServerOptions of_http = http_options(settings_, request_memory_);
	options.at_once = of_http.at_once;
	options.max_slow = of_http.max_slow;
	options.memory = request_memory_;
	options.max_message_bytes = largest_request(settings_.service.max_grpc_message_size_mb);
	options.drain_timeout = kDrainTime;
	options.tls = settings_.service.enable_tls ? &tls : nullptr;
	grpc_ = std::make_unique<api::grpc::Server>(
		options, std::make_shared<const api::grpc::Router>(std::move(methods), authenticator_, requests_, audit_log_));
	addresses_.grpc_port = grpc_->port();
	spdlog::info("gRPC API listens on {}:{}{}", options.host, grpc_->port(), options.tls ? " (TLS)" : "");
}

/* Routes requests and counts them. */
api::http::Handler Node::rest_handler(std::shared_ptr<const api::rest::Router> router) const
{
	return [router, requests = requests_, precedence = precedence_.get(),
			small_bytes = request_memory_->small_bytes](const api::http::Request &request) {
		std::optional<postgres::Precedence::StepAside> aside;
		if (precedence && request.body.size() >= kLargeBody && request.method == api::http::Method::kPut)
			aside.emplace(*precedence);
		const auto start = std::chrono::steady_clock::now();
		api::rest::RequestTrace trace(request);
		api::http::Response response = router->handle(request);
		api::rest::shrink_parser(small_bytes);
		const auto duration = std::chrono::steady_clock::now() - start;
		if (!response.endpoint.empty())
			requests->record({method_name(request.method), response.endpoint, response.status}, response.collection,
							 duration);
		if (request.method == api::http::Method::kDelete && response.endpoint == "/collections/{collection_name}")
			requests->forget(response.collection);
		trace.finish(method_name(request.method), response);
		if (spdlog::should_log(spdlog::level::debug))
			spdlog::debug("{} {} {} {:.6f} trace={}", method_name(request.method), request.path, response.status,
						  std::chrono::duration<double>(duration).count(), tracing::hex_of(trace.id()));
		return response;
	};
}

} /* namespace vecext */
