/*
 * codebook.h: learns the centroids of a segment, and finds the nearest one for a row.
 *
 * k-means runs on two levels. The first splits the rows into cells, and the second finds the
 * centroids of each cell. A row is then compared with a few hundred vectors instead of with all
 * centroids. That is cheap enough for every merge to learn its own. The result is deterministic.
 */
#pragma once

#include "core/multivector/coded_lanes.h"

namespace vecext::multivector {

/* A centroid's number has 16 bits. Rounding adds up to one centroid for each cell. */
inline constexpr uint32_t kMostPlannedCentroids = 64'000;

/* Means, ready to be compared with coded rows by Euclidean distance. */
class MeanLanes {
public:
	MeanLanes(Arena arena, uint32_t count, uint32_t dimensions);

	void set(uint32_t lane, const float *mean);
	/* No row is near this lane afterwards. */
	void hide(uint32_t lane);
	uint32_t count() const { return count_; }
	/* Writes a score for each lane of all groups. The nearest mean has the greatest. */
	uint32_t nearest(const uint8_t *row, float *scores) const;
	/* From the lane's score. */
	double cosine(uint32_t lane, float score, double row_norm) const;

private:
	const LaneKernels *kernels_ = &code_lane_kernels();
	uint32_t count_;
	CodedLanes lanes_;
	float *biases_; /* minus half the squared norm */
};

struct Assignment {
	uint16_t centroid;
	double cosine; /* of the row and its centroid */
};

class Codebook {
public:
	/* Learns about `centroids` of them, at least 1 and at most the sample's rows. It reports progress to `pages`. */
	Codebook(Arena arena, const CodedRows &sample, uint32_t centroids, postings::PageWriter &pages);

	uint32_t size() const { return size_; }
	Assignment assign(const uint8_t *row);

	/* The centroids as a segment stores them: less their median, which changes all scores alike. */
	struct Stored {
		CodedRows centroids;
		float radius; /* their greatest length, without outliers */
	};
	/* It ends the use of the codebook. */
	Stored store(Arena arena);

private:
	struct Cell {
		MeanLanes *centroids; /* null if no row of the sample fell into it */
		uint32_t first;       /* the number of its first centroid */
	};

	uint32_t dimensions_, size_ = 0;
	MeanLanes cell_means_;
	Cell *cells_;
	float *centroids_;
	float *cell_scores_, *scores_;
};

} /* namespace vecext::multivector */
