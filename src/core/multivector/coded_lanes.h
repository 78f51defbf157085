/* coded_lanes.h: rows as codes of 7 bits, transposed for the kernels of lane_kernels.h. */
#pragma once

#include "core/multivector/lane_kernels.h"
#include "vecext/multivector/codes.h"

namespace vecext::multivector {

constexpr uint32_t quads_for(uint32_t dimensions)
{
	return (dimensions + 3) / 4;
}

/* Writes one coded row, whose codes lie from -range to range. */
void encode_row(const float *row, uint32_t dimensions, Similarity similarity, int range, uint8_t *coded);

/* The length of a coded row. */
double norm_of_codes(const uint8_t *coded, uint32_t dimensions);

class CodedLanes {
public:
	/* All lanes begin as rows of zeros. */
	CodedLanes(Arena arena, uint32_t lanes, uint32_t dimensions);

	/* Returns the length of the row as it is coded. */
	double set(uint32_t lane, const float *row, Similarity similarity);

	uint32_t groups() const { return groups_; }
	/* One for each lane of all groups. */
	const float *scales() const { return scales_; }
	/* The group that begins at this lane, against these rows. */
	CodeBlock block(uint32_t lane, const uint8_t *rows, uint32_t count) const
	{
		return {bytes_ + size_t{lane} * quads_for(dimensions_) * 4, rows, count, quads_for(dimensions_)};
	}

private:
	uint32_t groups_, dimensions_;
	uint8_t *bytes_;
	float *scales_;
};

} /* namespace vecext::multivector */
