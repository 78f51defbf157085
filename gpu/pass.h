/*
 * pass.h: plans the work for as many guests as the device's buffers hold. shaders/pass.glsl has the same types.
 *
 * Each guest has a *strip*, with an *entry* for each row of the panels that it visits. A *tile* is the work of
 * one workgroup: a few panels of a cell, and a few of its guests. The plan gives each entry its place, so
 * workgroups need no atomic operations. Panels lie in several *shelves*, because a buffer's size is limited.
 */
#pragma once

#include <span>
#include <vector>

#include "device.h"
#include "vecext/batch/gpu_protocol.h"

namespace vecext::gpu {

struct CellLayout {
	uint32_t dims = 0;
	std::vector<uint32_t> first_panel = {0}; /* [cells + 1] */

	size_t cells() const { return first_panel.size() - 1; }
	uint32_t panels_of(uint32_t cell) const { return cell < cells() ? first_panel[cell + 1] - first_panel[cell] : 0; }
	size_t panel_bytes() const { return sizeof(batch::PanelHead) + size_t{dims} * batch::kPanelRows; }
	size_t guest_bytes() const { return dims + sizeof(GuestTail); }
	uint32_t panels_per_shelf() const { return kMostBufferBytes / panel_bytes(); }
};

struct Visit {
	uint32_t guest, first_entry;
};

struct Tile {
	uint32_t first_panel, panels; /* in their shelf */
	uint32_t first_visit, visits;
	uint32_t rows_before; /* in the cell */
};

/* The tiles of one dispatch. */
struct TileRun {
	uint32_t shelf, first_tile, tiles;
};

class Pass {
public:
	static constexpr size_t kMostGuests = 4096, kMostGuestBytes = size_t{4} << 20, kMostListed = size_t{1} << 19;
	static constexpr size_t kMostEntries = size_t{8} << 20;
	static constexpr size_t kMostVisits = kMostEntries / batch::kPanelRows; /* and tiles */

	/* Takes the first guests of probes[][call.probes]. Throws std::runtime_error if not even one fits. */
	Pass(const CellLayout &layout, const Nearest &call, std::span<const uint32_t> probes);

	uint32_t guests() const { return strips.size() - 1; }

	std::vector<uint32_t> strips = {0}; /* [guests + 1] their first entries */
	std::vector<Visit> visits;          /* by cell, then by guest */
	std::vector<Tile> tiles;
	std::vector<TileRun> runs;

private:
	void take_guests(const CellLayout &layout, const Nearest &call, std::span<const uint32_t> probes);
	std::vector<uint32_t> sort_visits(const CellLayout &layout, const Nearest &call, std::span<const uint32_t> probes);
	void tile_cell(const CellLayout &layout, uint32_t cell, uint32_t first_visit, uint32_t end_visit);
	void add_tile(uint32_t shelf, const Tile &tile);
};

} /* namespace vecext::gpu */
