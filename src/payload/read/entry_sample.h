/*
 * entry_sample.h: estimates how many entries of some index keys belong to matching rows.
 *
 * Counting the entries of a key is far cheaper than decoding them. So only a part is decoded, which is spread over
 * the whole key, and the table is asked about a few of those.
 */
#pragma once

#include <algorithm>
#include <optional>

#include "payload/read/gin_scan.h"

extern "C" {
#include "common/pg_prng.h"
}

namespace vecext::payload {

/* So many hits give a standard error of about 6 %. Counts up to it are exact. */
inline constexpr uint64 kHitsForEstimate = 256;

class EntrySample {
public:
	/* Adds the rows of the scan's key for which `keeps` is true. */
	template <class Keeps> void add_key(GinScan &scan, Keeps keeps)
	{
		scan.for_each_row([&](Posting posting) {
			if (keeps(posting.row()))
				drawn_.push_back({posting, entries() + scan.weight()});
		});
	}

	double entries() const { return drawn_.empty() ? 0 : drawn_[drawn_.size() - 1].entries_so_far; }
	uint32 size() const { return drawn_.size(); }
	void clear() { drawn_.clear(); }

	/* The sum of `worth` over all entries, which is between 0 and 1 for each. None if it is too small to estimate. */
	template <class Worth> std::optional<double> estimate(Worth worth) const
	{
		constexpr double kLeastSum = 32, kLeastEstimate = 2 * kHitsForEstimate;
		pg_prng_state random;
		pg_prng_seed(&random, 0); /* the same rows give the same estimate */
		double sum = 0;
		for (uint32 draws = 1; draws <= 4 * kHitsForEstimate && entries() > kLeastEstimate; draws++) {
			const double place = pg_prng_double(&random) * entries();
			sum += worth(std::ranges::lower_bound(drawn_, place, {}, &Drawn::entries_so_far)->posting);
			/* The relative variance is the share of misses over the hits. Drawing a row again tells nothing new. */
			if (const double share = sum / draws; sum >= std::max(kHitsForEstimate * (1 - share), kLeastSum))
				return share * entries() > kLeastEstimate && draws <= size() ? std::optional(share * entries())
																			 : std::nullopt;
		}
		return std::nullopt;
	}

private:
	struct Drawn {
		Posting posting;
		double entries_so_far;
	};

	ArenaVector<Drawn> drawn_ = new_vector<Drawn>();
};

} /* namespace vecext::payload */
