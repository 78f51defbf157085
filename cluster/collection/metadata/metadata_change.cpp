/*
 * metadata_change.cpp: see metadata_change.h.
 *
 * A cluster commits a change before any PostgreSQL has seen it. So these checks also refuse
 * what PostgreSQL could not store.
 */
#include "collection/metadata/metadata_change.h"

#include <algorithm>
#include <utility>

#include "collection/metadata/config_change.h"
#include "collection/metadata/placement.h"
#include "collection/metadata/shard_changes.h"
#include "collection/limits/strict_mode.h"
#include "postgres/nul_escape.h"
#include "postgres/sql_text.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

using model::ClusterState;
using model::CollectionMetadata;

namespace {

/* Names are keys of B-trees in the catalog. A single node leaves longer ones to PostgreSQL, which
 * takes them if they compress well. */
constexpr size_t kMaxStoredNameBytes = 2048;

void require_storable(const std::string &name, const ChangeRules &rules)
{
	postgres::quote_literal(name); /* throws for U+0000 */
	if (rules.in_cluster && name.size() > kMaxStoredNameBytes)
		throw model::wrong_input("the name `" + postgres::bounded_name(name) + "` has " + std::to_string(name.size()) +
								 " bytes; the limit in a cluster is " + std::to_string(kMaxStoredNameBytes));
}

void require_supported(const std::string &vector, const model::VectorParams &params, const ChangeRules &rules)
{
	shard::check_storable(vector, params);
	require_storable(vector, rules);
}

void require_supported(const std::string &vector, const model::SparseVectorParams &, const ChangeRules &rules)
{
	if (vector.empty())
		throw model::wrong_input("Sparse vector name cannot be empty");
	require_storable(vector, rules);
}

/* Dense and sparse vectors share their names. */
template <class Vectors> void require_free_name(const std::string &vector, const Vectors &of_other_kind)
{
	if (of_other_kind.contains(vector))
		throw model::wrong_input("Dense and sparse vector names must be unique, but `" + vector + "` names both");
}

void give_column(const std::string &vector, CollectionMetadata *collection)
{
	collection->vectors.push_back({vector, "v" + std::to_string(++collection->last_column)});
}

void require_no_collection(const ClusterState &state, const std::string &name)
{
	if (state.collections.contains(name))
		throw model::Error(model::ErrorKind::kAlreadyExists, "Collection `" + name + "` already exists!");
}

/* A vector keeps its kind of index until a request sets where the vector or its index is kept. */
void choose_index_kind(const model::HnswConfig &hnsw, const ChangeRules &rules, model::VectorParams *params)
{
	params->has_lists =
		(params->has_lists || rules.knows_lists) && shard::suits_lists(*params, merged(hnsw, params->hnsw));
}

/* Whether the vector has lists that only ChooseLists gives. A request that repeats its settings must not undo that. */
bool has_outgrown_graph(const model::CollectionConfig &config, const std::string &vector)
{
	const model::VectorParams &params = config.vectors.at(vector);
	const model::HnswConfig hnsw = merged(config.hnsw, params.hnsw);
	return params.has_lists && shard::allows_lists(params, hnsw) && !shard::suits_lists(params, hnsw);
}

bool sets_memory(const model::UpdateCollection &request, const std::string &vector)
{
	const auto sets = [](const auto &diff) { return diff.on_disk || diff.memory; };
	const auto own = request.vectors.find(vector);
	return (request.hnsw && sets(*request.hnsw)) ||
		   (own != request.vectors.end() && (sets(own->second) || (own->second.hnsw && sets(*own->second.hnsw))));
}

struct CollectionEditor {
	const ChangeRules &rules;
	CollectionMetadata &collection;

	bool operator()(const model::UpdateCollection &request) const
	{
		const model::CollectionConfig before =
			std::exchange(collection.config, changed_config(collection.config, request));
		for (auto &[name, params] : collection.config.vectors)
			if (sets_memory(request, name) &&
				!(has_outgrown_graph(before, name) && has_outgrown_graph(collection.config, name)))
				choose_index_kind(collection.config.hnsw, rules, &params);
		return true;
	}

	bool operator()(const ChooseLists &request) const
	{
		const auto found = collection.config.vectors.find(request.vector);
		if (found == collection.config.vectors.end() || !rules.knows_lists ||
			!shard::allows_lists(found->second, merged(collection.config.hnsw, found->second.hnsw)))
			return false;
		return !std::exchange(found->second.has_lists, true);
	}

	bool operator()(const CreateFieldIndex &request) const
	{
		rules.check_growth();
		require_storable(postgres::escape_text(request.path), rules);
		const auto found = collection.fields.find(request.path);
		if (found == collection.fields.end())
			StrictMode(collection.config, shard::ShardSchema()).check_new_index(collection.fields.size());
		else if (found->second.schema == request.schema)
			return false;
		collection.fields[request.path] = {request.schema, "p" + std::to_string(++collection.last_index)};
		return true;
	}

	bool operator()(const DeleteFieldIndex &request) const { return collection.fields.erase(request.path) > 0; }

