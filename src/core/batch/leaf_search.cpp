/* leaf_search.cpp: see leaf_search.h. */
#include "core/batch/leaf_search.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace vecext::batch {

namespace {

ListShape shape_of_lists(uint32_t k)
{
	return {k, (2 * k + 4 * kPanelRows - 1) / kPanelRows * kPanelRows};
}

/* Unlike resize(), it never doubles the memory, and does not keep the contents. */
template <class T> std::span<T> room_in(std::vector<T> &vector, size_t count)
{
	if (vector.size() < count) {
		vector = std::vector<T>();
		vector.resize(count);
	}
	return {vector.data(), count};
}

} /* namespace */

size_t LeafSearch::bytes_per_guest(uint32_t k, uint32_t probes)
{
	return sizeof(GuestList) + (size_t{shape_of_lists(k).capacity} + k + probes + 1) * sizeof(NearRow);
}

std::span<uint32_t> LeafSearch::probes(size_t count)
{
	return room_in(probes_, count);
}

LeafDevice::Waiting LeafSearch::waiting()
{
	return {[](void *search) { static_cast<LeafSearch *>(search)->poll(); }, this};
}

std::span<NearRow> LeafSearch::nearest(const CellPanels &cells, const GuestBatch &batch, LeafDevice *device)
{
	const std::span<NearRow> lists = room_in(nearest_, size_t{batch.count} * batch.k);
	if (device != nullptr && batch.count > 0 && device->nearest(batch, lists.data(), waiting())) {
		const char *fault = fault_of_answer(cells, batch);
		if (fault == nullptr)
			return lists;
		device->reject(fault);
	}
	compute(cells, batch, lists.data());
	return lists;
}

void LeafSearch::group_by_cell(uint32_t cells, const GuestBatch &batch)
{
	const std::span<const uint32_t> visits(batch.cells, size_t{batch.count} * batch.probes);
	first_visitor_.assign(size_t{cells} + 2, 0);
	for (const uint32_t cell : visits)
		if (cell != kNoRow)
			first_visitor_[cell + 2]++;
	std::partial_sum(first_visitor_.begin(), first_visitor_.end(), first_visitor_.begin());
	room_in(visitors_, visits.size());
	for (uint32_t guest = 0; guest < batch.count; guest++)
		for (const uint32_t cell : visits.subspan(size_t{guest} * batch.probes, batch.probes))
			if (cell != kNoRow)
				visitors_[first_visitor_[cell + 1]++] = guest;
}

void LeafSearch::compute(const CellPanels &cells, const GuestBatch &batch, NearRow *nearest)
{
	constexpr uint32_t kCellsAhead = 64, kGuestsPerPoll = 480;
	const LeafKernels &loops = leaf_kernels();
	const ListShape shape = shape_of_lists(batch.k);
	room_in(entries_, size_t{batch.count} * 2 * shape.capacity);
	room_in(lists_, batch.count);
	for (size_t i = 0; i < batch.count; i++)
		lists_[i] = {batch.rows + batch.guests[i] * batch.row_bytes,
					 &entries_[i * 2 * shape.capacity],
					 0,
					 static_cast<int32_t>(batch.only_earlier ? batch.guests[i] : kNoRow),
					 INT32_MAX,
					 INT32_MAX};
	group_by_cell(cells.cells, batch);
	const auto panels_of = [&](uint32_t cell) { return cells.panels + cells.first_panel[cell] * cells.panel_bytes; };
	for (uint32_t cell = 0, ahead = 0; cell < cells.cells; cell++) {
		for (; ahead < std::min(cell + kCellsAhead, cells.cells); ahead++)
			if (workspace_.reads_ahead() && first_visitor_[ahead] < first_visitor_[ahead + 1])
				workspace_.read_ahead(panels_of(ahead), panels_of(ahead + 1) - panels_of(ahead));
		for (uint32_t first = first_visitor_[cell], end = first_visitor_[cell + 1]; first < end;
			 first += kGuestsPerPoll) {
			loops.visit({panels_of(cell), panels_of(cell + 1), cells.dims, batch.measure, shape, lists_.data(),
						 &visitors_[first], std::min(end - first, kGuestsPerPoll)});
			poll();
		}
	}
	for (size_t i = 0; i < batch.count; i++) {
		loops.finish(lists_[i], shape, nearest + i * batch.k);
		if (i % kPanelRows == 0)
			poll();
	}
}

/* Sorts a device's lists, checks them all, and computes one of them again. Null if they are sound. */
const char *LeafSearch::fault_of_answer(const CellPanels &cells, const GuestBatch &batch)
{
	constexpr float kTolerance = 1e-4F;
	std::span<NearRow> list;
	for (size_t i = 0; i < batch.count; i++) {
		list = std::span(nearest_).subspan(i * batch.k, batch.k);
		std::ranges::sort(list, {}, &NearRow::row);
		list = filled_part(list);
		if (!list.empty() && list.back().row >= (batch.only_earlier ? batch.guests[i] : cells.rows))
			return "it listed a row that is out of range";
		if (std::ranges::adjacent_find(list, {}, &NearRow::row) != list.end())
			return "it listed a row twice";
		if (std::ranges::any_of(list, [](const NearRow &near) { return std::isnan(near.distance); }))
			return "it gave a distance that is not a number";
		std::ranges::sort(list, is_nearer);
		poll();
	}
	GuestBatch last = batch;
	last.guests += batch.count - 1;
	last.cells += size_t{batch.count - 1} * batch.probes;
	last.count = 1;
	std::vector<NearRow> own(batch.k);
	compute(cells, last, own.data());
	const auto *tail = reinterpret_cast<const RowTail *>(batch.rows + *last.guests * batch.row_bytes + cells.dims);
	const auto is_close = [&](const NearRow &a, const NearRow &b) {
		const float scale =
			std::fabs(b.distance) + std::fabs(tail->bias[kEuclidean]) + std::fabs(tail->bias[batch.measure]);
		return std::fabs(a.distance - b.distance) <= kTolerance * scale;
	};
	const std::span<NearRow> wanted = filled_part(own);
	const auto is_wanted = [&](const NearRow &near) {
		const auto same = std::ranges::find(wanted, near.row, &NearRow::row);
		return is_close(near, same != wanted.end() ? *same : wanted.back());
	};
	return std::ranges::equal(list, wanted, is_close) && std::ranges::all_of(list, is_wanted)
			   ? nullptr
			   : "its list differs from the CPU's";
}

} /* namespace vecext::batch */
