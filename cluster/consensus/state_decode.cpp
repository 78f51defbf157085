/*
 * state_decode.cpp: with_changes() of state_codec.h.
 */
#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <limits>

#include "consensus/state_codec.h"
#include "consensus/state_keys.h"
#include "model/error.h"
#include "model/stored_json.h"

namespace vecext::consensus {

namespace {

using model::ClusterState;
using model::CollectionMetadata;
using simdjson::dom::element;

/* Only the shortest form counts, so that no two keys mean the same. */
template <class T> T decimal_from(std::string_view text)
{
	T value = 0;
	std::from_chars(text.data(), text.data() + text.size(), value);
	if (std::to_string(value) != text)
		throw std::runtime_error("`" + std::string(text) + "` is not a number");
	return value;
}

template <class T = uint64_t> T number_from(element json)
{
	const uint64_t value = json.get_uint64();
	if (value > std::numeric_limits<T>::max())
		throw std::runtime_error(std::to_string(value) + " is too large");
	return static_cast<T>(value);
}

std::string text_from(element json)
{
	return std::string(std::string_view(json.get_string()));
}

simdjson::dom::array items_of(element json)
{
	return json.get_array();
}

std::string bytes_from(element json)
{
	if (json.is_string())
		return text_from(json);
	std::string bytes;
	for (const element byte : items_of(json))
		bytes.push_back(static_cast<char>(number_from<uint8_t>(byte)));
	return bytes;
}

simdjson::dom::object members_of(element json)
{
	return json.get_object();
}

std::string json_from(element json)
{
	return simdjson::to_string(json);
}

std::string cluster_id_from(element json)
{
	if (const uint64_t format = number_from(json["format"]); format != kStateFormat)
		throw std::runtime_error("it has format " + std::to_string(format) +
								 ", but this version of vecextd reads format " + std::to_string(kStateFormat));
	return text_from(json["id"]);
}

model::PeerMetadata peer_from(element json)
{
	return {.uri = text_from(json["uri"]),
			.boot = number_from(json["boot"]),
			.member = text_from(json["member"]),
			.version = text_from(json["version"]),
			.level = number_from<uint32_t>(json["level"]),
			.joined = bool(json["joined"].get_bool()),
			.leaving = bool(json["leaving"].get_bool())};
}

model::ReplicaState replica_state_from(const std::string &name)
{
	const auto *const found = std::ranges::find(model::kReplicaStateNames, std::string_view(name));
	if (found == std::end(model::kReplicaStateNames))
		throw std::runtime_error("the replica state `" + name + "` is unknown");
	return static_cast<model::ReplicaState>(found - model::kReplicaStateNames);
}

model::ShardPlacement shard_from(element json)
{
	model::ShardPlacement shard{{}, number_from(json["leader"]), number_from(json["epoch"])};
	for (const auto replica : members_of(json["replicas"]))
		shard.replicas[decimal_from<model::PeerId>(replica.key)] = replica_state_from(text_from(replica.value));
	if (element copies; json["full_copies"].get(copies) == simdjson::SUCCESS)
		for (const element peer : items_of(copies))
			shard.full_copies.insert(number_from(peer));
	return shard;
}

model::RingVersion ring_from(element json)
{
	const auto ring = static_cast<model::RingVersion>(number_from<uint8_t>(json));
	if (ring != model::RingVersion::kOriginal && ring != model::RingVersion::kQdrant)
		throw std::runtime_error("ring " + json_from(json) + " is unknown");
	return ring;
}

CollectionMetadata collection_from(uint64_t number, element json)
{
	CollectionMetadata collection;
	collection.number = number;
	collection.name = bytes_from(json["name"]);
	collection.config = model::collection_config_from(json_from(json["config"]));
	for (const auto item : members_of(json["metadata"]))
		collection.config.metadata[std::string(item.key)] = text_from(item.value);
	const simdjson::dom::array vectors = json["vectors"].get_array();
	for (const element vector : vectors)
		collection.vectors.push_back({text_from(vector["name"]), text_from(vector["column"])});
	for (const auto field : members_of(json["fields"]))
		collection.fields[std::string(field.key)] = {model::payload_field_schema_from(json_from(field.value["schema"])),
													 text_from(field.value["suffix"])};
	collection.last_column = number_from<uint32_t>(json["last_column"]);
	collection.last_index = number_from<uint32_t>(json["last_index"]);
	collection.ring = ring_from(json["ring"]);
	return collection;
}

/* A state while keys are read into it. Keys refer to collections by number, so names are resolved last. */
class Draft {
public:
	explicit Draft(ClusterState state) : state_(std::move(state))
	{
		for (const auto &[name, collection] : state_.collections)
			collections_[collection->number] = collection;
		for (const auto &[alias, name] : state_.aliases)
			aliases_[alias] = state_.collections.at(name)->number;
		state_.collections.clear();
		state_.aliases.clear();
	}

