/*
 * candidates.h: the records that a walk (walk.h) has met, each with its estimate.
 *
 * They are kept in no order, because most are never taken. The best one is found by vector minima,
 * first over blocks and then within one. The newest ones form a queue, whose codes are on their way.
 */
#pragma once

#include <limits>
#include <span>

#include "vecext/arena.h"
#include "vecext/packed/kernels.h"

namespace vecext::packed {

class Candidates {
public:
	/* All later calls must name the same graph. */
	void init(Arena arena, const Graph &graph, const WalkKernels *kernels);

	/* Queues the records that were not met before. Numbers that name no record are ignored. */
	void meet(const Graph &graph, std::span<const uint32_t> records);

	/* Estimates the queue, except for its last `keep` records. */
	void estimate(const Graph &graph, const CodeWeights &weights, uint32_t keep) noexcept;

	/* The best record that waits, if its estimate is below the limit; else kNoRecord. */
	uint32_t take(float limit) noexcept;

	/* No record that was met so far waits any longer. */
	void dismiss_all() noexcept;

	uint32_t estimated() const { return estimated_; }

private:
	static constexpr uint32_t kBlock = 32, kSlotsPerRecord = 4, kWordBits = 64;
	static constexpr uint32_t kMostRecordsForBits = 1 << 19; /* beyond that, clearing them costs more than hashing */
	static constexpr float kTaken = std::numeric_limits<float>::infinity();

	void grow(uint32_t capacity);

	Arena arena_{};
	const WalkKernels *kernels_ = nullptr;
	uint32_t *records_ = nullptr;
	float *estimates_ = nullptr;
	float *floors_ = nullptr;      /* of each block: the least of its estimates */
	uint32_t *met_ = nullptr;      /* a hash set of the records, */
	uint64_t *met_bits_ = nullptr; /* or a bit for each record of a small graph */
	uint32_t estimated_ = 0, prefetched_ = 0, count_ = 0, capacity_ = 0, shift_ = 0;
};

} /* namespace vecext::packed */
