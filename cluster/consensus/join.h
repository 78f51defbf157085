/*
 * join.h: both ends of the call by which a newcomer is admitted. The leader does the rest
 * (leader_duties.h), so the serving peer may die at any point.
 */
#pragma once

#include "consensus/context.h"

namespace vecext::consensus {

inline constexpr char kJoinMethod[] = "Peers/Join";

struct Admission {
	Identity identity;
	std::vector<peer::Address> addresses; /* the newcomer's own too */
	bool has_seat = true;
};

/* Asks the bootstrap peer until it answers. Throws JoinRefused, or std::runtime_error after the
 * bootstrap timeout. Waiting for other joins does not count towards that. With a `past`, this
 * peer asks to keep its tables. */
Admission ask_to_join(Context &context, const std::optional<Past> &past);

/* Registers the methods. */
void serve_joins(Context &context);

} /* namespace vecext::consensus */
