/*
 * batch.h: the best documents that one pass finds.
 *
 * Hits have a total order. A batch holds all hits from the previous batch's cutoff to before its
 * own. So successive batches neither lose nor repeat a hit, wherever they are cut, and however
 * many bounds are equal.
 */
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>

#include "vecext/arena.h"

namespace vecext::postings {

struct Hit {
	double bound;
	uint32_t segment; /* its position in the search */
	uint32_t document;

	bool operator<(const Hit &other) const
	{
		if (bound != other.bound) [[likely]]
			return bound < other.bound;
		return segment != other.segment ? segment < other.segment : document < other.document;
	}
	bool operator>(const Hit &other) const { return other < *this; }
};

class Batch {
public:
	explicit Batch(Arena arena) { hits_.init(arena, 256); }

	void rewind(double max_distance)
	{
		hits_.clear();
		cutoff_ = {-std::numeric_limits<double>::infinity(), 0, 0};
		end_ = {max_distance, UINT32_MAX, UINT32_MAX};
	}
	bool is_last() const { return !(cutoff_ < end_); }

	/* Filling: */
	void begin_pass()
	{
		first_ = cutoff_;
		cutoff_ = end_;
	}
	/* Leaves the hits from this bound on to the next pass. Only for the first pass, before any is added. */
	void narrow(double bound) { cutoff_ = std::min(cutoff_, Hit{bound, 0, 0}); }
	const Hit &cutoff() const { return cutoff_; }
	bool covers(const Hit &hit) const { return hit < cutoff_ && !(hit < first_); }
	void add(const Hit &hit) { hits_.push_back(hit); }
	/* Cuts the batch to `size` hits if it has twice as many, and says whether it did. */
	bool trim(uint32_t size)
	{
		if (hits_.size() < 2 * size)
			return false;
		std::nth_element(hits_.begin(), hits_.begin() + size, hits_.end());
		cutoff_ = hits_[size];
		hits_.resize(size);
		return true;
	}
	void end_pass() { std::make_heap(hits_.begin(), hits_.end(), std::greater<>()); }

	/* Reading: */
	bool empty() const { return hits_.empty(); }
	const Hit &best() const { return hits_[0]; }
	Hit take()
	{
		const Hit hit = best();
		std::pop_heap(hits_.begin(), hits_.end(), std::greater<>());
		hits_.pop_back();
		return hit;
	}

private:
	ArenaVector<Hit> hits_;
	Hit first_{}, cutoff_{}, end_{};
};

} /* namespace vecext::postings */
