/*
 * config_change.cpp: see config_change.h.
 */
#include "collection/metadata/config_change.h"

#include <chrono>
#include <cmath>

#include "model/error.h"

namespace vecext::collection {

namespace {

/* A field that the request names takes its value. */
template <class To, class From> void take(To *to, const std::optional<From> &from)
{
	if (from)
		*to = *from;
}

template <class Config> void merge(Config *config, const model::HnswConfigDiff &diff)
{
	take(&config->indexing_algorithm, diff.indexing_algorithm), take(&config->indexing_effort, diff.indexing_effort);
	take(&config->m, diff.m), take(&config->ef_construct, diff.ef_construct);
	take(&config->full_scan_threshold, diff.full_scan_threshold);
	take(&config->max_indexing_threads, diff.max_indexing_threads), take(&config->payload_m, diff.payload_m);
	take(&config->on_disk, diff.on_disk), take(&config->inline_storage, diff.inline_storage);
	take(&config->memory, diff.memory);
}

void merge(model::HnswConfig *config, const model::HnswConfigDiff &diff)
{
	config->has_ef_construct = diff.ef_construct || !config->follows_effort();
	merge<model::HnswConfig>(config, diff);
	if (!config->has_ef_construct)
		config->ef_construct = model::ef_construct_of(config->indexing_effort);
}

void merge(model::OptimizersConfig *config, const model::OptimizersConfigDiff &diff)
{
	take(&config->deleted_threshold, diff.deleted_threshold);
	take(&config->vacuum_min_vector_number, diff.vacuum_min_vector_number);
	take(&config->default_segment_number, diff.default_segment_number);
	take(&config->max_segment_size, diff.max_segment_size), take(&config->memmap_threshold, diff.memmap_threshold);
	take(&config->indexing_threshold, diff.indexing_threshold);
	take(&config->flush_interval_sec, diff.flush_interval_sec);
	take(&config->prevent_unoptimized, diff.prevent_unoptimized);
	if (diff.max_optimization_threads)
		config->max_optimization_threads = diff.max_optimization_threads->threads;
}

void merge(model::WalConfig *config, const model::WalConfigDiff &diff)
{
	take(&config->wal_capacity_mb, diff.wal_capacity_mb), take(&config->wal_segments_ahead, diff.wal_segments_ahead);
	take(&config->wal_retain_closed, diff.wal_retain_closed);
}

void merge(model::StrictModeConfig *config, const model::StrictModeConfig &diff)
{
	if (const double limit = diff.search_max_oversampling.value_or(0); !std::isfinite(limit)) /* JSON cannot store it */
		throw model::wrong_input("strict_mode_config.search_max_oversampling must be finite, not " +
								 std::to_string(limit));
	take(&config->enabled, diff.enabled);
	take(&config->unindexed_filtering_retrieve, diff.unindexed_filtering_retrieve);
	take(&config->unindexed_filtering_update, diff.unindexed_filtering_update);
	take(&config->search_allow_exact, diff.search_allow_exact), take(&config->max_query_limit, diff.max_query_limit);
	take(&config->max_timeout, diff.max_timeout), take(&config->search_max_hnsw_ef, diff.search_max_hnsw_ef);
	take(&config->upsert_max_batchsize, diff.upsert_max_batchsize);
	take(&config->search_max_batchsize, diff.search_max_batchsize);
	take(&config->max_collection_vector_size_bytes, diff.max_collection_vector_size_bytes);
	take(&config->read_rate_limit, diff.read_rate_limit), take(&config->write_rate_limit, diff.write_rate_limit);
	take(&config->max_collection_payload_size_bytes, diff.max_collection_payload_size_bytes);
	take(&config->max_points_count, diff.max_points_count);
	take(&config->filter_max_conditions, diff.filter_max_conditions);
	take(&config->condition_max_size, diff.condition_max_size);
	take(&config->max_payload_index_count, diff.max_payload_index_count);
	take(&config->max_resident_memory_percent, diff.max_resident_memory_percent);
	take(&config->search_max_oversampling, diff.search_max_oversampling);
	take(&config->multivector_config, diff.multivector_config), take(&config->sparse_config, diff.sparse_config);
	take(&config->require_tenant_filter, diff.require_tenant_filter);
}

void change(std::optional<model::QuantizationConfig> *config, const std::optional<model::QuantizationDiff> &diff)
{
	if (!diff)
		return;
	if (const auto *wanted = std::get_if<model::QuantizationConfig>(&*diff))
		*config = *wanted;
	else
		config->reset();
}

void change(model::VectorParams *params, const model::VectorParamsDiff &diff)
{
	if (diff.hnsw) {
		if (!params->hnsw)
			params->hnsw.emplace();
		merge(&*params->hnsw, *diff.hnsw);
	}
	change(&params->quantization, diff.quantization);
	take(&params->on_disk, diff.on_disk), take(&params->memory, diff.memory);
}

void change(model::SparseVectorParams *params, const model::SparseVectorParams &diff)
{
	take(&params->modifier, diff.modifier);
	if (!diff.index)
		return;
	model::SparseIndexParams &index = params->index ? *params->index : params->index.emplace();
	take(&index.full_scan_threshold, diff.index->full_scan_threshold), take(&index.datatype, diff.index->datatype);
	take(&index.on_disk, diff.index->on_disk), take(&index.memory, diff.index->memory);
}

void change(model::CollectionConfig *config, const model::CollectionParamsDiff &diff)
{
	take(&config->replication_factor, diff.replication_factor);
	take(&config->write_consistency_factor, diff.write_consistency_factor);
	take(&config->read_fan_out_factor, diff.read_fan_out_factor);
	take(&config->read_fan_out_delay_ms, diff.read_fan_out_delay_ms);
	take(&config->on_disk_payload, diff.on_disk_payload), take(&config->payload, diff.payload);
	if (diff.id_tracker && diff.id_tracker->memory)
		config->id_tracker = diff.id_tracker;
}

void change(std::optional<model::RescoringStrategy> *strategy, std::optional<model::RescoringStrategy> wanted)
{
	if (wanted)
		*strategy = wanted == model::RescoringStrategy::kAuto ? std::nullopt : wanted;
}

/* The effort that a request asks for counts more than the node's ef_construct. */
model::HnswConfig new_hnsw_config(model::HnswConfig defaults, const std::optional<model::HnswConfigDiff> &diff)
{
	if (diff && diff->indexing_effort)
		defaults.ef_construct = model::ef_construct_of(defaults.indexing_effort);
	return merged(defaults, diff);
}

uint64_t micros_since_1970()
{
	const auto since = std::chrono::system_clock::now().time_since_epoch();
	return static_cast<uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(since).count());
}

/* The first metadata are kept as given. Later ones are merged in, and a null removes its key. */
void change(model::CollectionConfig *config, const model::Metadata &diff)
{
	const bool merges = config->has_metadata || !config->metadata.empty();
	for (const auto &[key, value] : diff)
		if (merges && value == "null")
			config->metadata.erase(key);
		else
			config->metadata[key] = value;
	config->has_metadata = true;
}

} /* namespace */

