/*
 * state_decode.cpp: with_changes() of state_codec.h.
 */
#include "consensus/state_codec.h"
#include "consensus/state_keys.h"
#include "model/error.h"
#include "model/json_members.h"
#include "model/stored_json.h"
#include "model/stored_sharding.h"

namespace vecext::consensus {

namespace {

using model::ClusterState;
using model::CollectionMetadata;
using namespace model::members;

std::string json_from(element json)
{
	return simdjson::to_string(json);
}

void read_cluster(element json, ClusterState *state)
{
	if (const uint64_t format = number_from(json["format"]); format != kStateFormat)
		throw std::runtime_error("it has format " + std::to_string(format) +
								 ", but this version of vecextd reads format " + std::to_string(kStateFormat));
	state->id = text_from(json["id"]);
	state->level = optional_member(json, "level") ? number_from<uint32_t>(json["level"]) : kUnstatedLevel;
	if (state->level > model::kHighestLevel)
		throw std::runtime_error("the cluster uses protocol level " + std::to_string(state->level) +
								 ", but this version of vecextd has level " + std::to_string(model::kHighestLevel));
	state->ancestors.clear();
	if (optional_member(json, "ancestors"))
		for (const auto ancestor : members_of(json["ancestors"]))
			state->ancestors[std::string(ancestor.key)] = number_from(ancestor.value);
}

model::WriteLock write_lock_from(element json)
{
	model::WriteLock lock;
	if (optional_member(json, "message"))
		lock.message = bytes_from(json["message"]);
	return lock;
}

model::PeerMetadata peer_from(element json)
{
	return {.uri = text_from(json["uri"]),
			.boot = number_from(json["boot"]),
			.member = text_from(json["member"]),
			.version = text_from(json["version"]),
			.level = number_from<uint32_t>(json["level"]),
			.joined = flag_from(json["joined"]),
			.leaving = flag_from(json["leaving"]),
			.is_listener = optional_member(json, "listener") && flag_from(json["listener"]),
			.mark = optional_member(json, "mark") ? number_from(json["mark"]) : 0,
			.zone = optional_member(json, "zone") ? text_from(json["zone"]) : "",
			.is_drained = optional_member(json, "drained") && flag_from(json["drained"]),
			.seat = optional_member(json, "seat") ? enum_from<model::Seat>(json["seat"], model::kSeatNames, "seat")
												  : model::Seat::kVoter};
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
	if (const std::optional<element> sharding = optional_member(json, "sharding"))
		collection.sharding = model::sharding_from(json_from(*sharding));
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
			read_cluster(parse(entry), &state_);
		else if (key == kNextKey)
			read_next(parse(entry));
		else if (key == kQuotaKey)
			state_.quota = entry.deleted ? std::nullopt : std::optional(model::quota_config_from(entry.value));
		else if (key == kWriteLockKey)
			state_.write_lock = entry.deleted ? std::nullopt : std::optional(write_lock_from(parse(entry)));
		else if (key == kRebalanceKey || key == kRebalanceMovesKey)
			read_rebalance(key, entry);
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

	void read_rebalance(const std::string &key, const Entry &entry)
	{
		model::Rebalance rebalance = state_.rebalance.value_or(model::Rebalance());
		std::shared_ptr<const model::PlannedMoves> moves = rebalance.moves;
		if (key == kRebalanceKey)
			rebalance = model::rebalance_from(entry.value);
		else
			moves = std::make_shared<const model::PlannedMoves>(model::planned_moves_from(entry.value));
		rebalance.moves = std::move(moves);
		state_.rebalance = std::move(rebalance);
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
			collection.shards[id] = model::shard_placement_from(entry.value);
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
