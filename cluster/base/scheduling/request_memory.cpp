/*
 * request_memory.cpp: see request_memory.h.
 */
#include "base/scheduling/request_memory.h"

#include <malloc.h>

#include <algorithm>

namespace vecext::scheduling {

ByteBudget::Claim::Claim(ByteBudget &budget, uint64_t bytes, std::string_view collection)
	: budget_(budget), bytes_(bytes), collection_(collection)
{
	const std::lock_guard lock(budget_.mutex_);
	budget_.line_.push_back(this);
	budget_.grant();
}

ByteBudget::Claim::~Claim()
{
	if (is_granted_)
		budget_.before_release(bytes_);
	const std::lock_guard lock(budget_.mutex_);
	if (is_granted_) {
		*share_ -= bytes_;
		budget_.holders_.erase(budget_.holders_.find(collection_));
	} else {
		std::erase(budget_.line_, this);
	}
	budget_.grant();
}

bool ByteBudget::Claim::wait_for(Clock::duration longest)
{
	std::unique_lock lock(budget_.mutex_);
	return budget_.has_granted_.wait_for(lock, longest, [this] { return is_granted(); });
}

bool ByteBudget::Claim::try_resize(uint64_t bytes)
{
	budget_.before_release(bytes_ - std::min(bytes_, bytes));
	const std::lock_guard lock(budget_.mutex_);
	const uint64_t others = *share_ - bytes_;
	const bool fits =
		share_ == &budget_.used_ ? others == 0 || others + bytes <= budget_.most_ : others + bytes <= budget_.most_ / 4;
	if (bytes > bytes_ && !fits)
		return false;
	*share_ = others + bytes;
	bytes_ = bytes;
	budget_.grant();
	return true;
}

/* Freed memory stays in the arena of its thread, where neither another thread nor PostgreSQL can use it. */
void ByteBudget::before_release(uint64_t bytes) const
{
	if (bytes > most_ / 4)
		malloc_trim(0);
}

size_t ByteBudget::waiting() const
{
	const std::lock_guard lock(mutex_);
	return line_.size();
}

void ByteBudget::grant()
{
	for (; !line_.empty() && (used_ == 0 || used_ + line_.front()->bytes_ <= most_); line_.pop_front())
		grant(line_.front(), &used_);
	for (Claim *claim : line_)
		if (used_reserve_ + claim->bytes_ <= most_ / 4 && !holders_.contains(claim->collection_))
			grant(claim, &used_reserve_);
	std::erase_if(line_, [](const Claim *claim) { return claim->is_granted(); });
}

void ByteBudget::grant(Claim *claim, uint64_t *share)
{
	holders_.insert(claim->collection_);
	*share += claim->bytes_;
	claim->share_ = share;
	claim->is_granted_ = true;
	has_granted_.notify_all();
}

/* An old lag is forgiven, because a busy server may have caused it. */
void Pace::count(size_t bytes)
{
	constexpr std::chrono::microseconds kPerByte{8};
	if (!has_started())
		return;
	const Clock::time_point now = Clock::now();
	due_ = std::min(std::max(due_.load(), now) + static_cast<int64_t>(bytes) * kPerByte, now + kLead);
}

RequestMemory::RequestMemory(uint64_t limit, uint64_t waiting_bytes)
	: small_bytes(std::clamp<uint64_t>(limit / 4096, 64 << 10, 4 << 20)), bodies(limit / 8),
	  room(waiting_bytes ? waiting_bytes : std::min<uint64_t>(limit / 16, 256 << 20)),
	  running{ByteBudget(limit / 4), kBodyCopies * small_bytes, limit / 2}
{
}

} /* namespace vecext::scheduling */
