/*
 * options.h: this peer's settings for its replicas.
 */
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace vecext::replication {

struct Options {
	std::optional<std::string> recovery_mode{}; /* its text; the replicas then act as if this peer were down */
	bool is_listener = false;
	/* A repair begins only while its source and its target have fewer transfers in the collection. */
	uint32_t outgoing_transfers = 1, incoming_transfers = 1;
};

} /* namespace vecext::replication */
