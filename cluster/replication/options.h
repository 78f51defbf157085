/*
 * options.h: this peer's settings for its replicas.
 */
#pragma once

#include <cstdint>

namespace vecext::replication {

struct Options {
	bool recovers = true; /* dead replicas ask for their repair */
	bool is_listener = false;
	/* A repair begins only while its source and its target have fewer transfers in the collection. */
	uint32_t outgoing_transfers = 1, incoming_transfers = 1;
};

} /* namespace vecext::replication */
