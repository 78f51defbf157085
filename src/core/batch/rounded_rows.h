/*
 * rounded_rows.h: centred and rotated vectors in 7 bits an element. leaves.h has their format.
 *
 * This is a view on a workspace. Threads may set different rows at once.
 */
#pragma once

#include "core/batch/leaf_kernels.h"
#include "core/batch/workspace.h"

namespace vecext::batch {

class RoundedRows {
public:
	static size_t bytes_per_row(uint32_t dims);

	/* `dims` is a multiple of 64. */
	RoundedRows(Workspace &workspace, uint32_t count, uint32_t dims);
	/* In memory of the caller. */
	RoundedRows(int8_t *bytes, uint32_t dims) : dims_(dims), row_bytes_(bytes_per_row(dims)), bytes_(bytes) {}

	uint32_t dims() const { return dims_; }
	size_t row_bytes() const { return row_bytes_; }
	int8_t *operator[](size_t row) const { return bytes_ + row * row_bytes_; }
	RowTail &tail(size_t row) const { return *reinterpret_cast<RowTail *>((*this)[row] + dims_); }

	/* Rounds finite values. Both measures become the squared Euclidean distance, and the weight 1. */
	void set(uint32_t row, const float *values) const;

	/* The squared distance that rounding is expected to have moved a row. */
	float rounding_error(uint32_t row) const
	{
		return tail(row).unit * tail(row).unit * (static_cast<float>(dims_) / 12);
	}

	void measure(uint32_t from, Measure by, std::span<const NearRow> others, float *distances) const
	{
		kernels_->measure((*this)[from], bytes_, row_bytes_, dims_, by, others.data(), others.size(), distances);
	}

	/* Hints that a row is needed soon: to the kernel, if the build waits for the disk, and to the CPU. */
	void announce(uint32_t row) const
	{
		workspace_.read_ahead((*this)[row], row_bytes_);
		__builtin_prefetch((*this)[row], 0, 2);
		__builtin_prefetch(&tail(row), 0, 2);
	}

private:
	const LeafKernels *kernels_ = &leaf_kernels();
	Workspace workspace_;
	uint32_t dims_;
	size_t row_bytes_;
	int8_t *bytes_;
};

/* Makes a panel of 1 to kPanelRows rows. The last row also fills the free places. */
void fill_panel(const RoundedRows &rows, std::span<const uint32_t> members, uint8_t *panel);

} /* namespace vecext::batch */
