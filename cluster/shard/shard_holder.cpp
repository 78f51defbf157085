/*
 * shard_holder.cpp: see shard_holder.h.
 */
#include "shard/shard_holder.h"

#include <utility>

#include "shard/local_shard.h"

namespace vecext::shard {

namespace {

using UpdateParts = std::map<model::ShardId, model::UpdateOperation>;

/* Each part begins as a copy of the request without its points or ids. */
template <class Request> UpdateParts split_request(const HashRing &ring, Request request)
{
	UpdateParts parts;
	const auto part = [&](model::ShardId shard) -> Request & {
		return std::get<Request>(parts.try_emplace(shard, request).first->second);
	};
	if constexpr (requires { request.points; }) {
		for (auto &point : std::exchange(request.points, {})) {
			Request &own = part(ring.shard_of(point.id));
			own.points.push_back(std::move(point));
		}
	} else {
		for (const model::PointId &id : std::exchange(request.selection.ids, {}))
			part(ring.shard_of(id)).selection.ids.push_back(id);
		if (request.selection.filter)
			for (const model::ShardId shard : ring.shards())
				part(shard);
	}
	return parts;
}

} /* namespace */

ShardHolder::ShardHolder(HashRing ring, Shards shards, LocalShards local)
	: ring_(std::move(ring)), shards_(std::move(shards)), local_(std::move(local))
{
}

std::shared_ptr<LocalShard> ShardHolder::find_local(model::ShardId id) const
{
	for (const auto &shard : local_)
		if (shard->id() == id)
			return shard;
	return nullptr;
}

std::shared_ptr<const ReplicaSet> ShardHolder::find(model::ShardId id) const
{
	const auto found = shards_.find(id);
	return found == shards_.end() ? nullptr : found->second;
}

std::map<model::ShardId, std::vector<model::PointId>> ShardHolder::split(const std::vector<model::PointId> &ids) const
{
	std::map<model::ShardId, std::vector<model::PointId>> parts;
	if (!ring_.shards().empty())
		for (const model::PointId &id : ids)
			parts[ring_.shard_of(id)].push_back(id);
	return parts;
}

UpdateParts ShardHolder::split(model::UpdateOperation operation) const
{
	if (ring_.shards().size() > 1)
		return std::visit([this](auto &request) { return split_request(ring_, std::move(request)); }, operation);
	UpdateParts parts;
	if (!ring_.shards().empty())
		parts.emplace(ring_.shards().front(), std::move(operation));
	return parts;
}

} /* namespace vecext::shard */
