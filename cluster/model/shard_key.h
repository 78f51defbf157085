/*
 * shard_key.h: the names of shards in a collection with custom sharding.
 */
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace vecext::model {

/* The string "1" and the number 1 are different keys. */
using ShardKey = std::variant<std::string, uint64_t>;

struct ShardKeySelector {
	std::vector<ShardKey> keys;
	std::optional<ShardKey> fallback; /* with one key, the target */
	auto operator<=>(const ShardKeySelector &) const = default;
};

/* For messages. A string is in quotes. */
inline std::string quoted(const ShardKey &key)
{
	const auto *name = std::get_if<std::string>(&key);
	return name ? '"' + *name + '"' : std::to_string(std::get<uint64_t>(key));
}

} /* namespace vecext::model */
