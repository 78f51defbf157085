/*
 * lost_log.h: lets the etcd of a peer run again after its storage was restored from an older copy.
 *
 * Raft's leader remembers how long that member's log was, and the member panics at each heartbeat.
 * A new leader asks instead, and sends what is missing. So the peer asks for a handover.
 */
#pragma once

#include "consensus/context.h"

namespace vecext::consensus {

/* For one thread. */
class LostLog {
public:
	static void serve(Context &context); /* the requests of other peers */

	explicit LostLog(Context &context) : context_(context) {}

	/* Call it often. It asks the other peers once after each such panic, and waits for their answers. */
	void check();

private:
	Context &context_;
	unsigned failures_seen_ = 0;
};

} /* namespace vecext::consensus */
