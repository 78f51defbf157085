/*
 * leader_request.h: brings a request to the leader of a shard, whoever that is or becomes.
 *
 * If the leader refuses connections or is silent, the other active replicas are asked to take
 * over. Every peer asks them in the same order, highest id first, so that they seldom compete.
 * The request may arrive several times: an update is known again by its id.
 */
#pragma once

#include "shard/routing/replicas.h"

namespace vecext::shard {

struct LeaderRequest {
	enum Kind : uint8_t { kUpdate, kRead, kReservation };

	Kind kind = kUpdate;
	std::function<bool(const LeaderCall &)> run_here; /* false: it did not begin in time */
	std::function<std::string(const Asking &)> encode;
	std::function<bool(std::string_view)> take_reply; /* likewise */
	std::chrono::milliseconds grace{0};               /* how long after the deadline a reply may come */
};

/* Returns when a leader has carried the request out, or if it surely did not begin before the deadline.
 * The error of an update says whether it may have been applied. The caller holds no lock. */
void send_to_leader(const Replicas &replicas, const LeaderRequest &request, model::Deadline deadline);

} /* namespace vecext::shard */
