/*
 * read_race.h: one read, sent to as many replicas of a shard as it takes to get enough answers.
 *
 * A replica that fails is replaced by the next, and a slow one gets a rival. A replica that is
 * unavailable for the moment is waited for only if no other is left.
 *
 * For one thread at a time. Destroying a race cancels its calls.
 */
#pragma once

#include <deque>
#include <exception>

#include "peer/rpc/client.h"
#include "shard/routing/read_options.h"
#include "shard/routing/replicas.h"

namespace vecext::shard {

class ReadRace {
public:
	struct Field {
		std::vector<model::PeerId> peers; /* best first */
		size_t needed = 1;                /* answers */
		size_t at_once = 1;
	};

	struct Answer {
		model::PeerId peer = 0;
		ReadAnswer content;
	};

	/* Sends the first requests without waiting. The first three arguments must outlive it. */
	ReadRace(const Replicas &replicas, const ShardSchema &schema, const ReadRequest &request,
			 const ReadOptions &options, const Field &field);
	~ReadRace();

	ReadRace(const ReadRace &) = delete;
	ReadRace &operator=(const ReadRace &) = delete;

	/* Whether the next answer will come from a statement of the calling thread. */
	bool works_here() const { return own_turn_.has_value(); }

	/* Waits for one of the needed answers. Throws when no replica is left, and for bad input. */
	Answer next();

	/* The same, but returns nothing when no replica is left. */
	std::optional<Answer> try_next();

private:
	using Clock = Observations::Clock;

	struct Call {
		model::PeerId peer;
		Patience patience;
		std::unique_ptr<rpc::Pending> pending;
		Clock::time_point begun;
		bool is_timed = false; /* it was seen unfinished, so its end is noticed when it happens */
	};

	size_t under_way() const { return calls_.size() + own_turn_.has_value(); }
	void fill();
	void start(std::deque<model::PeerId> *line, Patience patience);
	std::optional<Answer> read_own(Patience patience);
	std::optional<Answer> watch_calls();
	std::optional<Answer> finish(Call call);
	void hedge();
	Clock::time_point hedge_time() const;
	void note_failure(model::PeerId peer, Patience patience, const model::Error &error);

	const Replicas &replicas_;
	const ShardSchema &schema_;
	const ReadRequest &request_;
	const ReadOptions options_;
	const size_t peers_;
	const Patience first_patience_;
	const bool fans_out_;

	size_t needed_, width_; /* answers still to come, and calls to have under way */
	std::deque<model::PeerId> unasked_, unavailable_;
	std::optional<Patience> own_turn_;
	std::vector<Call> calls_; /* oldest first */
	bool has_hedged_ = false;

	Failures failures_;
	std::exception_ptr replica_error_; /* the last that a replica itself raised */
};

} /* namespace vecext::shard */
