/* random_cells.h: random rows in cells of given sizes, and their nearest rows by the formula of leaves.h. */
#pragma once

#include <algorithm>
#include <cstring>
#include <numeric>
#include <random>
#include <span>
#include <vector>

#include "vecext/batch/leaves.h"

namespace vecext::batch {

using Ranking = std::vector<std::pair<float, uint32_t>>;

class RandomCells {
public:
	/* Row r is a copy of row r % distinct. */
	RandomCells(uint32_t dims, const std::vector<uint32_t> &sizes, uint32_t distinct = kNoRow)
		: dims_(dims), count_(std::reduce(sizes.begin(), sizes.end())), rows_(count_ * row_bytes())
	{
		for (uint32_t row = 0; row < count_; row++)
			if (row < distinct)
				draw_row(&rows_[row * row_bytes()]);
			else
				memcpy(&rows_[row * row_bytes()], elements(row % distinct), row_bytes());
		std::vector<uint32_t> left = shuffled(count_);
		panels_.reserve((count_ / kPanelRows + sizes.size()) * panel_bytes());
		for (const uint32_t size : sizes) {
			std::ranges::sort(members_.emplace_back(left.end() - size, left.end()));
			left.resize(left.size() - size);
			for (size_t first = 0; first < size; first += kPanelRows)
				add_panel(std::span(members_.back()).subspan(first));
			first_panel_.push_back(panels_.size() / panel_bytes());
		}
	}

	CellPanels panels() const
	{
		return {dims_,          count_,       static_cast<uint32_t>(members_.size()), first_panel_.data(),
				panels_.data(), panel_bytes()};
	}

	/* Evenly spread guests in random cells. Every third has a short list. It is valid until the next call. */
	GuestBatch batch(uint32_t count, uint32_t probes, uint32_t k)
	{
		guests_ = visits_ = {};
		for (uint64_t i = 0; i < count; i++) {
			guests_.push_back(i * count_ / count);
			const std::vector<uint32_t> cells = shuffled(members_.size());
			visits_.insert(visits_.end(), cells.begin(), cells.begin() + probes);
			if (i % 3 == 2)
				visits_.back() = kNoRow;
		}
		return {rows_.data(), row_bytes(), guests_.data(), count, visits_.data(), probes, k, kGraphMetric, false};
	}

	Ranking nearest(const GuestBatch &batch, size_t i) const
	{
		Ranking all;
		for (const uint32_t cell : std::span(batch.cells + i * batch.probes, batch.probes))
			if (cell != kNoRow)
				for (const uint32_t row : members_[cell])
					if (!batch.only_earlier || row < batch.guests[i])
						all.emplace_back(distance(batch.guests[i], row, batch.measure), row);
		std::ranges::sort(all);
		all.resize(std::min<size_t>(all.size(), batch.k));
		return all;
	}

private:
	size_t row_bytes() const { return dims_ + sizeof(RowTail); }
	size_t panel_bytes() const { return sizeof(PanelHead) + size_t{dims_} * kPanelRows; }
	const int8_t *elements(uint32_t row) const { return &rows_[row * row_bytes()]; }
	const RowTail &tail(uint32_t row) const { return *reinterpret_cast<const RowTail *>(elements(row) + dims_); }

	float distance(uint32_t guest, uint32_t row, Measure by) const
	{
		const auto product =
			static_cast<float>(std::inner_product(elements(row), elements(row) + dims_, elements(guest), 0));
		return (tail(row).bias[by] + tail(guest).bias[by]) - (product * tail(row).unit) * (2 * tail(guest).unit);
	}

	std::vector<uint32_t> shuffled(size_t count)
	{
		std::vector<uint32_t> numbers(count);
		std::iota(numbers.begin(), numbers.end(), 0);
		std::ranges::shuffle(numbers, random_);
		return numbers;
	}

	void draw_row(int8_t *row)
	{
		std::uniform_real_distribution<float> real(1, 2);
		std::generate_n(row, dims_, [&] { return static_cast<int>(random_() % 127) - 63; });
		const RowTail tail = {real(random_) / 100,
							  {real(random_) * 50, real(random_)},
							  kPanelOffset * std::accumulate(row, row + dims_, 0),
							  1};
		memcpy(row + dims_, &tail, sizeof tail);
	}

	void add_panel(std::span<const uint32_t> rows)
	{
		panels_.resize(panels_.size() + panel_bytes());
		auto &head = reinterpret_cast<PanelHead &>(panels_[panels_.size() - panel_bytes()]);
		auto *bytes = reinterpret_cast<uint8_t *>(&head + 1);
		std::ranges::fill(head.row, kNoRow);
		for (size_t place = 0; place < std::min<size_t>(rows.size(), kPanelRows); place++) {
			const uint32_t row = head.row[place] = rows[place];
			head.unit[place] = tail(row).unit;
			for (const Measure by : {kEuclidean, kGraphMetric})
				head.bias[by][place] = tail(row).bias[by];
			const int8_t *from = elements(row);
			for (size_t d = 0; d < dims_; d++)
				bytes[(d / 4 * kPanelRows + place) * 4 + d % 4] = from[d] + kPanelOffset;
		}
	}

	const uint32_t dims_, count_;
	std::minstd_rand random_;
	std::vector<int8_t> rows_;
	std::vector<uint8_t> panels_;
	std::vector<std::vector<uint32_t>> members_;
	std::vector<uint32_t> first_panel_ = {0}, guests_, visits_;
};

} /* namespace vecext::batch */
