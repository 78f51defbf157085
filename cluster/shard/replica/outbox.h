/*
 * outbox.h: a leader's newest changes, until every awaited replica has them. It only saves
 * work: a replica that needs an older change gets a patch.
 */
#pragma once

#include <deque>

#include "shard/replica/storage.h"

namespace vecext::replica {

class Outbox {
public:
	void add(Change change)
	{
		if (!changes_.empty() && changes_.back().position.operation + 1 != change.position.operation)
			drop_through(UINT64_MAX);
		bytes_ += change.body->size();
		changes_.push_back(std::move(change));
	}

	void drop_through(uint64_t operation)
	{
		for (; !changes_.empty() && changes_.front().position.operation <= operation; changes_.pop_front())
			bytes_ -= changes_.front().body->size();
	}

	/* As many as fit in one call. Empty if the next operation is not here. */
	std::vector<Change> after(uint64_t operation) const
	{
		std::vector<Change> batch;
		if (changes_.empty() || operation + 1 < changes_.front().position.operation)
			return batch;
		size_t bytes = 0;
		for (size_t i = operation + 1 - changes_.front().position.operation; i < changes_.size() && bytes < kCallBytes;
			 i++) {
			bytes += changes_[i].body->size();
			batch.push_back(changes_[i]);
		}
		return batch;
	}

	bool is_full() const { return bytes_ >= kMostBytes || changes_.size() >= kMostChanges; }

private:
	static constexpr size_t kCallBytes = size_t{16} << 20, kMostBytes = size_t{64} << 20, kMostChanges = 1000;

	std::deque<Change> changes_; /* without gaps */
	size_t bytes_ = 0;
};

} /* namespace vecext::replica */
