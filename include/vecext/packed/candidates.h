/*
 * candidates.h: the records that a walk (walk.h) has met, each at the mean of its estimates.
 *
 * They are kept in no order, because most are never taken. An estimate costs a hash lookup and a
 * few stores. The best one is found by vector minima, first over blocks and then within one.
 */
#pragma once

#include <algorithm>
#include <limits>

#include "vecext/arena.h"
#include "vecext/packed/kernels.h"

namespace vecext::packed {

class Candidates {
public:
	void init(Arena arena, const WalkKernels *kernels);

	/* Makes room for kGroupSlots calls of offer(). */
	void reserve_group()
	{
		if (count_ + kGroupSlots > capacity_)
			grow(capacity_ * 4);
	}

	/* `estimate` is finite, and `record` is not kNoRecord. A record that was taken stays taken. */
	void offer(uint32_t record, float estimate)
	{
		uint32_t &slot = slot_of(record);
		const bool is_new = slot == 0;
		const uint32_t place = is_new ? count_ : slot;
		count_ += is_new;
		slot = place;
		Met &met = met_[place];
		met = {record, met.sum + estimate, met.estimates + 1};
		means_[place] = met.sum / met.estimates;
		floors_[place / kBlock] = std::min(floors_[place / kBlock], means_[place]);
	}

	/* The best record that waits, if its mean is below the limit; else kNoRecord. */
	uint32_t take(float limit) noexcept;

private:
	static constexpr uint32_t kBlock = 32;
	static constexpr float kTaken = std::numeric_limits<float>::infinity();

	struct Met {
		uint32_t record;
		float sum, estimates;
	};

	/* Place 0 stands for none. It is given the record, so that one comparison ends the probe. */
	uint32_t &slot_of(uint32_t record)
	{
		met_[0].record = record;
		uint32_t at = record * 0x9e3779b1u >> shift_;
		while (met_[places_[at]].record != record)
			at = (at + 1) & (2 * capacity_ - 1);
		return places_[at];
	}
	void grow(uint32_t capacity);

	Arena arena_{};
	const WalkKernels *kernels_ = nullptr;
	Met *met_ = nullptr;
	float *means_ = nullptr;
	float *floors_ = nullptr;    /* of each block: at most the least of its means */
	uint32_t *places_ = nullptr; /* a hash table of twice the capacity */
	uint32_t count_ = 0, capacity_ = 0, shift_ = 0;
};

} /* namespace vecext::packed */
