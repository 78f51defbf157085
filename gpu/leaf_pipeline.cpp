/* leaf_pipeline.cpp: see leaf_pipeline.h. */
#include "leaf_pipeline.h"

#include <algorithm>
#include <stdexcept>
#include <string>

#include "shaders.h"

namespace vecext::gpu {

namespace {

struct Constants {
	uint32_t dims, measure, k, first_tile;
};

constexpr uint32_t kBindings = 7;
constexpr size_t kVisitBytes = Pass::kMostVisits * sizeof(Visit);
constexpr size_t kTileBytes = Pass::kMostVisits * sizeof(Tile);
constexpr size_t kStripBytes = (Pass::kMostGuests + 1) * sizeof(uint32_t);
constexpr size_t kInputBytes = Pass::kMostGuestBytes + kVisitBytes + kTileBytes + kStripBytes;
constexpr size_t kEntryBytes = Pass::kMostEntries * sizeof(batch::NearRow);

static_assert(batch::kPanelRows == 16 && sizeof(batch::PanelHead) == 256 && sizeof(GuestTail) == 16,
			  "the shaders rely on these sizes");

} /* namespace */

LeafPipeline::LeafPipeline(VkPhysicalDevice physical)
	: device_(physical, kBindings, sizeof(Constants)), leaf_(device_.compile(kLeafShader)),
	  cut_(device_.compile(kCutShader)), guests_(device_, Buffer::kOnDevice, Pass::kMostGuestBytes),
	  visits_(device_, Buffer::kOnDevice, kVisitBytes), tiles_(device_, Buffer::kOnDevice, kTileBytes),
	  strips_(device_, Buffer::kOnDevice, kStripBytes), entries_(device_, Buffer::kOnDevice, kEntryBytes),
	  lists_(device_, Buffer::kOnHost, Pass::kMostListed * sizeof(batch::NearRow)),
	  staging_(device_, Buffer::kOnHost, kInputBytes)
{
}

LeafPipeline::Shelf::Shelf(const LeafPipeline &owner, size_t bytes)
	: panels(owner.device_, Buffer::kOnDevice, bytes),
	  binding(owner.device_,
			  {panels, owner.guests_, owner.visits_, owner.tiles_, owner.strips_, owner.entries_, owner.lists_})
{
}

void LeafPipeline::load(CellLayout layout, void (*read)(std::span<std::byte>))
{
	shelves_.clear();
	layout_ = std::move(layout);
	const size_t total = layout_.first_panel.back() * layout_.panel_bytes();
	const size_t per_shelf = layout_.panels_per_shelf() * layout_.panel_bytes();
	require_room(total);
	for (size_t first = 0; first < total; first += per_shelf) {
		const size_t bytes = std::min(per_shelf, total - first);
		const Shelf &shelf = shelves_.emplace_back(*this, bytes);
		for (size_t done = 0; done < bytes; done += kInputBytes) {
			const std::span<std::byte> piece = staging_.bytes().first(std::min(kInputBytes, bytes - done));
			read(piece);
			device_.copy(staging_, shelf.panels, {0, done, piece.size()});
			device_.run();
		}
	}
}

/* Some drivers would go on in the host's memory, which the server needs. */
void LeafPipeline::require_room(size_t panel_bytes) const
{
	const size_t needed = panel_bytes + kInputBytes + kEntryBytes;
	if (const size_t available = device_.memory_bytes(); needed > available)
		throw std::runtime_error("the build needs " + std::to_string(needed >> 20) + " MB, but the device has " +
								 std::to_string(available >> 20) + " MB available");
}

std::span<const std::byte> LeafPipeline::nearest(const Nearest &call, const Pass &pass,
												 std::span<const std::byte> guests)
{
	Constants constants = {layout_.dims, call.measure, call.k, 0};
	upload(pass, guests);
	device_.barrier();
	for (const TileRun &run : pass.runs) {
		constants.first_tile = run.first_tile;
		device_.dispatch(leaf_, shelves_[run.shelf].binding, &constants, run.tiles);
	}
	device_.barrier();
	device_.dispatch(cut_, shelves_.front().binding, &constants, pass.guests());
	device_.run();
	return lists_.bytes().first(sizeof(batch::NearRow) * pass.guests() * call.k);
}

void LeafPipeline::upload(const Pass &pass, std::span<const std::byte> guests)
{
	size_t staged = 0;
	const auto stage = [&](const auto &array, const Buffer &to) {
		const std::span<const std::byte> bytes = std::as_bytes(std::span(array));
		std::copy_n(bytes.data(), bytes.size(), staging_.bytes().data() + staged);
		device_.copy(staging_, to, {staged, 0, bytes.size()});
		staged += bytes.size();
	};
	stage(guests.first(pass.guests() * layout_.guest_bytes()), guests_);
	stage(pass.visits, visits_);
	stage(pass.tiles, tiles_);
	stage(pass.strips, strips_);
}

} /* namespace vecext::gpu */
