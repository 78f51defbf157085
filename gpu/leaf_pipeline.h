/* leaf_pipeline.h: keeps cells on a device, and runs both shaders on them. Failures throw std::runtime_error. */
#pragma once

#include <deque>

#include "pass.h"

namespace vecext::gpu {

class LeafPipeline {
public:
	explicit LeafPipeline(VkPhysicalDevice physical);

	/* Replaces the cells. `read` fills its argument with the next bytes of their panels. */
	void load(CellLayout layout, void (*read)(std::span<std::byte>));

	const CellLayout &layout() const { return layout_; }

	/* Returns NearRow[pass.guests()][call.k], valid until the next call. `guests` begins with those of the pass. */
	std::span<const std::byte> nearest(const Nearest &call, const Pass &pass, std::span<const std::byte> guests);

private:
	struct Shelf {
		Shelf(const LeafPipeline &owner, size_t bytes);

		Buffer panels;
		Binding binding;
	};

	void require_room(size_t panel_bytes) const;
	void upload(const Pass &pass, std::span<const std::byte> guests);

	Device device_;
	VkPipeline leaf_, cut_;
	Buffer guests_, visits_, tiles_, strips_, entries_, lists_, staging_;
	CellLayout layout_;
	std::deque<Shelf> shelves_;
};

} /* namespace vecext::gpu */
