/*
 * transfer_meter.h: how far a leader has come with filling or repairing one replica.
 */
#pragma once

#include "shard/replica/messages.h"

namespace vecext::replication {

class TransferMeter {
public:
	explicit TransferMeter(replica::Time begun) : begun_(begun) {}

	void note(const replica::Request &request, const replica::Reply &reply)
	{
		sent_ += request.patch.rows;
		has_measured_ = has_measured_ || request.kind != replica::Request::kPromise;
		backlog_ = reply.status.backlog;
		is_copying_ = reply.status.is_copying || !request.patch.rewrite_next.empty();
		is_indexing_ = has_measured_ && reply.status.is_whole() && reply.standing == replica::Standing::kIndexing;
	}

	replica::Time begun() const { return begun_; }
	uint64_t sent() const { return sent_; }
	bool is_indexing() const { return is_indexing_; }

	/* An estimate of the rows still to be sent, for a shard with so many points. */
	uint64_t left(uint64_t points) const
	{
		return backlog_ + (is_copying_ || !has_measured_ ? points - std::min(points, sent_) : 0);
	}

private:
	replica::Time begun_;
	uint64_t sent_ = 0, backlog_ = 0;
	bool has_measured_ = false, is_copying_ = false, is_indexing_ = false;
};

} /* namespace vecext::replication */
