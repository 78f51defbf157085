/*
 * shard_rules.h: what REST and gRPC both demand of an operation on shards.
 */
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "model/error.h"
#include "model/shard_operation.h"

namespace vecext::api {

/* In bytes. A key is stored with each of its shards, and sent with each of its points. */
inline constexpr size_t kLongestShardKey = 1024;

/* The text of a violation. Only new keys are checked. */
inline std::optional<std::string> new_shard_key_problem(const model::ShardKey &key)
{
	const auto *name = std::get_if<std::string>(&key);
	if (!name || name->size() <= kLongestShardKey)
		return std::nullopt;
	return "key of " + std::to_string(name->size()) + " bytes invalid, must be at most " +
		   std::to_string(kLongestShardKey);
}

/* The text of a violation at to_peer_id. Two different shards may be on one peer. */
inline std::optional<std::string> transfer_problem(const model::TransferRequest &transfer)
{
	if (transfer.from != transfer.to || transfer.to_shard.value_or(transfer.shard) != transfer.shard)
		return std::nullopt;
	return R"(cannot transfer shard to itself, "to_peer_id" must be different than )" + std::to_string(transfer.from) +
		   R"( in "from_peer_id")";
}

/* Throws for a state of replicas that a key cannot begin with. */
inline bool is_partial_start(std::string_view initial_state)
{
	if (initial_state != "Active" && initial_state != "Partial")
		throw model::bad_request("Initial state cannot be " + std::string(initial_state) +
								 ", only Active or Partial are allowed");
	return initial_state == "Partial";
}

} /* namespace vecext::api */
