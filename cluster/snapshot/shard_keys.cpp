/*
 * shard_keys.cpp: see shard_keys.h.
 */
#include "snapshot/shard_keys.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/collection_config.h"
#include "snapshot/json_entry.h"

namespace vecext::snapshot {

namespace {

/* The catalog has them as integers, and later keys need higher ones. */
constexpr uint64_t kHighestShardId = 1'000'000'000;

class ShardKeyReader {
public:
	explicit ShardKeyReader(const std::string &path) : path_(path) {}

	ShardKeys read(Json root)
	{
		if (root.is_object()) {
			for (const simdjson::dom::key_value_pair one : simdjson::dom::object(root))
				add_key(std::string(one.key), one.value);
		} else {
			for (const Json one : simdjson::dom::array(root))
				read_settings(one, add_key(key_of(one["key"]), one["shard_ids"]));
		}
		return std::move(keys_);
	}

private:
	static model::ShardKey key_of(Json key)
	{
		if (key.is_string())
			return std::string(std::string_view(key));
		return uint64_t(key);
	}

	KeyShards *add_key(const model::ShardKey &key, Json ids)
	{
		const std::string shown = printable(model::quoted(key));
		if (keys_.contains(key))
			throw damaged(path_, "it lists the shard key " + shown + " twice");
		for (const uint64_t id : simdjson::dom::array(ids))
			keys_[key].ids.insert(new_id(id));
		if (!keys_.contains(key))
			throw damaged(path_, "the shard key " + shown + " has no shards");
		return &keys_.at(key);
	}

	void read_settings(Json entry, KeyShards *key) const
	{
		if (has_member(entry, "replication_factor")) {
			const uint64_t factor = entry["replication_factor"];
			if (factor == 0 || factor > UINT32_MAX)
				throw damaged(path_, fmt::format("a shard key cannot have the replication_factor {}", factor));
			key->replicas = static_cast<uint32_t>(factor);
		}
		if (has_member(entry, "placement"))
			for (const uint64_t peer : simdjson::dom::array(entry["placement"]))
				key->homes.insert(peer);
	}

	model::ShardId new_id(uint64_t id)
	{
		if (id > kHighestShardId)
			throw damaged(path_, fmt::format("a shard cannot have the number {}", id));
		if (!ids_.insert(id).second)
			throw damaged(path_, fmt::format("it lists shard {} twice", id));
		if (ids_.size() > model::kMaxShards)
			throw model::unsupported(fmt::format("A collection of more than {} shards", model::kMaxShards));
		return static_cast<model::ShardId>(id);
	}

	const std::string &path_;
	ShardKeys keys_;
	std::set<uint64_t> ids_;
};

std::string key_json(const model::ShardKey &key)
{
	const auto *name = std::get_if<std::string>(&key);
	return name ? json_string(*name) : std::to_string(std::get<uint64_t>(key));
}

uint32_t own_factor(const model::ShardPlacement &shard, uint32_t usual)
{
	if (shard.key_replicas > 0)
		return shard.key_replicas;
	const auto count = std::ranges::count_if(shard.replicas, [&](const auto &one) { return shard.lasts(one.first); });
	return count > usual ? static_cast<uint32_t>(count) : 0;
}

} /* namespace */

ShardKeys shard_keys_of(const model::Placement &placement, uint32_t factor)
{
	ShardKeys keys;
	for (const auto &shard : placement)
		if (const std::optional<model::ShardKey> &key = shard.second.key) {
			KeyShards &shards = keys[*key];
			const uint32_t own = own_factor(shard.second, factor);
			shards.replicas = shards.ids.empty() ? own : std::min(own, shards.replicas);
			shards.homes = shard.second.homes;
			shards.ids.insert(shard.first);
			shards.is_filling = shard.second.is_filling;
		}
	return keys;
}

std::vector<model::ShardId> ring_members(const model::Placement &placement, model::ShardId shard)
{
	std::vector<model::ShardId> ids;
	if (const auto own = placement.find(shard); own != placement.end())
		for (const auto &other : placement)
			if (other.second.key == own->second.key)
				ids.push_back(other.first);
	return ids;
}

std::string shard_keys_json(const ShardKeys &keys)
{
	std::vector<std::string> entries;
	entries.reserve(keys.size());
	for (const auto &[key, shards] : keys) {
		model::JsonWriter out = model::json_object();
		out.raw("key", key_json(key)).raw("shard_ids", fmt::format("[{}]", fmt::join(shards.ids, ",")));
		out.unless_empty("replication_factor", std::to_string(shards.replicas));
		out.unless_empty("placement", fmt::format("[{}]", fmt::join(shards.homes, ",")));
		entries.push_back(out.take_object());
	}
	return fmt::format("[{}]", fmt::join(entries, ","));
}

ShardKeys read_shard_keys(const Entry &file)
{
	return read_json(file, [&](Json root) { return ShardKeyReader(file.path).read(root); });
}

} /* namespace vecext::snapshot */