	/* In the order of keys: the format comes first, and a collection before its shards. */
	void read(const std::string &key, const Entry &entry)
	{
		if (key == kClusterKey)
			state_.id = cluster_id_from(parse(entry));
		else if (key == kNextKey)
			read_next(parse(entry));
		else if (key == kQuotaKey)
			state_.quota = entry.deleted ? std::nullopt : std::optional(model::quota_config_from(entry.value));
		else if (key.starts_with(kPeersPrefix))
			read_peer(decimal_from<model::PeerId>(key.substr(kPeersPrefix.size())), entry);
		else if (key.starts_with(kNamesPrefix))
			read_name(key.substr(kNamesPrefix.size()), entry);
		else if (key.starts_with(kCollectionsPrefix))
			read_collection(decimal_from<uint64_t>(key.substr(kCollectionsPrefix.size())), entry);
		else if (key.starts_with(kShardsPrefix))
			read_shard(key.substr(kShardsPrefix.size()), entry);
		else if (key.starts_with(kMetadataPrefix))
			read_metadata(key.substr(kMetadataPrefix.size()), entry);
	}

	ClusterState finish()
	{
		for (const auto &[number, collection] : collections_)
			if (!state_.collections.emplace(collection->name, collection).second)
				throw damaged(kCollectionsPrefix + std::to_string(number), "another collection has its name");
		for (const auto &[alias, number] : aliases_) {
			if (!collections_.contains(number) || state_.collections.contains(alias))
				throw damaged(kNamesPrefix + alias, "the alias has no collection, or the name of one");
			state_.aliases[alias] = collections_[number]->name;
		}
		return std::move(state_);
	}

	static model::Error damaged(const std::string &key, const std::string &why)
	{
		return model::internal("the cluster's key " + key + " cannot be read: " + why);
	}

private:
	element parse(const Entry &entry) { return parser_.parse(entry.value); }

	void read_next(element json)
	{
		state_.next_collection = number_from(json["collection"]);
		state_.next_member = number_from(json["member"]);
	}

	void read_peer(model::PeerId id, const Entry &entry)
	{
		if (entry.deleted)
			state_.peers.erase(id);
		else
			state_.peers[id] = peer_from(parse(entry));
	}

	void read_name(const std::string &name, const Entry &entry)
	{
		if (element number; !entry.deleted && parse(entry)["alias"].get(number) == simdjson::SUCCESS)
			aliases_[name] = number_from(number);
		else
			aliases_.erase(name);
	}

	void read_metadata(const std::string &key, const Entry &entry)
	{
		if (entry.deleted)
			state_.metadata.erase(key);
		else
			state_.metadata[key] = std::make_shared<const model::JsonText>(entry.value);
	}

	void read_collection(uint64_t number, const Entry &entry)
	{
		if (entry.deleted) {
			collections_.erase(number);
			return;
		}
		const auto collection = std::make_shared<CollectionMetadata>(collection_from(number, parse(entry)));
		if (collections_.contains(number))
			collection->shards = collections_[number]->shards;
		collection->revision = entry.revision;
		collections_[number] = unshared_[number] = collection;
	}

	void read_shard(const std::string &path, const Entry &entry)
	{
		const size_t slash = path.find('/');
		if (slash == std::string::npos)
			throw std::runtime_error("it names no shard");
		const auto number = decimal_from<uint64_t>(path.substr(0, slash));
		const auto id = decimal_from<model::ShardId>(path.substr(slash + 1));
		if (!entry.deleted) {
			CollectionMetadata &collection = unshared(number);
			collection.shards[id] = shard_from(parse(entry));
			collection.revision = std::max(collection.revision, entry.revision);
		} else if (collections_.contains(number))
			unshared(number).shards.erase(id);
	}

	CollectionMetadata &unshared(uint64_t number)
	{
		if (!collections_.contains(number))
			throw std::runtime_error("its collection does not exist");
		std::shared_ptr<CollectionMetadata> &copy = unshared_[number];
		if (!copy)
			collections_[number] = copy = std::make_shared<CollectionMetadata>(*collections_[number]);
		return *copy;
	}

	ClusterState state_;
	std::map<uint64_t, std::shared_ptr<const CollectionMetadata>> collections_;
	std::map<uint64_t, std::shared_ptr<CollectionMetadata>> unshared_; /* those that no older state has */
	std::map<std::string, uint64_t> aliases_;
	simdjson::dom::parser parser_;
};

} /* namespace */

ClusterState with_changes(ClusterState state, const Entries &changes, model::Revision revision)
{
	state.revision = revision;
	Draft draft(std::move(state));
	for (const auto &[key, entry] : changes) {
		try {
			draft.read(key, entry);
		} catch (const std::exception &error) {
			throw Draft::damaged(key, error.what());
		}
	}
	return draft.finish();
}

} /* namespace vecext::consensus */
