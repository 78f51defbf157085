/*
 * leaf_search.h: computes the leaves of a batch, on the CPU or on a device. Each thread has its own.
 *
 * Functions throw std::bad_alloc, and what Team::poll() throws.
 */
#pragma once

#include <vector>

#include "core/batch/leaf_kernels.h"
#include "core/batch/workspace.h"
#include "core/team.h"

namespace vecext::batch {

class LeafSearch {
public:
	static size_t bytes_per_guest(uint32_t k, uint32_t probes);

	LeafSearch(Team &team, int member, const Workspace &workspace)
		: team_(&team), member_(member), workspace_(workspace)
	{
	}

	/* Returns [count][k] rows, the nearest first. kNoRow fills a short list. They are valid until the next call.
	 * A device must have loaded the cells. If it fails or answers wrongly, the CPU does the work. */
	std::span<NearRow> nearest(const CellPanels &cells, const GuestBatch &batch, LeafDevice *device = nullptr);

	/* Room for GuestBatch::cells. */
	std::span<uint32_t> probes(size_t count);

	void poll() const { team_->poll(member_); }
	LeafDevice::Waiting waiting();

private:
	void compute(const CellPanels &cells, const GuestBatch &batch, NearRow *nearest);
	void group_by_cell(uint32_t cells, const GuestBatch &batch);
	const char *fault_of_answer(const CellPanels &cells, const GuestBatch &batch);

	Team *team_;
	int member_;
	Workspace workspace_;
	std::vector<uint32_t> probes_, visitors_;
	std::vector<uint32_t> first_visitor_; /* by cell */
	std::vector<GuestList> lists_;
	std::vector<int32_t> entries_;
	std::vector<NearRow> nearest_;
};

inline bool is_nearer(const NearRow &a, const NearRow &b)
{
	return a.distance < b.distance || (a.distance == b.distance && a.row < b.row);
}

/* A list without the kNoRow at its end. */
inline std::span<NearRow> filled_part(std::span<NearRow> list)
{
	while (!list.empty() && list.back().row == kNoRow)
		list = list.first(list.size() - 1);
	return list;
}

} /* namespace vecext::batch */
