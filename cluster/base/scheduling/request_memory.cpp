/*
 * request_memory.cpp: see request_memory.h.
 */
#include "base/scheduling/request_memory.h"

#include <malloc.h>

#include "base/scheduling/lanes.h"
#include "model/error.h"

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
	  room(waiting_bytes ? waiting_bytes : std::min<uint64_t>(limit / 16, 256 << 20)), decoded_(limit / 4)
{
}

std::unique_ptr<ByteBudget::Claim> RequestMemory::await_decoding(uint64_t plain_bytes, std::string_view collection)
{
	/* The parser, the model, the statement and libpq each have a copy. PostgreSQL's backend has several. */
	constexpr uint64_t kCopies = 8;
	constexpr size_t kLines = 1000;
	constexpr std::chrono::milliseconds kLookAtClient{100};
	if (plain_bytes <= small_bytes)
		return nullptr;
	auto claim = std::make_unique<ByteBudget::Claim>(decoded_, kCopies * plain_bytes, collection);
	if (claim->is_granted())
		return claim;
	claim.reset(); /* it must not be granted while the request still waits for its lane */
	const model::Deadline deadline(ByteBudget::Clock::now() + ByteBudget::kPatience, Worker::watch_client());
	/* The name has not been checked yet, so it must not appear in an error. */
	const size_t line = std::hash<std::string_view>()(collection) % kLines;
	Worker::enter_lane("large requests in line " + std::to_string(line), deadline.time);
	claim = std::make_unique<ByteBudget::Claim>(decoded_, kCopies * plain_bytes, collection);
	while (!claim->wait_for(kLookAtClient))
		if (deadline.is_over())
			throw model::Error(model::ErrorKind::kUnavailable, kRefusal);
	Worker::leave_lane(true);
	malloc_trim(0); /* what the requests before it have freed may lie in other threads' arenas */
	return claim;
}

} /* namespace vecext::scheduling */
