/*
 * team.h: threads that share numbered jobs, and pause for interrupts.
 *
 * The calling thread is member 0. Only it receives signals and calls the functions of Interrupts. The others
 * wait in poll() while it processes an interrupt, and then go on where they were.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <exception>
#include <functional>
#include <mutex>

#include "vecext/interrupts.h"

namespace vecext {

class Team {
public:
	/* Thrown when an interrupt ends the work. */
	struct Cancelled {};
	using Job = std::function<void(int member, size_t number)>;

	/* Member 0 calls `on_look` whenever it looks for interrupts. */
	Team(int threads, const Interrupts &interrupts, std::function<void()> on_look = {})
		: threads_(threads), interrupts_(interrupts), on_look_(std::move(on_look))
	{
	}

	int threads() const { return threads_; }
	const Interrupts &interrupts() const { return interrupts_; }

	/* Does the jobs from 0 to count - 1. Throws the first exception of a job, or Cancelled. */
	void run(size_t count, const Job &job);

	/* The same for jobs of a few microseconds, which a member takes in stretches. */
	template <class F> void for_each(size_t count, F job)
	{
		constexpr size_t kStretch = 256;
		run((count + kStretch - 1) / kStretch, [&](int member, size_t stretch) {
			for (size_t i = stretch * kStretch; i < count && i < (stretch + 1) * kStretch; i++)
				job(member, i);
		});
	}

	/* A long job calls this every few milliseconds, with no lock held. Member 0 may call it between runs too.
	 * Throws Cancelled when the work is to end. */
	void poll(int member);

private:
	void work(int member) noexcept;
	void look();
	void wait_for_others();

	const int threads_;
	const Interrupts interrupts_;
	const std::function<void()> on_look_;
	std::chrono::steady_clock::time_point next_look_;
	const Job *job_ = nullptr;
	size_t count_ = 0;
	std::atomic<size_t> next_{0};

	std::mutex mutex_; /* for all changes of the following */
	std::condition_variable changed_;
	std::atomic<bool> paused_{false}, ended_{false};
	int working_ = 0, waiting_ = 0; /* members other than 0; those of them that have paused */
	std::exception_ptr failure_;
};

} /* namespace vecext */
