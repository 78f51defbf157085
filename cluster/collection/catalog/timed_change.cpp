/*
 * timed_change.cpp: see timed_change.h.
 */
#include "collection/catalog/timed_change.h"

#include <spdlog/spdlog.h>

#include <cassert>
#include <utility>

#include "base/scheduling/lanes.h"
#include "postgres/retry_on_lock.h"

namespace vecext::collection {

namespace {

/* A client that closes only its half of the connection looks as if it had left. So short waits do not ask. */
constexpr std::chrono::milliseconds kLongWaitOfChange{500};

model::Error change_timed_out(const std::string &awaited)
{
	return {model::ErrorKind::kTimeout, "the change timed out, waiting for " + awaited + ". Nothing has changed"};
}

} /* namespace */

TimedChange::TimedChange(Time until) : until_(until)
{
	assert(!current_);
	current_ = this;
}

TimedChange::~TimedChange()
{
	current_ = nullptr;
}

void TimedChange::repeat(const std::function<void()> &attempt)
{
	assert(current_);
	static constexpr std::chrono::milliseconds kLongestLimit = std::chrono::hours(1);
	bool is_first = true;
	const auto next_attempt = [&] {
		if (!std::exchange(is_first, false)) {
			keep_waiting("PostgreSQL");
			current_->lock_limit_ = std::min(2 * current_->lock_limit_, kLongestLimit);
		}
		attempt();
	};
	try {
		if (postgres::retry_on_lock(deadline(), next_attempt))
			return;
	} catch (const postgres::SqlError &error) {
		if (error.kind() != model::ErrorKind::kTimeout || !deadline().is_over())
			throw;
	}
	throw change_timed_out("PostgreSQL");
}

void TimedChange::await_holders(postgres::Pool &pool, const postgres::WantedLocks &wanted)
{
	postgres::LockHolders holders(pool, wanted, postgres::LockHolders::Of::kApplications, deadline());
	const auto have_ended = [&] {
		keep_waiting(holders.first());
		return holders.have_ended(deadline());
	};
	if (holders.empty() ||
		scheduling::wait_until(deadline().not_after(std::chrono::steady_clock::now() + kLongWaitOfChange), have_ended))
		return;
	spdlog::warn("a change is waiting for {}", holders.first());
	if (!scheduling::wait_until(deadline(), have_ended))
		throw change_timed_out(holders.first());
}

std::unique_lock<std::timed_mutex> TimedChange::lock(std::timed_mutex &mutex)
{
	constexpr std::chrono::milliseconds kLookAtClient{20};
	std::unique_lock lock(mutex, std::defer_lock);
	while (!lock.try_lock_for(kLookAtClient))
		keep_waiting("another change");
	return lock;
}

void TimedChange::keep_waiting(const std::string &awaited)
{
	if (!current_ || current_->is_committed_)
		return;
	if (deadline().is_over())
		throw change_timed_out(awaited);
	if (std::chrono::steady_clock::now() < current_->began_ + kLongWaitOfChange)
		return;
	if (const std::atomic<bool> *gone = scheduling::Worker::watch_client(); gone && *gone) {
		spdlog::info("a change is given up, because its client has left while it waited for {}", awaited);
		throw change_timed_out(awaited);
	}
}

model::Deadline TimedChange::deadline()
{
	return current_ && !current_->is_committed_ ? current_->until_ : model::kNoDeadline;
}

std::string TimedChange::lock_limit()
{
	return current_ ? fmt::format("SET LOCAL lock_timeout = {};\n", current_->lock_limit_.count()) : "";
}

void TimedChange::allow_last_step()
{
	constexpr std::chrono::seconds kLastStep{2};
	if (current_)
		current_->until_ = std::max<Time>(current_->until_, std::chrono::steady_clock::now() + kLastStep);
}

void TimedChange::note_commit()
{
	if (current_)
		current_->is_committed_ = true;
}

} /* namespace vecext::collection */