	bool operator()(const CreateVectorName &request) const
	{
		if (const auto *dense = std::get_if<model::VectorParams>(&request.config)) {
			require_free_name(request.vector, collection.config.sparse_vectors);
			auto &vectors = collection.config.vectors;
			model::VectorParams params = new_vector(*dense);
			choose_index_kind(collection.config.hnsw, rules, &params);
			if (const auto existing = vectors.find(request.vector); existing != vectors.end()) {
				params.has_full_range = existing->second.has_full_range; /* the request is repeated */
				params.has_lists = existing->second.has_lists;
			}
			return add_vector(request.vector, params, &vectors);
		}
		require_free_name(request.vector, collection.config.vectors);
		return add_vector(request.vector, std::get<model::SparseVectorParams>(request.config),
						  &collection.config.sparse_vectors);
	}

	template <class Params>
	bool add_vector(const std::string &name, const Params &params, std::map<std::string, Params> *vectors) const
	{
		require_supported(name, params, rules);
		rules.check_growth();
		const auto [place, is_new] = vectors->emplace(name, params);
		if (is_new)
			give_column(name, &collection);
		else if (place->second != params)
			throw model::wrong_input("Vector `" + name + "` already exists with another configuration");
		return is_new;
	}

	bool operator()(const DeleteVectorName &request) const
	{
		if (collection.config.sparse_vectors.erase(request.vector) > 0)
			collection.config.had_sparse_vectors = true;
		else if (collection.config.vectors.erase(request.vector) == 0)
			return false;
		std::erase_if(collection.vectors, [&](const auto &vector) { return vector.name == request.vector; });
		return true;
	}
};

/* More need kLevelGrowth, so a default never exceeds it. */
constexpr size_t kMostShardsBeforeGrowth = 256;

struct AliasEditor {
	const ChangeRules &rules;
	ClusterState &state;

	void operator()(const model::CreateAlias &action) const
	{
		require_storable(action.alias, rules);
		require_no_collection(state, action.alias);
		if (!state.collections.contains(action.collection))
			throw model::collection_not_found(action.collection);
		state.aliases[action.alias] = action.collection;
	}

	void operator()(const model::DeleteAlias &action) const { state.aliases.erase(action.alias); }

	void operator()(const model::RenameAlias &action) const
	{
		if (!state.aliases.contains(action.old_alias))
			throw model::not_found("Alias " + action.old_alias + " does not exists!");
		require_storable(action.new_alias, rules);
		require_no_collection(state, action.new_alias);
		const auto renamed = state.aliases.extract(action.old_alias);
		state.aliases[action.new_alias] = renamed.mapped();
	}
};

void check_new_collection(const AddCollection &change, const ChangeRules &rules, const ClusterState &state)
{
	const std::string refusal = "Can't create collection with name " + change.name;
	require_no_collection(state, change.name);
	if (rules.max_collections && state.collections.size() >= *rules.max_collections)
		throw model::bad_request(refusal +
								 ". Max collections limit reached: " + std::to_string(*rules.max_collections));
	if (state.aliases.contains(change.name))
		throw model::wrong_input(refusal + ". Alias with the same name already exists");
	for (const auto &vector : change.request.sparse_vectors) {
		require_supported(vector.first, vector.second, rules);
		require_free_name(vector.first, change.request.vectors);
	}
	for (const auto &vector : change.request.vectors)
		require_supported(vector.first, vector.second, rules);
	require_storable(change.name, rules);
	rules.check_growth();
}

struct StateEditor {
	const ChangeRules &rules;
	ClusterState &state;

	ChangeOutcome operator()(const AddCollection &change) const
	{
		check_new_collection(change, rules, state);
		CollectionMetadata collection;
		collection.name = change.name;
		collection.ring = change.ring;
		model::CollectionConfig &config = collection.config =
			new_config(change.request, change.takes_defaults ? rules.defaults : model::CollectionDefaults());
		for (auto &[name, params] : config.vectors) {
			choose_index_kind(config.hnsw, rules, &params);
			give_column(name, &collection);
		}
		for (const auto &vector : config.sparse_vectors)
			give_column(vector.first, &collection);
		if (rules.in_cluster) {
			const std::vector<model::PeerId> peers = peers_for_shards(state, rules.unfit);
			if (!change.request.shard_number && !(change.takes_defaults && rules.defaults.shard_number))
				config.shard_number = std::min<size_t>(config.shard_number * peers.size(), kMostShardsBeforeGrowth);
			collection.shards =
				place_shards(state, initial_shard_count(config), config.replication_factor, peers, rules.unfit);
			add_listeners(state, config.replication_factor, &collection.shards);
		}
		collection.number = state.next_collection++;
		return put(std::move(collection));
	}

	ChangeOutcome operator()(const ChangeShards &change) const
	{
		CollectionMetadata collection = *collection_named(state, change.name);
		apply_shard_operation(change.operation, rules, state, &collection);
		return put(std::move(collection));
	}

