/*
 * clusters.h: groups the rows of a segment by their direction from its mean.
 *
 * The k-means is that of batch::Cells, which has threads and destructors. They last for one call, during which only
 * BuildOptions::interrupts is called. Functions return kOutOfMemory or kCancelled.
 */
#pragma once

#include "core/batch/rounded_rows.h"
#include "vecext/ivf/build.h"

namespace vecext::ivf {

inline constexpr uint32_t kMostClusters = 16384;

/* The clusters of one row. */
struct Membership {
	static constexpr uint16_t kNone = UINT16_MAX;

	uint16_t home, second;
};

class Clusters {
public:
	/* Plans for so many rows, and takes the memory for a sample of them. `mean` is a point (Coder::widen()). */
	Clusters(Arena arena, const Coder &coder, const float *mean, uint64_t rows, const BuildOptions &options);

	/* Set each place below sample_size() to a random row, and then call learn(). */
	uint32_t sample_size() const { return sample_size_; }
	void set_sample(uint32_t place, const uint8_t *code);
	Status learn();

	uint32_t count() const { return count_; }
	/* `codes` has one for each membership. */
	Status assign(const uint8_t *codes, std::span<Membership> memberships) const;

private:
	void find_direction(const uint8_t *code, float *direction) const;
	void turn_away(uint32_t home, float *direction) const;

	Arena arena_;
	const Coder *coder_;
	const float *mean_;
	BuildOptions options_;
	uint32_t count_ = 1, sample_size_ = 0;
	int8_t *sample_ = nullptr, *centres_ = nullptr; /* rounded rows */
	float *direction_ = nullptr;
};

} /* namespace vecext::ivf */
