/*
 * knowledge.h: what a Machine knows, shared with its Leader.
 */
#pragma once

#include <algorithm>

#include "shard/replica/messages.h"

namespace vecext::replica {

struct Knowledge {
	PeerId self = 0;
	model::ShardPlacement placement{};
	uint32_t write_consistency_factor = 1;
	Status own{};
	Epoch begun_epoch = 0;    /* the last one that a proposal of this process has begun */
	bool is_listener = false; /* this peer wants to serve no client */
	unsigned clients = 0;     /* that are waiting */
	Time now{};
	Time wake_at = Time::max();
	uint64_t calls = 0;

	bool is_active(PeerId peer) const { return placement.has(peer, model::ReplicaState::kActive); }

	uint64_t last_operation() const { return own.history.last().operation; }

	/* If the time has not come, the machine is woken at it. */
	bool is_due(Time time)
	{
		if (time > now)
			wake_at = std::min(wake_at, time);
		return time <= now;
	}

	Call new_call(PeerId peer, Request::Kind kind)
	{
		return {peer, ++calls, {.kind = kind, .epoch = placement.epoch, .table = placement.table_of(peer)}};
	}
};

} /* namespace vecext::replica */
