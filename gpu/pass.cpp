/* pass.cpp: see pass.h. */
#include "pass.h"

#include <algorithm>
#include <numeric>
#include <stdexcept>

namespace vecext::gpu {

using batch::kPanelRows;

Pass::Pass(const CellLayout &layout, const Nearest &call, std::span<const uint32_t> probes)
{
	take_guests(layout, call, probes);
	if (guests() == 0)
		throw std::runtime_error("the candidates of one row do not fit into the device's buffers");
	const std::vector<uint32_t> first_visit = sort_visits(layout, call, probes.first(size_t{guests()} * call.probes));
	for (uint32_t cell = 0; cell < layout.cells(); cell++)
		if (first_visit[cell] < first_visit[cell + 1])
			tile_cell(layout, cell, first_visit[cell], first_visit[cell + 1]);
}

void Pass::take_guests(const CellLayout &layout, const Nearest &call, std::span<const uint32_t> probes)
{
	/* Drivers reset a device whose commands take seconds. */
	constexpr size_t kEnoughProducts = size_t{1} << 32;
	const size_t most = std::min(
		{probes.size() / call.probes, kMostGuests, kMostGuestBytes / layout.guest_bytes(), kMostListed / call.k});
	for (size_t entries = 0; guests() < most && entries * layout.dims < kEnoughProducts;) {
		for (const uint32_t cell : probes.subspan(size_t{guests()} * call.probes, call.probes))
			entries += size_t{layout.panels_of(cell)} * kPanelRows;
		if (entries > kMostEntries)
			return;
		strips.push_back(entries);
	}
}

/* A counting sort. Returns where the visits of each cell begin. */
std::vector<uint32_t> Pass::sort_visits(const CellLayout &layout, const Nearest &call, std::span<const uint32_t> probes)
{
	std::vector<uint32_t> first_visit(layout.cells() + 2);
	for (const uint32_t cell : probes)
		if (layout.panels_of(cell) > 0)
			first_visit[cell + 2]++;
	std::partial_sum(first_visit.begin(), first_visit.end(), first_visit.begin());
	visits.resize(first_visit.back());
	for (uint32_t guest = 0, entry = 0; guest < guests(); guest++)
		for (const uint32_t cell : probes.subspan(size_t{guest} * call.probes, call.probes))
			if (const uint32_t panels = layout.panels_of(cell); panels > 0) {
				visits[first_visit[cell + 1]++] = {guest, entry};
				entry += panels * kPanelRows;
			}
	return first_visit;
}

void Pass::tile_cell(const CellLayout &layout, uint32_t cell, uint32_t first_visit, uint32_t end_visit)
{
	constexpr uint32_t kTilePanels = 4, kTileGuests = 8; /* as in shaders/leaf.comp */
	const uint32_t per_shelf = layout.panels_per_shelf();
	for (uint32_t done = 0; done < layout.panels_of(cell);) {
		const uint32_t panel = layout.first_panel[cell] + done, in_shelf = panel % per_shelf;
		const uint32_t panels = std::min({kTilePanels, layout.panels_of(cell) - done, per_shelf - in_shelf});
		for (uint32_t visit = first_visit; visit < end_visit; visit += kTileGuests)
			add_tile(panel / per_shelf,
					 {in_shelf, panels, visit, std::min(kTileGuests, end_visit - visit), done * kPanelRows});
		done += panels;
	}
}

void Pass::add_tile(uint32_t shelf, const Tile &tile)
{
	if (runs.empty() || runs.back().shelf != shelf || runs.back().tiles == kMostWorkgroups)
		runs.push_back({shelf, static_cast<uint32_t>(tiles.size()), 0});
	runs.back().tiles++;
	tiles.push_back(tile);
}

} /* namespace vecext::gpu */