	ChangeOutcome operator()(const EditCollection &change) const
	{
		CollectionMetadata collection = *collection_named(state, change.name);
		if (!apply_edit(change.edit, rules, &collection))
			return {.changed = false, .collection = collection.name};
		return put(std::move(collection));
	}

	ChangeOutcome operator()(const DropCollection &change) const
	{
		std::erase_if(state.aliases, [&](const auto &alias) { return alias.second == change.name; });
		return {.changed = state.collections.erase(change.name) > 0, .collection = change.name};
	}

	ChangeOutcome operator()(const ChangeAliases &change) const
	{
		try {
			for (const model::AliasAction &action : change.actions)
				std::visit(AliasEditor{rules, state}, action);
		} catch (const model::Error &error) {
			return {.error = error};
		}
		return {};
	}

	ChangeOutcome operator()(const SetQuota &change) const
	{
		state.quota = change.config;
		return {};
	}

	ChangeOutcome operator()(const SetWriteLock &change) const
	{
		if (change.lock && rules.in_cluster)
			model::require_level(&state, model::kLevelWriteLock, "The write lock");
		return {.previous_lock = std::exchange(state.write_lock, change.lock)};
	}

	ChangeOutcome operator()(const SetMetadataKey &change) const
	{
		if (!change.value)
			return {.changed = state.metadata.erase(change.key) > 0};
		rules.check_growth();
		state.metadata[change.key] = std::make_shared<const model::JsonText>(*change.value);
		return {};
	}

	ChangeOutcome operator()(const ActivateReplicas &change) const
	{
		const auto found = state.collections.find(change.name);
		if (found == state.collections.end() || found->second->number != change.number)
			return {.changed = false};
		CollectionMetadata collection = *found->second;
		for (auto &[id, shard] : collection.shards)
			if (shard.has(change.peer, model::ReplicaState::kInitializing) &&
				shard.table_of(change.peer) <= change.last_stamp)
				shard.replicas[change.peer] = model::ReplicaState::kActive;
		return put(std::move(collection));
	}

	ChangeOutcome put(CollectionMetadata collection) const
	{
		if (rules.in_cluster && collection.shards.size() > kMostShardsBeforeGrowth)
			model::require_level(&state, model::kLevelGrowth, "A collection of more than 256 shards");
		for (const auto &field : collection.fields)
			if (const auto version = field.second.schema.text.tokenizer_version; rules.in_cluster && version)
				model::require_level(&state, *version > 2 ? model::kLevelWebsearch : model::kLevelTokenizerVersion,
									 "A text index with `tokenizer_version` " + std::to_string(*version));
		for (const auto &vector : collection.config.vectors)
			if (rules.in_cluster && vector.second.has_lists)
				model::require_level(&state, model::kLevelLists, "An index of lists");
		if (const auto &migration = collection.sharding.migration;
			migration && migration->kind == model::MigrationKind::kMerge)
			model::require_level(&state, model::kLevelMerge, "replicate_points into an active shard key");
		const std::string name = collection.name;
		state.collections[name] = std::make_shared<const CollectionMetadata>(std::move(collection));
		return {.collection = name};
	}
};

} /* namespace */

std::shared_ptr<const CollectionMetadata> collection_named(const ClusterState &state, const std::string &name)
{
	const auto alias = state.aliases.find(name);
	const auto found = state.collections.find(alias == state.aliases.end() ? name : alias->second);
	if (found == state.collections.end())
		throw model::collection_not_found(name);
	return found->second;
}

ChangeOutcome apply_change(const MetadataChange &change, const ChangeRules &rules, ClusterState *state)
{
	ChangeRules common = rules;
	common.knows_lists = rules.knows_lists && (!rules.in_cluster || model::all_peers_speak(*state, model::kLevelLists));
	return std::visit(StateEditor{common, *state}, change);
}

bool apply_edit(const CollectionEdit &edit, const ChangeRules &rules, CollectionMetadata *collection)
{
	return std::visit(CollectionEditor{rules, *collection}, edit);
}

bool adds_storage(const MetadataChange &change)
{
	if (const auto *request = std::get_if<EditCollection>(&change))
		return std::holds_alternative<CreateFieldIndex>(request->edit) ||
			   std::holds_alternative<CreateVectorName>(request->edit);
	if (const auto *request = std::get_if<ChangeShards>(&change))
		return std::holds_alternative<model::CreateShardKey>(request->operation);
	return std::holds_alternative<AddCollection>(change);
}

bool places_new_shards(const MetadataChange &change)
{
	const auto *request = std::get_if<ChangeShards>(&change);
	return std::holds_alternative<AddCollection>(change) ||
		   (request && (std::holds_alternative<model::CreateShardKey>(request->operation) ||
						std::holds_alternative<model::StartResharding>(request->operation)));
}

bool retries_index_builds(const MetadataChange &change)
{
	const auto *request = std::get_if<EditCollection>(&change);
	return request && (std::holds_alternative<model::UpdateCollection>(request->edit) ||
					   std::holds_alternative<CreateFieldIndex>(request->edit));
}

} /* namespace vecext::collection */
