/*
 * cells.h: groups rows into cells by k-means, and finds the nearest rows of many guests at once.
 *
 * Each row lives in one cell, and is a guest in the nearest few. The centres have cells in turn. Leaves as
 * matrix products follow PiPNN (2026). Results depend on neither the threads nor the size of batches.
 * Functions throw as those of leaf_search.h do.
 */
#pragma once

#include <memory>

#include "core/batch/leaf_search.h"
#include "core/batch/rounded_rows.h"

namespace vecext::batch {

/* A team, with a LeafSearch for each member. */
struct SearchTeam {
	Team &team;
	std::vector<LeafSearch> searches;
	size_t most_guests; /* in a batch */

	/* Divides `count` guests evenly into batches, and calls job(search, first, end) for each. */
	void run_batches(size_t count, const std::function<void(LeafSearch &, size_t, size_t)> &job);
};

struct Wanted {
	Measure measure;
	uint32_t k, probes;
	bool only_earlier = false;
};

struct Training {
	uint32_t cells, steps;
	uint32_t probes; /* cells of centres in which a row looks for its nearest centre */
};

class Cells {
public:
	static constexpr uint32_t kRowsPerCell = 128;

	/* The most that the constructor takes from its workspace. */
	static size_t bytes_for(size_t count, uint32_t dims);

	/* Of the first `count` rows. Up to `most_flat` rows are not clustered, and a guest meets them all. */
	Cells(SearchTeam &team, Workspace &workspace, const RoundedRows &rows, uint32_t count, uint32_t most_flat,
		  uint32_t rows_per_cell = kRowsPerCell);

	/* k-means alone: by angle, on all of the first `count` rows, which are in random order. It writes at most
	 * `training.cells` centres of length 1, and returns their number. */
	static uint32_t learn_centres(SearchTeam &team, Workspace workspace, const RoundedRows &rows, uint32_t count,
								  const Training &training, const RoundedRows &centres);

	/* LeafSearch::nearest() for ascending numbers of `rows`. Any member of the team may call it. */
	std::span<NearRow> nearest(LeafSearch &search, const RoundedRows &rows, std::span<const uint32_t> guests,
							   const Wanted &wanted, LeafDevice *device = nullptr) const;

	const CellPanels &panels() const { return panels_; }

	/* Calls f(row, is_crowded_out) for all rows, cell by cell, with near cells together. Rows that round alike
	 * share one cell. So a cell's panels hold only its first rows, and nobody finds the others. */
	template <class F> void for_each_row(F f) const
	{
		for (uint32_t i = 0; i < panels_.cells; i++) {
			const std::span<const uint32_t> rows = members_of(centres_ ? centres_->members_[i] : i);
			for (size_t place = 0; place < rows.size(); place++)
				f(rows[place], place >= kMostInPanels);
		}
	}

private:
	static constexpr size_t kMostInPanels = 4096;
	static constexpr uint32_t kProbesForHome = 4;

	Cells() = default;

	std::span<const uint32_t> members_of(size_t cell) const
	{
		return members_.subspan(first_member_[cell], first_member_[cell + 1] - first_member_[cell]);
	}
	void cluster(SearchTeam &team, Workspace &workspace, const RoundedRows &rows);
	double train(SearchTeam &team, const Workspace &workspace, const RoundedRows &rows, bool by_angle);
	void seed_cells();
	void drop_empty_cells();
	void set_centres(Team &team, const RoundedRows &rows, const RoundedRows &centres, bool by_angle) const;
	void find_centres(SearchTeam &team, Workspace &workspace, const RoundedRows &rows, bool by_angle);
	void assign(SearchTeam &team, Workspace workspace, const RoundedRows &rows, uint32_t step, bool by_angle);
	void pack(Team &team, Workspace &workspace, const RoundedRows &rows);

	CellPanels panels_ = {};
	uint32_t probes_for_home_ = kProbesForHome;
	std::span<uint32_t> members_, first_member_;
	std::unique_ptr<Cells> centres_; /* null: the cells are stretches of rows */
};

} /* namespace vecext::batch */
