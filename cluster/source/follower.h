/*
 * follower.h: the thread that keeps the source's published tables equal on this node.
 */
#pragma once

#include <deque>

#include "source/resync.h"

namespace vecext::source {

class Follower {
public:
	/* Starts the thread if the node has a source, or has had one. `settings` and `files` outlive it. `require_room`
	 * throws if no rows may be added. Throws model::Error for a malformed source.url, but not for an absent source. */
	Follower(const config::SourceSettings &settings, std::string conninfo, const postgres::DataDirectory &files,
			 std::function<void()> require_room);

private:
	using Clock = std::chrono::steady_clock;

	struct Position {
		Clock::time_point time;
		Lsn lsn;
	};

	/* Those that return a text return the problem, or "". */
	void step();
	std::string look(const Orders &orders);
	std::string leave(const Orders &orders);
	std::string follow(const Orders &orders);
	void check_subscription(const std::string &slot, SlotState state);
	bool may_have_lost_changes(const SlotState &state);
	bool is_stuck(const SubscriptionState &subscription);
	Migration follow_migration(const Publication &publication);
	std::string measure_lag(Position position);
	void resync(const Orders &orders, const Publication &publication, const std::string &reason);
	Publisher &publisher();
	Clock::time_point after_polls(unsigned count) const;

	const config::SourceSettings &settings_;
	const std::string conninfo_;
	const postgres::DataDirectory &files_;
	const std::function<void()> require_room_;
	std::optional<Subscriber> subscriber_;
	std::optional<Publisher> publisher_;
	std::string source_conninfo_;
	std::vector<std::string> warnings_;
	std::string problem_;

	Clock::time_point next_poll_, quiet_at_, retry_at_, in_sight_until_;
	unsigned failures_ = 0; /* of resyncs that had copied rows, in a row */
	std::string failure_;
	std::deque<Position> unconfirmed_;
	Lsn progress_ = 0;
	std::optional<uint64_t> errors_at_progress_;

	scheduling::PeriodicTask task_;
};

} /* namespace vecext::source */
