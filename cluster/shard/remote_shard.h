/*
 * remote_shard.h: a shard on another peer, where dispatch/shard_service.h answers.
 *
 * Errors of the shard arrive with their kind and text. If the peer cannot be reached, the error
 * is kInternal, or kTimeout after the deadline. Nothing is sent twice: a repeated update could
 * undo another client's. So an update's error says whether it may have been applied.
 */
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "shard/shard.h"

namespace vecext::peer {
class Network;
}

namespace vecext::shard {

struct Target;

struct RemotePlace {
	model::PeerId peer = 0;
	uint64_t collection = 0; /* its number */
	std::string name;        /* of the collection */
	model::ShardId shard = 0;
};

class RemoteShard final : public Shard {
public:
	/* A thread calls `before_wait` when it is about to wait for the peer. */
	RemoteShard(std::shared_ptr<peer::Network> network, RemotePlace place, std::function<void()> before_wait);

	const RemotePlace &place() const { return place_; }

	model::ShardId id() const override { return place_.shard; }
	bool is_local() const override { return false; }
	std::optional<uint64_t> recent_points() const override;
	Pending<ReadAnswer> read(const ShardSchema &schema, const ReadRequest &request,
							 postgres::Deadline deadline) override;
	Pending<UpdateOutcome> update(const ShardSchema &schema, const model::UpdateOperation &operation,
								  Time begin_until) override;

private:
	Target target(const ShardSchema &schema) const;
	void note_points(uint64_t points);

	const std::shared_ptr<peer::Network> network_;
	const RemotePlace place_;
	const std::function<void()> before_wait_;
	std::atomic<uint64_t> points_{0};
	std::atomic<Time> points_expire_{Time::min()};
};

} /* namespace vecext::shard */
