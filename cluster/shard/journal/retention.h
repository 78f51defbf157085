/*
 * retention.h: how far back a journal must reach.
 *
 * It keeps the newest operations whose weights add up to its capacity. They are counted in
 * segments of a sixteenth of that, so few operations have to prune and little memory is needed.
 */
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "model/collection_config.h"

namespace vecext::shard {

class Retention {
public:
	/* An operation weighs the bytes of its rows, but at least id_weight() for each id and for
	 * kEntryIds more. So any capacity holds at most kMostIds, which fit into one patch. */
	static constexpr uint64_t kMostIds = 1 << 20, kEntryIds = 10;

	explicit Retention(const model::WalConfig &wal)
		: capacity_((std::clamp<uint64_t>(wal.wal_capacity_mb, 1, 1 << 20) *
					 (1 + std::min<uint64_t>(wal.wal_retain_closed, 1 << 10)))
					<< 20)
	{
	}

	uint64_t id_weight() const { return capacity_ / kMostIds; }

	void add(uint64_t operation, uint64_t weight)
	{
		if (segments_.empty() || segments_.back().weight >= capacity_ / 16)
			segments_.emplace_back();
		segments_.back().last = operation;
		segments_.back().weight += weight;
	}

	/* The last operation that may go, if any. It is not after `acknowledged`. */
	std::optional<uint64_t> surplus(uint64_t acknowledged) const
	{
		uint64_t newer = 0;
		for (auto segment = segments_.rbegin(); segment != segments_.rend(); ++segment) {
			if (newer >= capacity_ && segment->last <= acknowledged)
				return segment->last;
			newer += segment->weight;
		}
		return std::nullopt;
	}

	void forget_through(uint64_t operation)
	{
		std::erase_if(segments_, [operation](const Segment &segment) { return segment.last <= operation; });
	}

	void clear() { segments_.clear(); }

private:
	struct Segment {
		uint64_t last = 0, weight = 0;
	};

	uint64_t capacity_;
	std::vector<Segment> segments_;
};

} /* namespace vecext::shard */
