/*
 * update_turns.h: how many of an API's workers carry out updates at a time.
 *
 * Updates wait for each other, for the disk, and as long as an index of their collection
 * is built. If they could take all workers, searches and health checks would wait with
 * them. So some workers are left to others: an update beyond the bound waits in a line,
 * which takes no worker, until one whose own update ends takes it up, or nobody waits for
 * it any more.
 */
#pragma once

#include <algorithm>
#include <atomic>
#include <deque>
#include <memory>
#include <mutex>
#include <vector>

namespace vecext::scheduling {

/* Bounds the memory of the updates that wait. It outlives their places. */
class WaitingRoom {
	struct Leave {
		uint64_t bytes;
		void operator()(WaitingRoom *room) const { room->bytes_ -= bytes; }
	};

public:
	using Place = std::unique_ptr<WaitingRoom, Leave>;
	static constexpr char kRefusal[] = "Too many updates wait for others: try again later";

	explicit WaitingRoom(uint64_t most_bytes) : most_bytes_(most_bytes) {}

	/* Null if the room is full. An update that finds any room may be of any size. */
	Place enter(uint64_t bytes)
	{
		Place place(this, {bytes});
		return bytes_.fetch_add(bytes) < most_bytes_ ? std::move(place) : nullptr;
	}

private:
	const uint64_t most_bytes_;
	std::atomic<uint64_t> bytes_ = 0;
};

template <class Request> class UpdateTurns {
public:
	/* Of `workers`, a fourth is kept free, at least one if there are several. */
	explicit UpdateTurns(size_t workers) : most_(std::max<size_t>(1, workers - std::max<size_t>(1, workers / 4))) {}

	/* The update that the calling worker is to carry out now, if any: this one, or one that
	 * has waited for longer. */
	Request *begin(Request *update) { return next(0, update); }

	/* The same after one that it has carried out; `update`, if not null, lines up. */
	Request *end(Request *update = nullptr) { return next(1, update); }

	/* Takes those out of the line of which `is_given_up(update)` holds. */
	template <class Test> std::vector<Request *> take_out(const Test &is_given_up)
	{
		std::vector<Request *> given_up;
		const std::lock_guard lock(mutex_);
		std::erase_if(line_, [&](Request *update) {
			if (!is_given_up(*update))
				return false;
			given_up.push_back(update);
			return true;
		});
		return given_up;
	}

private:
	Request *next(size_t ended, Request *update)
	{
		const std::lock_guard lock(mutex_);
		running_ -= ended;
		if (update)
			line_.push_back(update);
		if (line_.empty() || running_ == most_)
			return nullptr;
		Request *first = line_.front();
		line_.pop_front();
		running_++;
		return first;
	}

	const size_t most_;
	std::mutex mutex_;
	size_t running_ = 0;
	std::deque<Request *> line_;
};

} /* namespace vecext::scheduling */
