/* rounded_rows.cpp: see rounded_rows.h. */
#include "core/batch/rounded_rows.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

namespace vecext::batch {

namespace {

struct RowSums {
	int32_t elements = 0, squares = 0;
	int32_t most_squares = 0; /* of a half of a block */
};

/* Also writes what the short sums of each block begin with (leaf_kernels.h). */
RowSums sum_blocks(const int8_t *row, size_t dims, int16_t *beginnings)
{
	constexpr size_t kWidth = 16;
	RowSums sums;
	for (size_t first = 0; first < dims; first += kBlockDims) {
		int16_t elements[kWidth] = {}, squares[kWidth] = {};
		for (size_t d = first; d < std::min(dims, first + kBlockDims); d += kWidth)
#pragma omp simd
			for (size_t i = 0; i < kWidth; i++) {
				elements[i] = static_cast<int16_t>(elements[i] + row[d + i]);
				squares[i] = static_cast<int16_t>(squares[i] + row[d + i] * row[d + i]);
			}
		for (size_t half = 0; half < 2; half++) {
			int32_t sum = 0, squared = 0;
			for (size_t i = 2 * half; i < kWidth; i += 4) {
				sum += elements[i] + elements[i + 1];
				squared += squares[i] + squares[i + 1];
			}
			*beginnings++ = static_cast<int16_t>(-sum * kPanelOffset);
			sums = {sums.elements + sum, sums.squares + squared, std::max(sums.most_squares, squared)};
		}
	}
	return sums;
}

} /* namespace */

size_t RoundedRows::bytes_per_row(uint32_t dims)
{
	constexpr size_t kUnit = 32;
	const size_t blocks = (dims + kBlockDims - 1) / kBlockDims;
	return (dims + sizeof(RowTail) + blocks * sizeof(int32_t) + kUnit - 1) / kUnit * kUnit;
}

RoundedRows::RoundedRows(Workspace &workspace, uint32_t count, uint32_t dims)
	: workspace_(workspace), dims_(dims), row_bytes_(bytes_per_row(dims)),
	  bytes_(workspace.take<int8_t>(count * row_bytes_).data())
{
}

void RoundedRows::set(uint32_t row, const float *values) const
{
	/* Adding kRounder leaves the nearest integer in the low bits. */
	constexpr float kRounder = 0x1.8p23F, kTiny = 1e-30F, kMargin = 1.01F;
	const size_t dims = dims_;
	auto largest = std::bit_cast<int32_t>(kTiny);
	for (size_t d = 0; d < dims; d++)
		largest = std::max(largest, std::bit_cast<int32_t>(values[d]) & INT32_MAX);
	int8_t *elements = (*this)[row];
	RowTail &own = tail(row);
	own.unit = std::bit_cast<float>(largest) / (kPanelOffset - 1);
	RowSums sums;
	for (;;) {
		const float factor = 1 / own.unit;
		for (size_t d = 0; d < dims; d++)
			elements[d] = static_cast<int8_t>(std::bit_cast<int32_t>(values[d] * factor + kRounder));
		sums = sum_blocks(elements, dims, reinterpret_cast<int16_t *>(&own + 1));
		if (sums.most_squares <= INT16_MAX)
			break;
		own.unit *= kMargin * std::sqrt(static_cast<float>(sums.most_squares) / INT16_MAX);
	}
	/* Rounding adds its error to each distance. Left in, it would favour the rows with small units. */
	const float bias = own.unit * own.unit * static_cast<float>(sums.squares) - rounding_error(row);
	own = {own.unit, {bias, bias}, sums.elements * kPanelOffset, 1};
}

void fill_panel(const RoundedRows &rows, std::span<const uint32_t> members, uint8_t *panel)
{
	auto &head = *reinterpret_cast<PanelHead *>(panel);
	const int8_t *elements[kPanelRows];
	for (size_t place = 0; place < kPanelRows; place++) {
		const uint32_t row = members[std::min(place, members.size() - 1)];
		elements[place] = rows[row];
		head.row[place] = place < members.size() ? row : kNoRow;
		head.unit[place] = rows.tail(row).unit;
		for (const Measure by : {kEuclidean, kGraphMetric})
			head.bias[by][place] = rows.tail(row).bias[by];
	}
	auto *quads = reinterpret_cast<uint32_t *>(&head + 1);
	for (size_t d = 0, dims = rows.dims(); d < dims; d += 4)
		for (const int8_t *row : elements) {
			uint32_t quad = 0;
			memcpy(&quad, row + d, sizeof quad);
			*quads++ = (quad & 0x7f7f7f7fU) ^ 0x01010101U * kPanelOffset; /* adds the offset to each byte */
		}
}

} /* namespace vecext::batch */