model::HnswConfig merged(model::HnswConfig config, const std::optional<model::HnswConfigDiff> &diff)
{
	if (diff)
		merge(&config, *diff);
	return config;
}

/* A cosine vector is normalized, so float16 holds it. */
model::VectorParams new_vector(model::VectorParams params)
{
	params.has_full_range = params.datatype == model::Datatype::kTurbo4 && params.distance != model::Distance::kCosine;
	params.has_lists = false;
	return params;
}

model::CollectionConfig new_config(const model::CreateCollection &request, const model::CollectionDefaults &defaults)
{
	model::CollectionConfig config;
	for (const auto &[name, params] : request.vectors)
		config.vectors[name] = new_vector(params);
	config.sparse_vectors = request.sparse_vectors;
	config.had_sparse_vectors = request.has_sparse_vectors && request.sparse_vectors.empty();
	for (auto &[name, params] : config.vectors)
		if (!params.on_disk && !params.memory) {
			params.on_disk = defaults.vectors_on_disk;
			params.memory = defaults.vectors_memory;
		}
	config.shard_number = request.shard_number.value_or(defaults.shard_number.value_or(defaults.shard_number_per_node));
	if (config.shard_number > model::kMaxShards)
		throw model::wrong_input("shard_number " + std::to_string(config.shard_number) + " is larger than " +
								 std::to_string(model::kMaxShards) + ", the most shards that a collection can have");
	config.replication_factor = request.replication_factor.value_or(defaults.replication_factor);
	config.write_consistency_factor = request.write_consistency_factor.value_or(defaults.write_consistency_factor);
	config.sharding_method = request.sharding_method;
	config.on_disk_payload = request.on_disk_payload.value_or(defaults.on_disk_payload);
	config.payload = request.payload ? request.payload : defaults.payload;
	config.id_tracker = request.id_tracker;
	change(&config.rescoring_strategy, request.rescoring_strategy);
	config.created_at_micros = request.created_at_micros.value_or(micros_since_1970());
	config.hnsw = new_hnsw_config(defaults.hnsw, request.hnsw);
	config.optimizers = defaults.optimizers;
	if (request.optimizers)
		merge(&config.optimizers, *request.optimizers);
	config.wal = defaults.wal;
	if (request.wal)
		merge(&config.wal, *request.wal);
	config.quantization = request.quantization ? request.quantization : defaults.quantization;
	config.strict_mode = defaults.strict_mode;
	if (request.strict_mode) {
		if (!config.strict_mode)
			config.strict_mode.emplace();
		merge(&*config.strict_mode, *request.strict_mode);
	}
	if (request.metadata)
		change(&config, *request.metadata);
	return config;
}

model::CollectionConfig changed_config(model::CollectionConfig config, const model::UpdateCollection &request)
{
	for (const auto &[name, diff] : request.vectors) {
		const auto found = config.vectors.find(name);
		if (found == config.vectors.end())
			throw model::unknown_vector(name);
		change(&found->second, diff);
	}
	for (const auto &[name, params] : request.sparse_vectors) {
		const auto found = config.sparse_vectors.find(name);
		if (found == config.sparse_vectors.end())
			throw model::unknown_vector(name);
		change(&found->second, params);
	}
	if (request.optimizers)
		merge(&config.optimizers, *request.optimizers);
	if (request.params)
		change(&config, *request.params);
	config.hnsw = merged(config.hnsw, request.hnsw);
	change(&config.quantization, request.quantization);
	change(&config.rescoring_strategy, request.rescoring_strategy);
	if (request.strict_mode) {
		if (!config.strict_mode)
			config.strict_mode.emplace();
		merge(&*config.strict_mode, *request.strict_mode);
	}
	if (request.metadata)
		change(&config, *request.metadata);
	return config;
}

} /* namespace vecext::collection */
