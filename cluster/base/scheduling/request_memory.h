/*
 * request_memory.h: bounds the memory of the requests of all APIs together.
 *
 * A large body needs a claim before it is received. From its decoding until its answer is sent, a request has an
 * account instead (memory_account.h). A slow sender holds only the first, and nobody waits for it with the second.
 */
#pragma once

#include <chrono>
#include <condition_variable>
#include <set>
#include <string>

#include "base/scheduling/update_turns.h"

namespace vecext::scheduling {

/* Grants bytes in order of arrival. A claim above the whole budget is granted alone. It outlives its claims.
 *
 * The requests of a locked table may hold it all. So a reserve of another quarter serves the collections that hold
 * nothing, one claim each. */
class ByteBudget {
public:
	using Clock = std::chrono::steady_clock;

	class Claim {
	public:
		Claim(ByteBudget &budget, uint64_t bytes, std::string_view collection); /* does not wait; "" if unknown */
		~Claim();

		bool is_granted() const { return is_granted_; }
		bool is_overdue(Clock::time_point now) const { return !is_granted_ && now >= until_; }
		bool wait_for(Clock::duration longest); /* whether it is granted */

		/* Of a granted claim. It does not wait, and fails only to grow. */
		bool try_resize(uint64_t bytes);

	private:
		friend class ByteBudget;

		ByteBudget &budget_;
		uint64_t bytes_;
		const std::string collection_;
		uint64_t *share_ = nullptr; /* which counts its bytes */
		const Clock::time_point until_ = Clock::now() + kPatience;
		std::atomic<bool> is_granted_ = false;
	};

	static constexpr std::chrono::seconds kPatience{60};

	explicit ByteBudget(uint64_t most) : most_(most) {}

	uint64_t size() const { return most_; }
	size_t waiting() const; /* claims */

private:
	void before_release(uint64_t bytes) const;

	/* With mutex_ held. */
	void grant();
	void grant(Claim *claim, uint64_t *share);

	const uint64_t most_;
	mutable std::mutex mutex_;
	std::condition_variable has_granted_;
	std::deque<Claim *> line_;
	std::multiset<std::string> holders_;
	uint64_t used_ = 0, used_reserve_ = 0;
};

/* What accounts draw on. */
struct MemoryShare {
	ByteBudget budget;
	uint64_t free_bytes; /* that a request may take without a claim */
	uint64_t most_bytes; /* of one request, which is then alone */
};

/* Notices a client that uses its claim too slowly. One thread tells it the bytes, and any may ask. */
class Pace {
public:
	using Clock = ByteBudget::Clock;

	void start() { due_ = Clock::now() + kLead; }
	void stop() { due_ = Clock::time_point::max(); }
	bool has_started() const { return due_.load() != Clock::time_point::max(); }
	void count(size_t bytes);
	bool lags(Clock::time_point now) const { return now > due_.load(); }

private:
	static constexpr std::chrono::seconds kLead{5};

	std::atomic<Clock::time_point> due_ = Clock::time_point::max();
};

class RequestMemory {
public:
	static constexpr char kRefusal[] = "Too many large requests wait for memory: try again later";
	static constexpr char kTooSlow[] = "The request arrives too slowly while others wait for memory: try again later";

	/* The parser, the model, the statement and libpq each have a copy of a body. PostgreSQL's backend has several. */
	static constexpr uint64_t kBodyCopies = 8;

	/* `limit`: the memory of the machine or container. `waiting_bytes`: of `room`; 0 follows the limit. */
	explicit RequestMemory(uint64_t limit = 16ull << 30, uint64_t waiting_bytes = 0);

	const uint64_t small_bytes;
	ByteBudget bodies; /* of large requests, as they are sent */
	WaitingRoom room;  /* of small updates */
	MemoryShare running;
};

} /* namespace vecext::scheduling */
