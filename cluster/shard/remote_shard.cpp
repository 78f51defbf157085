/*
 * remote_shard.cpp: see remote_shard.h.
 */
#include "shard/remote_shard.h"

#include "peer/network.h"
#include "shard/shard_wire.h"

namespace vecext::shard {

namespace {

constexpr auto kKeepRemotePoints = std::chrono::seconds(1);

std::string describe_place(const RemotePlace &place)
{
	return "shard " + std::to_string(place.shard) + " on peer " + std::to_string(place.peer);
}

/* The first line is Qdrant's. */
model::Error failed_read(const RemotePlace &place, const peer::TransportError &error)
{
	return {error.kind(),
			std::string("1 of 1 read operations failed:\n  ") + error.what() + " (" + describe_place(place) + ")"};
}

model::Error failed_update(const RemotePlace &place, const peer::TransportError &error)
{
	const char *outcome =
		error.delivery() == peer::Delivery::kUnknown ? " may or may not have been applied" : " was not applied";
	return {error.kind(), "The update of " + describe_place(place) + outcome + ":\n  " + error.what()};
}

} /* namespace */

RemoteShard::RemoteShard(std::shared_ptr<peer::Network> network, RemotePlace place, std::function<void()> before_wait)
	: network_(std::move(network)), place_(std::move(place)), before_wait_(std::move(before_wait))
{
}

std::optional<uint64_t> RemoteShard::recent_points() const
{
	if (std::chrono::steady_clock::now() >= points_expire_.load())
		return std::nullopt;
	return points_.load();
}

Pending<ReadAnswer> RemoteShard::read(const ShardSchema &schema, const ReadRequest &request,
									  postgres::Deadline deadline)
{
	std::shared_ptr<rpc::Pending> call = network_->start_call(
		place_.peer, kReadMethod, encode_read_call(target(schema), request), {deadline.time, deadline.gone});
	return [this, call = std::move(call), &request] {
		before_wait_();
		try {
			Reply<ReadAnswer> reply = decode_read_reply(call->await(), request);
			note_points(reply.points);
			return std::move(reply.result);
		} catch (const peer::TransportError &error) {
			throw failed_read(place_, error);
		}
	};
}

/* As on one node, an update that has begun in time may end late. The call outlasts
 * `begin_until`, so that its outcome is known. */
Pending<UpdateOutcome> RemoteShard::update(const ShardSchema &schema, const model::UpdateOperation &operation,
										   Time begin_until)
{
	const std::chrono::milliseconds grace = network_->options().grpc_timeout;
	std::shared_ptr<rpc::Pending> call = network_->start_call(
		place_.peer, kUpdateMethod, encode_update_call(target(schema), operation, grace), begin_until + grace);
	return [this, call = std::move(call)] {
		before_wait_();
		try {
			const Reply<UpdateOutcome> reply = decode_update_reply(call->await());
			note_points(reply.points);
			return reply.result;
		} catch (const peer::TransportError &error) {
			throw failed_update(place_, error);
		}
	};
}

Target RemoteShard::target(const ShardSchema &schema) const
{
	return {place_.collection, place_.name, place_.shard, schema.revision, schema.columns()};
}

void RemoteShard::note_points(uint64_t points)
{
	points_ = points;
	points_expire_ = std::chrono::steady_clock::now() + kKeepRemotePoints;
}

} /* namespace vecext::shard */
