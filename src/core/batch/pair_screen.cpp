/* pair_screen.cpp: see vecext/batch/pair_screen.h. */
#include "vecext/batch/pair_screen.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>

#include "core/batch/rounded_rows.h"

namespace vecext::batch {

namespace {

/* A list has room for all rows of a call, so the kernels never cut it. */
constexpr ListShape kScreenLists = {PairScreen::kMostRows, 2 * PairScreen::kMostRows + 3 * kPanelRows};

size_t bytes_of_screen_panel(uint32_t dims)
{
	return sizeof(PanelHead) + size_t{dims} * kPanelRows;
}

} /* namespace */

void PairScreen::init(Arena arena, const hnsw::CodeSpace *space, std::span<const hnsw::Value> queries)
{
	constexpr uintptr_t kLine = 64;
	const uint32_t dims = space->padded;
	const size_t places = kMostRows + queries.size();
	space_ = space;
	query_count_ = queries.size();
	rounded_ = arena.allocate<int8_t>(places * RoundedRows::bytes_per_row(dims));
	panels_ = arena.allocate<uint8_t>(kMostRows / kPanelRows * bytes_of_screen_panel(dims) + kLine);
	panels_ += -reinterpret_cast<uintptr_t>(panels_) % kLine;
	projection_ = arena.allocate<float>(dims);
	lists_ = arena.allocate<GuestList>(queries.size());
	numbers_ = arena.allocate<uint32_t>(places);
	std::iota(numbers_, numbers_ + places, 0);
	auto *keys = arena.allocate<int32_t>(queries.size() * 2 * kScreenLists.capacity);
	for (uint32_t i = 0; i < query_count_; i++, keys += 2 * kScreenLists.capacity) {
		round(queries[i], kMostRows + i);
		lists_[i] = {RoundedRows(rounded_, dims)[kMostRows + i], keys, 0, kNoRow, INT32_MAX, INT32_MAX};
	}
}

/* Rounding x by `error` in each element moves its product with y by about error * |y|. For any t, that is at most
 * (error^2 / t + t * |y|^2) / 2. So each vector can subtract its own part of the margin. */
void PairScreen::round(const hnsw::Value &value, uint32_t place) noexcept
{
	constexpr float kDeviations = 3.6F, kUsualErrorPerLength = 0.016F;
	const RoundedRows rows(rounded_, space_->padded);
	space_->project(value, projection_);
	rows.set(place, projection_);
	const float squared = kernels().norm_squared_f32(projection_, space_->padded);
	const float margin = (rows.rounding_error(place) / kUsualErrorPerLength + squared * kUsualErrorPerLength) *
						 (kDeviations / std::sqrt(static_cast<float>(space_->padded)));
	rows.tail(place).bias[kGraphMetric] = (space_->metric == Metric::kInnerProduct ? 0 : squared) - margin;
}

void PairScreen::set_limit(uint32_t query, double distance) noexcept
{
	constexpr double kCosineRounding = 1e-6;
	if (space_->metric == Metric::kCosine)
		distance += kCosineRounding;
	const double limit = space_->metric == Metric::kL2 ? distance * distance : 2 * distance;
	const auto bits = std::bit_cast<int32_t>(static_cast<float>(limit) + 0.0F); /* never -0 */
	lists_[query].limit_key = bits < 0 ? bits ^ INT32_MAX : bits;
}

void PairScreen::screen(std::span<const hnsw::Value> rows) noexcept
{
	const uint32_t dims = space_->padded;
	for (uint32_t i = 0; i < rows.size(); i++)
		round(rows[i], i);
	uint8_t *end = panels_;
	for (size_t first = 0; first < rows.size(); first += kPanelRows, end += bytes_of_screen_panel(dims))
		fill_panel({rounded_, dims}, {numbers_ + first, std::min<size_t>(kPanelRows, rows.size() - first)}, end);
	for (GuestList &list : std::span(lists_, query_count_))
		list.count = 0;
	leaf_kernels().visit({panels_, end, dims, kGraphMetric, kScreenLists, lists_, numbers_, query_count_});
}

std::span<const int32_t> PairScreen::passed(uint32_t query) const noexcept
{
	return {lists_[query].keys + kScreenLists.capacity, lists_[query].count};
}

} /* namespace vecext::batch */
