/*
 * reports.cpp: see reports.h.
 */
#include "collection/reports.h"

#include <algorithm>

#include "collection/catalog/relation_sizes.h"
#include "collection/metadata/config_change.h"
#include "collection/metadata/optimizers.h"
#include "shard/attached/table.h"
#include "shard/local_shard.h"
#include "shard/sql/column_bytes.h"

namespace vecext::collection {

namespace {

bool ignores_inline_storage(const model::CollectionConfig &config, const model::VectorParams &params)
{
	return merged(config.hnsw, params.hnsw).inline_storage == true && !params.quantization && !config.quantization;
}

std::vector<std::string> warnings_of(const StoredCollection &stored)
{
	const model::CollectionConfig &config = stored.config;
	const bool in_cluster = stored.revision > 0 || !stored.placement.empty();
	std::vector<std::string> warnings = ignored_options(config, in_cluster);
	for (const auto &[name, params] : config.vectors)
		if (ignores_inline_storage(config, params))
			warnings.push_back("The `hnsw_config.inline_storage` option for vector '" + name +
							   "' requires quantization to be enabled. This option will be ignored.");
	return warnings;
}

void describe_points(const shard::ShardSchema &schema, uint64_t points, size_t shards, model::CollectionInfo *info)
{
	info->points_count = points;
	info->segments_count = std::max<size_t>(1, shards);
	info->indexed_vectors_count = 0;
	for (const shard::VectorColumn &vector : schema.vectors)
		if (counts_as_indexed(schema, vector, points / info->segments_count))
			info->indexed_vectors_count += points;
}

shard::ColumnBytes local_column_bytes(postgres::Pool &pool, const State &state)
{
	shard::ColumnBytes sum;
	for (const auto &shard : state.shards.local()) {
		const shard::ColumnBytes bytes =
			shard::sampled_column_bytes(pool, shard->table(), state.schema, shard->points(), model::kNoDeadline);
		sum.payloads += bytes.payloads;
		for (const auto &vector : bytes.stored)
			sum.stored[vector.first] += vector.second;
	}
	return sum;
}

/* Vectors and payloads share pages, so each gets the same share of what is in memory as of the table. */
model::StoredBytes take_part(uint64_t bytes, model::StoredBytes *table)
{
	const double share = bytes < table->disk ? static_cast<double>(bytes) / static_cast<double>(table->disk) : 1;
	const auto take = [share](uint64_t &whole) {
		const auto part = static_cast<uint64_t>(share * static_cast<double>(whole));
		whole -= part;
		return part;
	};
	table->disk -= std::min(bytes, table->disk);
	return {bytes, take(table->buffered), take(table->cached), 0};
}

/* The worst status of any peer counts. */
void add_remote_builds(const shard::ShardStatus &status, model::CollectionInfo *info)
{
	if (!info->optimizer_error)
		info->optimizer_error = status.build_error;
	if (info->optimizer_error)
		info->status = model::CollectionStatus::kRed;
	else if (status.is_building)
		info->status = model::CollectionStatus::kYellow;
}

/* By the statements that build an index now. */
uint64_t points_indexed_so_far(postgres::Pool &pool, uint64_t collection)
{
	postgres::Parameters none(pool.types());
	const postgres::Result progress = pool.execute(
		model::kNoDeadline,
		"SELECT coalesce(sum(greatest(tuples_done, 0)), 0)::bigint FROM pg_stat_progress_create_index "
		"JOIN pg_class r ON r.oid = relid WHERE datname = current_database() AND starts_with(r.relname, 'c" +
			std::to_string(collection) + "_s')",
		none);
	return static_cast<uint64_t>(progress.integer(0, 0));
}

} /* namespace */

model::CollectionInfo full_info(const State &state, const IndexBuilds &builds, const UsageMeter &usage)
{
	model::CollectionInfo info = local_info(state, builds, usage);
	shard::StatusRead read;
	for (const auto &[path, index] : state.schema.payload_indexes)
		read.fields.push_back({path, index.schema.type});
	const ShardReads all = state.reads({});
	const shard::ShardStatus status = all.status(read);
	describe_points(state.schema, all.sees_all_rows() ? status.points : all.count(nullptr), state.shards.all().size(),
					&info);
	add_remote_builds(status, &info);
	size_t field = 0;
	for (const auto &[path, index] : state.schema.payload_indexes)
		info.payload_schema[path] = {index.schema, status.field_points[field++]};
	return info;
}

model::CollectionInfo local_info(const State &state, const IndexBuilds &builds, const UsageMeter &usage)
{
	model::CollectionInfo info;
	info.config = state.stored.config;
	info.warnings = warnings_of(state.stored);
	if (state.stored.attached) {
		info.attached_table = state.stored.attached->relation;
		for (const auto &index : state.stored.attached->text_indexes)
			info.attached_texts.push_back(index.first);
	}
	info.usage = usage.total();
	describe_points(state.schema, state.local_points(), state.shards.local().size(), &info);
	builds.describe(&info);
	if (state.stored.attached && !state.stored.attached->stall.empty()) {
		info.status = model::CollectionStatus::kRed;
		info.optimizer_error = state.stored.attached->stall;
	}
	return info;
}

std::vector<model::LocalShardInfo> local_shards(const State &state)
{
	std::vector<model::LocalShardInfo> all;
	for (const auto &shard : state.shards.local())
		all.push_back({shard->id(), shard->points(), shard->operations()});
	return all;
}

model::Optimizations optimizations(const State &state, const IndexBuilds &builds, postgres::Pool &pool)
{
	model::Optimizations all = builds.list();
	all.shards = local_shards(state);
	for (model::Optimization &task : all.running) {
		task.total = state.local_points();
		task.done = std::min(points_indexed_so_far(pool, state.stored.number), task.total);
	}
	return all;
}

model::StorageSizes storage_sizes(const State &state, postgres::Pool &pool)
{
	const RelationSizes relations(pool);
	model::StorageSizes sizes;
	for (const auto &shard : state.shards.local()) {
		const std::string &table = shard->table();
		sizes.overhead_bytes += relations.of_table(table);
		sizes.id_index_bytes += relations.of_index(index_of(state.stored, table, "pkey"));
		for (const StoredVector &vector : state.stored.vectors)
			sizes.vector_index_bytes[vector.name] += relations.of_index(index_of(state.stored, table, vector.column));
		for (const auto &[path, index] : state.stored.payload_indexes)
			for (const auto &part : field_indexes(path, index))
				sizes.payload_index_bytes[path] += relations.of_index(index_of(state.stored, table, part.first));
	}
	shard::ColumnBytes columns = local_column_bytes(pool, state);
	sizes.payload_bytes = take_part(columns.payloads, &sizes.overhead_bytes);
	for (const shard::VectorColumn &vector : state.schema.vectors) {
		sizes.vector_bytes[vector.name] = take_part(columns.stored[vector.name], &sizes.overhead_bytes);
		if (vector.sparse)
			sizes.sparse_vectors.insert(vector.name);
	}
	return sizes;
}

UnindexedTypes unindexed_fields(const State &state, const std::vector<const model::Filter *> &filters)
{
	UnindexedTypes fields;
	for (const model::Filter *filter : filters)
		collect_unindexed(*filter, state.schema, &fields);
	for (auto &[path, types] : fields) {
		std::erase(types, model::PayloadFieldType::kUuid); /* others serve the same conditions */
		const model::PayloadFieldSchema *index = state.schema.payload_index(path);
		if (index && index->type == model::PayloadFieldType::kKeyword)
			std::erase(types, index->type); /* only strict mode asks for `prefix` */
	}
	std::erase_if(fields, [](const auto &field) { return field.second.empty(); });
	return fields;
}

} /* namespace vecext::collection */
