/* max_sim.cpp: see vecext/multivector/max_sim.h. */
#include "vecext/multivector/max_sim.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/multivector/lane_kernels.h"
#include "vecext/kernels.h"

namespace vecext::multivector {
namespace {

/* A block stays in the L1 or L2 cache while all groups of the query pass over it. */
constexpr uint32_t kBlockElements = 4096, kLeastBlockRows = 8, kMostBlockRows = 64;

/* `unit` may be `row`. A norm that floats cannot hold is computed in double. */
void normalize_row(const float *row, uint32_t dimensions, float *unit)
{
	const float squares = kernels().norm_squared_f32(row, dimensions);
	if (squares > 1e-30F && squares < 1e30F) {
		kernels().scale_f32(row, 1 / std::sqrt(squares), unit, dimensions);
		return;
	}
	double exact = 0;
	for (uint32_t i = 0; i < dimensions; i++)
		exact += static_cast<double>(row[i]) * row[i];
	const double factor = exact > 0 ? 1 / std::sqrt(exact) : 0;
	for (uint32_t i = 0; i < dimensions; i++)
		unit[i] = static_cast<float>(row[i] * factor);
}

RaiseByFloats kernel_of(Metric metric)
{
	const LaneKernels &table = float_lane_kernels();
	if (metric == Metric::kL2)
		return table.raise_by_l2;
	return metric == Metric::kL1 ? table.raise_by_l1 : table.raise_by_inner_product;
}

} /* namespace */

const float *float_rows(const RowsView &view, uint32_t first, uint32_t count, float *buffer) noexcept
{
	const size_t offset = size_t{first} * view.dimensions;
	if (view.element == ElementType::kFloat32)
		return static_cast<const float *>(view.elements) + offset;
	kernels().f16_to_f32(static_cast<const uint16_t *>(view.elements) + offset, buffer,
						 size_t{count} * view.dimensions);
	return buffer;
}

ExactQuery::ExactQuery(Arena arena, const RowsView &query, Metric metric, CheckInterrupts check_interrupts)
	: metric_(metric), rows_(query.rows), dimensions_(query.dimensions),
	  block_rows_(std::clamp(kBlockElements / dimensions_ / kLeastBlockRows * kLeastBlockRows, kLeastBlockRows,
							 kMostBlockRows)),
	  check_interrupts_(check_interrupts)
{
	const size_t lanes = size_t{groups_for(rows_)} * kLanes;
	lanes_ = arena.allocate<float>(lanes * dimensions_);
	best_ = arena.allocate<float>(lanes);
	block_ = arena.allocate<float>(size_t{block_rows_} * dimensions_);
	std::fill_n(lanes_ + (lanes - kLanes) * dimensions_, size_t{kLanes} * dimensions_, 0.0F);
	for (uint32_t row = 0; row < rows_; row++) {
		const float *elements = comparable_rows(query, row, 1);
		float *lane = lanes_ + size_t{row / kLanes} * kLanes * dimensions_ + row % kLanes;
		for (size_t i = 0; i < dimensions_; i++)
			lane[i * kLanes] = elements[i];
	}
}

double ExactQuery::distance(const RowsView &stored)
{
	const RaiseByFloats raise = kernel_of(metric_);
	const size_t lanes = size_t{groups_for(rows_)} * kLanes;
	std::fill_n(best_, lanes, -std::numeric_limits<float>::infinity());
	for (uint32_t first = 0; first < stored.rows; first += block_rows_) {
		if (check_interrupts_ != nullptr)
			check_interrupts_();
		const uint32_t count = std::min(block_rows_, stored.rows - first);
		const float *rows = comparable_rows(stored, first, count);
		for (size_t lane = 0; lane < lanes; lane += kLanes)
			raise({lanes_ + lane * dimensions_, rows, count, dimensions_}, best_ + lane);
	}
	return sum_of_matches();
}

const float *ExactQuery::comparable_rows(const RowsView &view, uint32_t first, uint32_t count)
{
	const float *rows = float_rows(view, first, count, block_);
	if (metric_ != Metric::kCosine)
		return rows;
	for (size_t row = 0; row < count; row++)
		normalize_row(rows + row * dimensions_, dimensions_, block_ + row * dimensions_);
	return block_;
}

double ExactQuery::sum_of_matches() const
{
	double sum = 0;
	for (uint32_t row = 0; row < rows_; row++)
		sum += metric_ == Metric::kCosine ? 1 - std::clamp<double>(best_[row], -1, 1) : -best_[row];
	return metric_ == Metric::kL2 ? std::sqrt(sum) : sum;
}

} /* namespace vecext::multivector */
