/*
 * dispatcher_metadata.cpp: the Dispatcher's changes of metadata, and its calls about the cluster.
 */
#include <algorithm>

#include "base/scheduling/lanes.h"
#include "collection/metadata/placement.h"
#include "collection/reports.h"
#include "collection/table_of_content.h"
#include "dispatch/cluster.h"
#include "dispatch/dispatcher.h"

namespace vecext::dispatch {

using collection::TableOfContent;

namespace {

constexpr uint64_t kConsensusSeconds = 10, kTelemetrySeconds = 5;

std::chrono::seconds bounded(Timeout timeout, uint64_t unless_given = kConsensusSeconds)
{
	return std::chrono::seconds(std::min<uint64_t>(timeout.value_or(unless_given), 1'000'000));
}

Cluster &required(const std::shared_ptr<Cluster> &cluster)
{
	if (!cluster)
		throw model::Error(model::ErrorKind::kStandalone, "Qdrant is running in standalone mode");
	return *cluster;
}

void admit(TableOfContent &toc, const collection::MetadataChange &change)
{
	if (collection::adds_storage(change))
		toc.write_gate().require_open();
}

/* On a single node, these can wait for a dump or an index build. */
void enter_lane_of(const collection::MetadataChange &change, Cluster::Clock::time_point until)
{
	const auto *edit = std::get_if<collection::EditCollection>(&change);
	const auto *deletion = std::get_if<collection::DropCollection>(&change);
	if (edit || deletion)
		scheduling::Worker::enter_lane("changes of collection `" + (edit ? edit->name : deletion->name) + "`", until);
}

/* Every change of metadata passes here, except those of shards. */
collection::ChangeOutcome submit(TableOfContent &toc, Cluster *cluster, const collection::MetadataChange &change,
								 Timeout timeout)
{
	admit(toc, change);
	const auto until = scheduling::Worker::arrival() + std::max(bounded(timeout, UINT64_MAX), std::chrono::seconds(1));
	if (!cluster)
		enter_lane_of(change, until);
	collection::ChangeOutcome outcome = cluster ? cluster->apply(change, bounded(timeout)) : toc.apply(change, until);
	if (outcome.error)
		throw model::Error(*outcome.error);
	return outcome;
}

/* An edit that clients see as an update. It has the number of the last operation on local points. */
model::UpdateResult submit_edit(TableOfContent &toc, Cluster *cluster, const collection::EditCollection &change,
								const model::UpdateParams &params)
{
	const auto until = scheduling::Worker::arrival() + bounded(params.timeout_seconds, model::kDefaultUpdateTimeout);
	const collection::ChangeOutcome outcome = submit(toc, cluster, change, params.timeout_seconds);
	const std::string &name = outcome.collection;
	const std::shared_ptr<collection::Collection> edited = toc.get(name);
	const uint64_t operation = edited->state()->operation_id();
	if (!params.wait)
		return {operation, model::UpdateStatus::kAcknowledged};
	const auto *index = std::get_if<collection::CreateFieldIndex>(&change.edit);
	bool is_late = outcome.is_late;
	if (index)
		is_late = cluster ? !cluster->await_field_index(name, index->path, until)
						  : !edited->indexes().await_field_index(index->path, until);
	return {operation, is_late ? model::UpdateStatus::kWaitTimeout : model::UpdateStatus::kCompleted};
}

} /* namespace */

/* ---- changes ---- */

bool Dispatcher::create_collection(const std::string &name, const model::CreateCollection &request, Timeout timeout)
{
	return submit(*toc_, cluster_.get(), collection::AddCollection{name, request}, timeout).changed;
}

bool Dispatcher::update_collection(const std::string &name, const model::UpdateCollection &request, Timeout timeout)
{
	return submit(*toc_, cluster_.get(), collection::EditCollection{name, request}, timeout).changed;
}

bool Dispatcher::delete_collection(const std::string &name, Timeout timeout)
{
	return submit(*toc_, cluster_.get(), collection::DropCollection{name}, timeout).changed;
}

bool Dispatcher::update_aliases(const std::vector<model::AliasAction> &actions, Timeout timeout)
{
	return submit(*toc_, cluster_.get(), collection::ChangeAliases{actions}, timeout).changed;
}

model::UpdateResult Dispatcher::create_field_index(const std::string &name, const std::string &field,
												   const model::PayloadFieldSchema &schema,
												   const model::UpdateParams &params)
{
	return submit_edit(*toc_, cluster_.get(), {name, collection::CreateFieldIndex{field, schema}}, params);
}

model::UpdateResult Dispatcher::delete_field_index(const std::string &name, const std::string &field,
												   const model::UpdateParams &params)
{
	return submit_edit(*toc_, cluster_.get(), {name, collection::DeleteFieldIndex{field}}, params);
}

model::UpdateResult Dispatcher::create_vector_name(const std::string &name, const std::string &vector,
												   const model::VectorNameConfig &config,
												   const model::UpdateParams &params)
{
	return submit_edit(*toc_, cluster_.get(), {name, collection::CreateVectorName{vector, config}}, params);
}

model::UpdateResult Dispatcher::delete_vector_name(const std::string &name, const std::string &vector,
												   const model::UpdateParams &params)
{
	return submit_edit(*toc_, cluster_.get(), {name, collection::DeleteVectorName{vector}}, params);
}

void Dispatcher::set_quota_config(const model::QuotaConfig &config)
{
	submit(*toc_, cluster_.get(), collection::SetQuota{config}, {});
}

std::optional<model::WriteLock> Dispatcher::set_write_lock(std::optional<model::WriteLock> lock, Timeout timeout)
{
	const collection::ChangeOutcome outcome =
		submit(*toc_, cluster_.get(), collection::SetWriteLock{std::move(lock)}, timeout);
	if (outcome.is_late)
		throw model::Error(model::ErrorKind::kTimeout, "the change of the write lock is committed, but a running peer "
													   "has not confirmed it in time. This peer's log names it");
	return outcome.previous_lock;
}

void Dispatcher::set_metadata_value(const std::string &key, std::optional<model::JsonText> value)
{
	submit(*toc_, &required(cluster_), collection::SetMetadataKey{key, std::move(value)}, {});
}

/* ---- the cluster ---- */

std::optional<model::ClusterStatus> Dispatcher::cluster_status()
{
	return cluster_ ? std::optional(cluster_->status()) : std::nullopt;
}

model::CollectionClusterInfo Dispatcher::collection_cluster_info(const std::string &name)
{
	const auto found = toc_->get(name);
	std::shared_ptr<const model::CollectionMetadata> metadata = found->metadata();
	if (cluster_) { /* consensus can be ahead of the tables */
		const consensus::StatePtr state = cluster_->store().state();
		const auto newest = state->collections.find(found->name());
		if (newest != state->collections.end() && newest->second->number == metadata->number &&
			collection::is_member(*state, toc_->peer_id()))
			metadata = newest->second;
	}
	model::CollectionClusterInfo info{
		toc_->peer_id(), collection::placement_of(*metadata, toc_->peer_id()), {}, metadata->sharding.migration};
	info.transfers = model::transfers_of(info.shards, info.migration);
	for (const model::LocalShardInfo &shard : collection::local_shards(*found->live_state())) {
		info.local_points[shard.shard_id] = shard.points_count;
		info.local_operations[shard.shard_id] = shard.operation;
	}
	return info;
}

model::CollectionClusterInfo Dispatcher::collection_cluster_progress(const std::string &name)
{
	model::CollectionClusterInfo info = collection_cluster_info(name);
	if (cluster_ && !info.transfers.empty())
		cluster_->add_progress(resolve(name), &info);
	return info;
}

std::optional<std::vector<model::ShardKey>> Dispatcher::shard_keys(const std::string &name)
{
	const auto metadata = toc_->get(name)->metadata();
	if (metadata->config.sharding_method != model::ShardingMethod::kCustom)
		return std::nullopt;
	std::vector<model::ShardKey> keys;
	for (const auto &shard : metadata->shards)
		if (const std::optional<model::ShardKey> &key = shard.second.key;
			key && std::ranges::find(keys, *key) == keys.end())
			keys.push_back(*key);
	return keys;
}

void Dispatcher::change_shards(const std::string &name, const model::ShardOperation &operation, Timeout timeout)
{
	Cluster &cluster = required(cluster_);
	admit(*toc_, collection::ChangeShards{name, operation});
	cluster.change_shards(name, operation, bounded(timeout));
}

model::UpdateResult Dispatcher::clean_shard(const std::string &name, model::ShardId shard,
											const model::UpdateParams &params)
{
	toc_->get(name)->state()->shards.layout().for_scope({shard}); /* throws for an unknown shard */
	const model::CleanShard operation{shard};
	if (!params.wait) {
		if (cluster_)
			submit(*toc_, cluster_.get(), collection::ChangeShards{name, operation}, params.timeout_seconds);
		return {std::nullopt, model::UpdateStatus::kAcknowledged};
	}
	const auto timeout = bounded(params.timeout_seconds, model::kDefaultUpdateTimeout);
	const bool is_done = !cluster_ || cluster_->change_shards(name, operation, timeout);
	return {std::nullopt, is_done ? model::UpdateStatus::kCompleted : model::UpdateStatus::kWaitTimeout};
}

/* A read of one shard may check a relay's work, so it must not see the relay lag. */
void Dispatcher::prepare_scope(const std::string &name, const model::ReadParams &params)
{
	if (cluster_ && params.scope)
		cluster_->catch_up_relays(name, params.scope->shard);
}

model::Rebalance Dispatcher::rebalance(const model::RebalanceRequest &request, Timeout timeout)
{
	return required(cluster_).rebalance(request, bounded(timeout));
}

std::optional<model::Rebalance> Dispatcher::rebalance_status()
{
	return cluster_ ? cluster_->store().state()->rebalance : std::nullopt;
}

bool Dispatcher::stop_rebalance(Timeout timeout)
{
	return required(cluster_).stop_rebalance(bounded(timeout));
}

std::map<model::PeerId, model::PeerQuotaUsage> Dispatcher::quota_usage_by_peer()
{
	if (!cluster_)
		return {};
	return cluster_->quota_usage();
}

void Dispatcher::remove_peer(model::PeerId peer, bool force, Timeout timeout)
{
	required(cluster_).remove_peer(peer, force, bounded(timeout));
}

void Dispatcher::recover_peer()
{
	required(cluster_).store().reload();
}

model::ClusterTelemetry Dispatcher::cluster_telemetry(const std::vector<std::string> &collections, Timeout timeout)
{
	Cluster &cluster = required(cluster_);
	std::vector<model::CollectionTelemetry> views;
	for (const std::string &name : collections) {
		try {
			views.push_back({toc_->get(name)->metadata(), collection_cluster_info(name)});
		} catch (const model::Error &error) {
			if (error.kind() != model::ErrorKind::kNotFound) /* dropped meanwhile */
				throw;
		}
	}
	return cluster.telemetry(std::move(views), Cluster::Clock::now() + bounded(timeout, kTelemetrySeconds));
}

std::vector<std::string> Dispatcher::metadata_keys()
{
	const consensus::StatePtr state = required(cluster_).store().state();
	std::vector<std::string> keys;
	for (const auto &[key, value] : state->metadata)
		keys.push_back(key);
	return keys;
}

std::optional<model::JsonText> Dispatcher::metadata_value(const std::string &key)
{
	const consensus::StatePtr state = required(cluster_).store().state();
	const auto found = state->metadata.find(key);
	return found == state->metadata.end() ? std::nullopt : std::optional(*found->second);
}

} /* namespace vecext::dispatch */
