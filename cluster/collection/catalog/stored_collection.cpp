/*
 * stored_collection.cpp: see stored_collection.h.
 */
#include "collection/catalog/stored_collection.h"

#include <algorithm>
#include <set>

#include "collection/catalog/storage_upgrade.h"
#include "collection/metadata/config_change.h"
#include "collection/metadata/optimizers.h"
#include "collection/metadata/placement.h"
#include "model/error.h"
#include "postgres/nul_escape.h"
#include "shard/attached/table.h"
#include "shard/sql/text_sql.h"
#include "shard/sql/vector_sql.h"
#include "vecext/filter/field_value.h"

namespace vecext::collection {

namespace {

/* With m = 0, bulk loads and vectors for re-ranking pay for no index. A vector that is searched gets a light one. */
std::string wanted_index(const model::CollectionConfig &config, const StoredVector &vector)
{
	const shard::VectorColumn column = vector_column(config, vector);
	const auto for_scans = vector.was_scanned || column.is_scan_index ? shard::scan_index_sql(column) : std::nullopt;
	/* Codes cannot serve the exact searches of indexing_threshold = 0. A graph that exists is too dear to give up. */
	if (indexing_threshold(config) == 0U && shard::leaves_vectors_on_disk(column.params) && !column.has_graph() &&
		shard::scan_index_sql(column))
		return for_scans.value_or("");
	return shard::index_sql(column, config.quantization).value_or(for_scans.value_or(""));
}

/* While indexing is paused, no graph is built or replaced. Sparse searches need their index. */
std::string due_index(const model::CollectionConfig &config, const StoredVector &vector)
{
	std::string wanted = wanted_index(config, vector);
	if (!is_indexing_paused(config) || config.sparse_vectors.contains(vector.name) || wanted.empty())
		return wanted;
	if (vector.index.empty() && vector.was_scanned)
		return shard::scan_index_sql(vector_column(config, vector)).value_or("");
	return vector.index;
}

std::vector<shard::ShardState> wanted_tables(const StoredCollection &before, const model::CollectionMetadata &wanted,
											 model::PeerId self)
{
	std::vector<shard::ShardState> tables;
	for (const auto &entry : placement_of(wanted, self)) {
		const model::ShardPlacement &shard = entry.second;
		if (!shard.replicas.contains(self))
			continue;
		const auto transfer = shard.transfers.find(self);
		const shard::ShardState fresh{.collection = wanted.number,
									  .shard = entry.first,
									  .stamp = shard.table_of(self),
									  .is_bare = transfer != shard.transfers.end() &&
												 transfer->second.method == model::TransferMethod::kSnapshot};
		const shard::ShardState *existing = find_table(before, fresh.shard, fresh.stamp);
		tables.push_back(existing ? *existing : fresh);
	}
	return tables;
}

} /* namespace */

model::CollectionMetadata metadata_of(const StoredCollection &stored)
{
	model::CollectionMetadata metadata{.number = stored.number,
									   .name = stored.name,
									   .config = stored.config,
									   .vectors = {},
									   .fields = {},
									   .last_column = stored.last_column,
									   .last_index = stored.last_index,
									   .ring = stored.ring,
									   .shards = stored.placement,
									   .revision = stored.revision,
									   .sharding = stored.sharding};
	for (const StoredVector &vector : stored.vectors)
		metadata.vectors.push_back({vector.name, vector.column});
	for (const auto &[path, index] : stored.payload_indexes)
		metadata.fields[path] = {index.schema, index.suffix};
	return metadata;
}

StoredCollection new_collection(const model::CollectionMetadata &wanted, model::PeerId self)
{
	StoredCollection stored = changed_collection({}, wanted, self);
	for (auto &[path, index] : stored.payload_indexes)
		index.key_version = shard::kKeyVersion;
	return stored;
}

StoredCollection changed_collection(const StoredCollection &before, const model::CollectionMetadata &wanted,
									model::PeerId self)
{
	StoredCollection after{.number = wanted.number,
						   .name = wanted.name,
						   .config = wanted.config,
						   .vectors = {},
						   .payload_indexes = {},
						   .shards = wanted_tables(before, wanted, self),
						   .placement = wanted.shards,
						   .ring = wanted.ring,
						   .last_column = wanted.last_column,
						   .last_index = wanted.last_index,
						   .revision = wanted.revision,
						   .sharding = wanted.sharding};
	for (const auto &[name, column] : wanted.vectors) {
		StoredVector vector{name, column, ""};
		const StoredVector *existing = find_column(before, column);
		vector.index = existing ? existing->index : wanted_index(wanted.config, vector);
		after.vectors.push_back(std::move(vector));
	}
	for (const auto &[path, field] : wanted.fields) {
		const shard::PayloadIndex *existing = find_payload_index(before, field.suffix);
		after.payload_indexes[path] = {field.schema, field.suffix, existing ? existing->key_version : kNotBuilt};
	}
	return after;
}

void put_off_new_indexes(const StoredCollection &before, StoredCollection *after)
{
	for (StoredVector &vector : after->vectors)
		if (!find_column(before, vector.column))
			vector.index = due_index(after->config, {vector.name, vector.column, ""});
}

void refuse_lost_tables(const StoredCollection &before, const model::CollectionMetadata &wanted, model::PeerId self)
{
	for (const auto &entry : wanted.shards)
		if (entry.second.has(self, model::ReplicaState::kActive) &&
			!find_table(before, entry.first, entry.second.table_of(self)))
			throw model::internal("the database of peer " + std::to_string(self) +
								  " has lost its shards of collection `" + wanted.name +
								  "`. Restore the database, delete the collection, or remove the peer with force=true");
}

model::Placement placement_without_new_tables(const StoredCollection &before, model::Placement wanted,
											  model::PeerId self)
{
	std::set<std::optional<model::ShardKey>> waiting;
	for (auto &[id, shard] : wanted) {
		if (!shard.replicas.contains(self) || find_table(before, id, shard.table_of(self)))
			continue;
		if (before.placement.contains(id))
			shard = before.placement.at(id);
		else
			waiting.insert(shard.key);
	}
	std::erase_if(wanted, [&](const auto &entry) {
		return waiting.contains(entry.second.key) && !before.placement.contains(entry.first);
	});
	return wanted;
}

const shard::ShardState *find_table(const StoredCollection &stored, model::ShardId shard, model::Stamp stamp)
{
	const auto found = std::ranges::lower_bound(stored.shards, shard, {}, &shard::ShardState::shard);
	return found != stored.shards.end() && found->shard == shard && found->stamp == stamp ? &*found : nullptr;
}

const StoredVector *find_column(const StoredCollection &stored, const std::string &column)
{
	for (const StoredVector &vector : stored.vectors)
		if (vector.column == column)
			return &vector;
	return nullptr;
}

const shard::PayloadIndex *find_payload_index(const StoredCollection &stored, const std::string &suffix)
{
	for (const auto &[path, index] : stored.payload_indexes)
		if (index.suffix == suffix)
			return &index;
	return nullptr;
}

std::map<std::string, MissingIndex> missing_indexes(const StoredCollection &stored)
{
	std::map<std::string, MissingIndex> missing;
	if (stored.attached)
		return missing;
	for (const StoredVector &vector : stored.vectors)
		if (const std::string wanted = due_index(stored.config, vector); vector.index != wanted)
			missing[vector.column] = {vector.name, "vector \"" + vector.name + "\"", wanted};
	for (const auto &[path, index] : stored.payload_indexes)
		if (index.key_version < shard::kKeyVersion)
			missing[index.suffix] = {"payload index " + index.suffix, "payload field \"" + path + "\"",
									 payload_index_definition(path, index.schema)};
	return missing;
}

std::map<std::string, std::string> table_indexes(const StoredCollection &stored)
{
	std::map<std::string, std::string> definitions;
	for (const StoredVector &vector : stored.vectors)
		definitions[vector.column] = vector.index;
	for (const auto &[path, index] : stored.payload_indexes)
		definitions[index.suffix] = payload_index_definition(path, index.schema);
	return definitions;
}

void mark_as_built(const std::string &suffix, const MissingIndex &index, StoredCollection *stored)
{
	for (StoredVector &vector : stored->vectors)
		if (vector.column == suffix)
			vector.index = index.definition;
	for (auto &[path, field] : stored->payload_indexes)
		if (field.suffix == suffix)
			field.key_version = shard::kKeyVersion;
}

std::map<std::string, std::string> field_indexes(const std::string &path, const shard::PayloadIndex &index)
{
	std::map<std::string, std::string> definitions = {{index.suffix, payload_index_definition(path, index.schema)}};
	if (index.schema.text.scoring)
		definitions[index.suffix + shard::kScoringIndex] = shard::scoring_index_definition(path, index.schema);
	return definitions;
}

std::string vector_index_name(const std::string &table, const StoredVector &vector)
{
	return table + "_" + vector.column;
}

std::string index_of(const StoredCollection &stored, const std::string &table, const std::string &suffix)
{
	const std::string name = stored.attached ? stored.attached->index(suffix) : table + "_" + suffix;
	return name.empty() ? "pg_catalog.no_index" : name;
}

shard::ShardSchema schema_of(const StoredCollection &stored)
{
	shard::ShardSchema schema;
	for (const StoredVector &vector : stored.vectors)
		schema.vectors.push_back(vector_column(stored.config, vector));
	schema.payload_indexes = stored.payload_indexes;
	schema.indexing_threshold_kb = indexing_threshold(stored.config).value_or(0);
	schema.revision = stored.revision;
	const auto &strict = stored.config.strict_mode;
	schema.may_raise_ef = !(strict && strict->enabled.value_or(false) && strict->search_max_hnsw_ef);
	schema.shape.attached = stored.attached;
	for (shard::VectorColumn &vector : schema.vectors)
		if (stored.attached && vector.sparse)
			vector.sparse_dimensions = stored.attached->vector(vector.column).dimensions;
	return schema;
}

shard::VectorColumn vector_column(const model::CollectionConfig &config, const StoredVector &vector)
{
	shard::VectorColumn column;
	column.name = vector.name;
	column.column = vector.column;
	if (const auto sparse = config.sparse_vectors.find(vector.name); sparse != config.sparse_vectors.end()) {
		column.sparse = sparse->second;
		column.params.distance = model::Distance::kDot;
	} else {
		column.params = config.vectors.at(vector.name);
	}
	column.hnsw = merged(config.hnsw, column.params.hnsw);
	column.has_index = !vector.index.empty();
	column.is_scan_index = vector.index == shard::scan_index_sql(column);
	return column;
}

std::string payload_index_definition(const std::string &path, const model::PayloadFieldSchema &schema)
{
	std::string options = "path = " + postgres::path_literal(path);
	if (schema.nested)
		options += ", nested = " + postgres::path_literal(*schema.nested);
	if (schema.type == model::PayloadFieldType::kText && schema.has_params)
		options += ", parameters = " + postgres::json_literal(shard::token_parameters(schema));
	const std::string type = filter::name_of(shard::field_type(schema.type));
	const std::string storage =
		schema.type == model::PayloadFieldType::kText ? "" : std::string(" WITH ") + kShortPendingList;
	return "USING gin (payload payload_" + type + "_ops (" + options + "))" + storage;
}

} /* namespace vecext::collection */
