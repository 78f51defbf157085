/*
 * clusters.h: groups the rows of a segment by their direction from its mean.
 *
 * A row that lies much farther from the mean than most is likely to be among the best of any query by inner product.
 * One that lies much nearer is so by L2. Their direction says little, so these *outliers* get two clusters of their own.
 * A *crowd* is a row with many copies. It gets a cluster to itself, whose mean tells exactly when to scan it. Copies
 * count once when centres are learned. Otherwise they would take the centres that their neighbours need.
 *
 * Centres that are learned from too few rows make long lists. So if the sample does not fit into memory, learn() finds
 * only a few *regions*. The caller divides a larger sample among them, and each region then gets its share of centres.
 *
 * The k-means is that of batch::Cells, which has threads and destructors. They last for one call, during which only
 * BuildOptions::interrupts is called. Functions return kOutOfMemory or kCancelled.
 */
#pragma once

#include <cmath>
#include <compare>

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

	/* With any memory. */
	static uint64_t largest_sample(uint64_t rows);

	/* Set each place below sample_size() to a random row, and then call learn(). */
	uint32_t sample_size() const { return sample_size_; }
	void set_sample(uint32_t place, const uint8_t *code);
	Status learn();

	/* If this is not 0, the clusters are still the regions, and so many random rows should be divided among them. */
	uint32_t sample_of_regions() const { return sample_of_regions_; }
	/* For a region that got `rows` of them. Set the first min(rows, sample_size()) places before. The first call
	 * replaces the regions. */
	Status learn_region(uint32_t rows);
	/* Frees the sample. */
	void end_learning();

	/* The clusters by direction come first, then the crowds, the far rows and the near ones. Clusters may be empty. */
	uint32_t count() const { return first_of_outliers() + kOutlierClusters; }
	uint32_t first_of_outliers() const { return count_ + crowd_count_; }
	uint32_t count_by_direction() const { return count_; }
	/* `codes` has one for each membership. */
	Status assign(const uint8_t *codes, std::span<Membership> memberships) const;

private:
	static constexpr uint32_t kOutlierClusters = 2, kMostCrowds = 1024;

	/* Copies have equal keys. */
	struct RowKey {
		float square; /* of the distance from the mean */
		uint32_t hash;

		auto operator<=>(const RowKey &) const = default;
	};
	struct SampledRow {
		RowKey key;
		uint32_t place;
	};

	RowKey find_direction(const uint8_t *code, float *direction) const;
	float note_crowds(std::span<const SampledRow> rows, size_t quota);
	void learn_usual_squares();
	uint16_t cluster_apart(RowKey key) const;
	uint32_t drop_copies(uint32_t rows);
	Status add_centres(uint32_t rows, uint32_t wanted);
	void turn_away(uint32_t home, float *direction) const;

	Arena arena_;
	const Coder *coder_;
	const float *mean_;
	BuildOptions options_;
	uint64_t rows_;
	uint32_t count_ = 1, planned_ = 0, learned_ = 0;
	uint32_t sample_size_ = 0, sample_of_regions_ = 0;
	int8_t *sample_ = nullptr, *centres_ = nullptr; /* rounded rows */
	float *direction_ = nullptr;
	SampledRow *sampled_ = nullptr;
	float least_square_ = 0, greatest_square_ = HUGE_VALF; /* of the rows that are no outliers */
	RowKey *crowds_ = nullptr;                             /* sorted */
	uint32_t crowd_count_ = 0;
};

} /* namespace vecext::ivf */
