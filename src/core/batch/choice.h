/*
 * choice.h: each row chooses its neighbours among the rows before it, as if they were inserted in their order.
 *
 * Candidates come from cells.h. The heuristic is that of vecext/hnsw/select.h, on rounded rows.
 * Functions throw std::bad_alloc and Team::Cancelled.
 */
#pragma once

#include "core/batch/cells.h"
#include "vecext/hnsw/distance.h"

namespace vecext::batch {

struct ChoiceOptions {
	uint32_t dims;   /* padded */
	uint32_t probes; /* cells that a row visits; the number of candidates follows from it */
	uint32_t edges;  /* that a row chooses at most */

	/* What a Choice keeps of its workspace, and what choose() takes besides. */
	size_t bytes_kept(size_t rows) const;
	size_t bytes_passing(size_t rows) const { return Cells::bytes_for(rows, dims); }
	/* The memory of all threads beyond which choose() gets no faster. */
	size_t bytes_for_threads(size_t rows, int threads) const;
};

class Choice {
public:
	/* `count` is below kNoRow. `space` must outlive it. */
	Choice(const ChoiceOptions &options, const hnsw::CodeSpace &space, Workspace &workspace, uint32_t count);

	/* Threads may set different rows at once. `scratch` has 2 * options.dims floats. */
	void set_row(uint32_t row, const hnsw::Value &value, float *scratch) const;

	struct Means {
		Team &team;
		Workspace workspace;
		size_t bytes_for_threads;
		LeafDevice *device = nullptr;
		std::atomic<uint64_t> *progress = nullptr; /* counts the rows that have chosen */
	};
	/* Lets the rows from `first` on choose. All rows must be set. */
	void choose(uint32_t first, const Means &means);

	/* Rounding hides which rows are nearest to a *blurred* row, so it chooses nothing. Row 0 is never blurred. */
	bool is_blurred(uint32_t row) const { return stand_ins_[row] != row; }
	std::span<const uint32_t> chosen(uint32_t row) const;

	/* An earlier row near a blurred one, which others choose in its place. It is not blurred itself. */
	uint32_t stand_in(uint32_t row) const { return stand_ins_[row]; }

	/* The rows of the last round, with near ones together. */
	std::span<const uint32_t> rows_by_cell() const { return by_cell_; }

	/* Measures a row's distances to the listed ones, and sorts them. */
	void sort(uint32_t row, std::span<NearRow> list, std::vector<float> &scratch) const;

	/* Moves the neighbours that a row takes from a sorted list to its front, and returns their number. */
	size_t select(uint32_t row, std::span<NearRow> list, size_t limit, std::vector<float> &scratch) const;

private:
	void run_round(uint32_t begin, uint32_t end, SearchTeam &team, const Means &means);
	void avoid_blurred(uint32_t first, Team &team);
	uint32_t stand_in_among(uint32_t row, std::span<const NearRow> near) const;
	void choose_among(uint32_t row, std::span<NearRow> near, std::vector<float> &scratch);
	std::span<uint32_t> slots_of(size_t row) const { return chosen_.subspan(row * options_.edges, options_.edges); }

	ChoiceOptions options_;
	const hnsw::CodeSpace &space_;
	hnsw::GraphDistance distance_;
	float centre_squared_ = 0;
	RoundedRows rows_;
	std::span<uint32_t> chosen_; /* kNoRow fills a short list */
	std::span<uint32_t> stand_ins_, by_cell_;
};

} /* namespace vecext::batch */
