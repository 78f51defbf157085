/*
 * best_rows.h: the nearest rows of a search that measures them by the index's values.
 *
 * These may give only an interval. The table is read for the rows whose intervals overlap in the end.
 * The others get the upper end as their distance, as in hnsw/search/rescoring.h. Memory comes from the
 * current context.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

class BestRows {
public:
	BestRows(const SearchPlan &plan, const ScanQuery &query, uint32 sought);

	/* These two add the row in plan.probe. */
	void add(hnsw::IndexDistance distance);
	void add_from_table();
	/* For the first batch: adds a visible version of a row that has a distance. */
	void add(const hnsw::RowId &row, hnsw::IndexDistance distance);

	uint32 lacking() const { return sought_ - best_.size(); }
	/* No row beyond this distance can be among them. */
	float horizon() const;
	bool has_all() const { return has_all_; }

	/* Appends at most `sought` rows. It uses plan.probe. */
	void finish(ArenaVector<FilteredRow> &rows);

private:
	struct Entry {
		FilteredRow row;
		double least; /* of its distance */
	};

	void keep(const Entry &entry);
	FilteredRow measure_probe() const;

	const SearchPlan &plan_;
	const ScanQuery &query_;
	uint32 sought_;
	ArenaVector<Entry> best_;   /* a max-heap */
	ArenaVector<Entry> rivals_; /* they have left it, but their intervals reach below the horizon */
	bool has_all_ = true;
};

} /* namespace vecext::search */
