/*
 * encode_comparison.cpp: see encode_comparison.h.
 */
#include "api/rest/encode_comparison.h"

#include <fmt/core.h>

#include <algorithm>

#include "api/rest/encode.h"

namespace vecext::api::rest {

namespace {

void write_digest(JsonWriter &out, std::string_view name, std::optional<uint64_t> digest)
{
	out.name(name);
	digest ? out.text(fmt::format("{:016x}", *digest)) : out.null();
}

void write_compared_replica(JsonWriter &out, model::PeerId peer, const model::ComparedReplica &replica)
{
	const bool is_compared = replica.error.empty();
	out.begin_object();
	out.unsigned_integer("peer_id", peer);
	out.text("state", model::name_of(replica.state));
	out.name("error");
	is_compared ? out.null() : out.text(replica.error);
	out.name("operation");
	is_compared ? out.unsigned_integer(replica.operation) : out.null();
	out.name("points");
	is_compared ? out.unsigned_integer(replica.points) : out.null();
	write_digest(out, "digest", is_compared ? std::optional(replica.digest) : std::nullopt);
	out.end_object();
}

void write_point_difference(JsonWriter &out, const model::PointDifference &difference)
{
	out.begin_object();
	out.name("id");
	write_point_id(out, difference.id);
	out.begin_object("digests");
	for (const auto &replica : difference.digests)
		write_digest(out, std::to_string(replica.first), replica.second);
	out.end_object();
	out.end_object();
}

void write_shard_comparison(JsonWriter &out, const model::ShardComparison &shard)
{
	out.begin_object();
	out.unsigned_integer("shard_id", shard.shard);
	out.text("status", model::kLikenessNames[static_cast<size_t>(shard.likeness)]);
	out.unsigned_integer("leader", shard.leader);
	out.begin_array("replicas");
	for (const auto &replica : shard.replicas)
		write_compared_replica(out, replica.first, replica.second);
	out.end_array();
	out.unsigned_integer("differing_points", shard.differing);
	out.name("differences");
	out.array(shard.differences, write_point_difference);
	out.unsigned_integer("unsettled_points", shard.unsettled);
	out.name("unsettled_ids");
	out.array(shard.unsettled_ids, write_point_id);
	out.end_object();
}

} /* namespace */

void write_comparison(JsonWriter &out, const std::vector<model::ShardComparison> &shards)
{
	model::Likeness worst = model::Likeness::kEqual;
	for (const model::ShardComparison &shard : shards)
		worst = std::max(worst, shard.likeness);
	out.begin_object();
	out.text("status", model::kLikenessNames[static_cast<size_t>(worst)]);
	out.name("shards");
	out.array(shards, write_shard_comparison);
	out.end_object();
}

} /* namespace vecext::api::rest */
