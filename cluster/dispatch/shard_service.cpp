/*
 * shard_service.cpp: see shard_service.h.
 */
#include "dispatch/shard_service.h"

#include "collection/collection.h"
#include "peer/network.h"
#include "shard/shard_wire.h"

namespace vecext::dispatch {

namespace {

std::string serve_shard_read(const CollectionAt &find, std::string_view bytes, const peer::Caller &caller)
{
	const auto [target, request] = shard::decode_read_call(bytes);
	const postgres::Deadline deadline(caller.deadline.time, caller.deadline.gone);
	const auto collection = find(target.collection, target.name, target.revision, deadline);
	const auto served = collection->serve_read(target.shard, target.columns, request, deadline);
	return shard::encode_read_reply(served.result, served.points);
}

std::string serve_shard_update(const CollectionAt &find, std::string_view bytes, const peer::Caller &caller)
{
	const auto [target, operation, grace] = shard::decode_update_call(bytes);
	const postgres::Deadline begin_until(caller.deadline.time - grace, caller.deadline.gone);
	const auto collection = find(target.collection, target.name, target.revision, begin_until);
	const auto served = collection->serve_update(target.shard, target.columns, operation, begin_until);
	return shard::encode_update_reply(served.result, served.points);
}

} /* namespace */

void serve_shards(peer::Network &network, CollectionAt find)
{
	network.serve(shard::kReadMethod, peer::Pool::kStorage, std::bind_front(serve_shard_read, find));
	network.serve(shard::kUpdateMethod, peer::Pool::kPeers, std::bind_front(serve_shard_update, std::move(find)));
}

} /* namespace vecext::dispatch */
