/*
 * shard_key.cpp: see shard_key.h.
 */
#include "collection/shard_key.h"

namespace vecext::collection {

namespace {

std::string shard_key_text(const model::ShardKey &key)
{
	const auto *name = std::get_if<std::string>(&key);
	return name ? '"' + *name + '"' : std::to_string(std::get<uint64_t>(key));
}

} /* namespace */

void refuse_shard_key(const std::optional<model::ShardKeySelector> &selector, model::ErrorKind kind)
{
	if (selector && !selector->keys.empty())
		throw model::Error(kind, "Shard key " + shard_key_text(selector->keys.front()) + " not found");
}

} /* namespace vecext::collection */
