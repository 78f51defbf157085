/*
 * own_seat.h: starts and stops this peer's etcd as its seat changes (seats.h).
 *
 * The file `unseated` exists while the peer uses a voter's etcd. A member with a log runs even then, until the
 * seat is `none`, because the majority may depend on it. For one thread at a time.
 */
#pragma once

#include "consensus/waits.h"
#include "model/cluster_state.h"

namespace vecext::consensus {

struct Context;

class OwnSeat {
public:
	explicit OwnSeat(Context &context) : context_(context) {}

	/* At a start: takes up what the file says, and returns whether this peer has no seat. */
	bool resume_unseated();

	/* Both are durable. They throw std::runtime_error. */
	void use_own_etcd();
	void use_voters();

	/* The etcd of a voter that was replaced in its absence tells it nothing, so it asks the peers. */
	void ask_whether_unseated();

	/* Takes the step that the state asks for. Throws as Proposer::change() does. */
	void follow();

private:
	void start_etcd();

	Context &context_;
	model::Revision told_ = 0; /* older states are wrong about the seat */
	Time next_question_ = Time::max();
};

} /* namespace vecext::consensus */
