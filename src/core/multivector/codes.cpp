/* codes.cpp: see vecext/multivector/codes.h. */
#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>
#include <new>
#include <numeric>

#include "core/multivector/coded_lanes.h"

namespace vecext::multivector {
namespace {

class LaneQuery final : public CodedQuery {
public:
	LaneQuery(Arena arena, const RowsView &query, Similarity similarity, CheckInterrupts check_interrupts)
		: rows_(query.rows), dimensions_(query.dimensions), check_interrupts_(check_interrupts),
		  lanes_(arena, (rows_ + kBandLanes - 1) / kBandLanes * kBandLanes, dimensions_),
		  best_(arena.allocate<float>(size_t{groups_for(rows_)} * kLanes))
	{
		auto *buffer = arena.allocate<float>(dimensions_);
		for (uint32_t row = 0; row < rows_; row++)
			longest_ = std::max(longest_, lanes_.set(row, float_rows(query, row, 1, buffer), similarity));
		arena.release(buffer);
	}

	uint32_t rows() const override { return rows_; }
	uint32_t dimensions() const override { return dimensions_; }

	float estimate(const CodedRows &stored) override
	{
		constexpr uint32_t kBlockRows = 128;
		constexpr float kInfinite = std::numeric_limits<float>::infinity();
		std::fill_n(best_, groups_for(rows_) * kLanes, -kInfinite);
		for (uint32_t first = 0; first < stored.rows; first += kBlockRows) {
			if (check_interrupts_ != nullptr)
				check_interrupts_();
			const uint32_t count = std::min(kBlockRows, stored.rows - first);
			for (uint32_t lane = 0; lane < rows_; lane += kLanes)
				kernels_->raise_by_codes(lanes_.block(lane, stored.row(first), count), best_ + lane);
		}
		const float sum = std::inner_product(best_, best_ + rows_, lanes_.scales(), 0.0F);
		return std::isnan(sum) ? kInfinite : sum;
	}

	void score_centroids(uint32_t first, const CodedRows &centroids, float radius, uint8_t *table) const override
	{
		const double unit = longest_ * radius > 0 ? 127 / (longest_ * radius) : 0;
		for (uint32_t lane = 0; lane < kBandLanes; lane += kLanes) {
			float factors[kLanes];
			for (uint32_t i = 0; i < kLanes; i++)
				factors[i] = static_cast<float>(lanes_.scales()[first + lane + i] * unit);
			kernels_->score_bytes(lanes_.block(first + lane, centroids.bytes, centroids.rows), factors, table + lane);
		}
	}

private:
	const LaneKernels *kernels_ = &code_lane_kernels();
	uint32_t rows_, dimensions_;
	CheckInterrupts check_interrupts_;
	CodedLanes lanes_; /* whole bands */
	float *best_;
	double longest_ = 0;
};

bool is_valid_row(const uint8_t *coded, uint32_t dimensions)
{
	CodeHeader header = {};
	memcpy(&header, coded, sizeof header);
	const auto *codes = reinterpret_cast<const int8_t *>(coded + sizeof header);
	const int8_t *padding = codes + dimensions, *end = codes + size_t{quads_for(dimensions)} * 4;
	return std::isfinite(header.scale) && header.scale >= 0 && header.sum == std::accumulate(codes, padding, 0) &&
		   std::find(codes, padding, INT8_MIN) == padding && std::count(padding, end, 0) == end - padding;
}

} /* namespace */

CodedRows encode_rows(Arena arena, const RowsView &view, Similarity similarity)
{
	const size_t row_bytes = coded_row_bytes(view.dimensions);
	auto *bytes = arena.allocate<uint8_t>(view.rows * row_bytes);
	auto *buffer = arena.allocate<float>(view.dimensions);
	for (uint32_t row = 0; row < view.rows; row++)
		encode_row(float_rows(view, row, 1, buffer), view.dimensions, similarity, INT8_MAX, bytes + row * row_bytes);
	arena.release(buffer);
	return {bytes, view.rows, view.dimensions};
}

bool are_valid_codes(const CodedRows &codes) noexcept
{
	for (uint32_t row = 0; row < codes.rows; row++)
		if (!is_valid_row(codes.row(row), codes.dimensions))
			return false;
	return true;
}

CodedQuery *CodedQuery::create(Arena arena, const RowsView &query, Similarity similarity,
							   CheckInterrupts check_interrupts)
{
	return new (arena.allocate<LaneQuery>(1)) LaneQuery(arena, query, similarity, check_interrupts);
}

} /* namespace vecext::multivector */
