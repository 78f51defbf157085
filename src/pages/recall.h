/*
 * recall.h: measures which share of the true nearest rows the scans of an index find.
 *
 * One scan of the table computes the smallest distances to each query, by the operator itself. A row that the index
 * returns counts as found if its distance is no larger than the k-th smallest. So rows at equal distances are equally
 * good. All memory lies in the context of the constructor, and an error may jump over a run.
 */
#pragma once

#include <span>

#include "pages/inspect.h"

extern "C" {
#include "nodes/execnodes.h"
#include "utils/array.h"
}

namespace vecext::pages {

/* The setting hnsw.exact_search. It holds for lists of dense vectors too, because vecextd may replace a graph by them. */
extern bool exact_search;

struct NearRow {
	double distance;
	uint64 key;       /* pg::row_at() */
	bool is_proposed; /* by the index */

	auto operator<=>(const NearRow &) const = default;
};

struct RecallQuery {
	Datum value;         /* detoasted */
	ItemPointerData row; /* that has the value; invalid for a user's query */
	uint32 k;
	std::span<const ItemPointerData> left_out; /* rows that are treated as absent */
	std::span<NearRow> nearest;                /* up to k; ascending after find_nearest() */
};

struct RecallHits {
	uint32 found, wanted;
	uint32 found_distances, wanted_distances; /* the same, if rows at one distance count as one */
	bool has_nearest;                         /* in the first place */
};

class RecallRun {
public:
	/* Takes a snapshot until end(). */
	explicit RecallRun(const InspectedIndex &inspected);
	void end();

	/* Draws up to `count` queries, in random order. The same data gives the same sample. */
	void sample_rows(uint32 count, uint32 k);
	/* The same from an array. NULLs are skipped, and elements of another type are converted through their text. */
	void sample_array(ArrayType *array, uint32 count, uint32 k);
	/* How many rows or elements the sample was drawn from. */
	uint64 population() const { return population_; }
	std::span<RecallQuery> queries() const { return queries_; }

	/* With `asks_index_first`, it takes the rows of a search, and reads only as much of the table as it needs to see
	 * that they are nearly all right. Returns the share of the nearest rows that is likely to be unknown then. */
	double find_nearest(bool asks_index_first = false);
	/* After that. `k` is at most the query's. */
	RecallHits search(uint32 query, uint32 k);
	/* NaN if there is nothing to find. */
	double mean_recall();

protected:
	struct Row {
		Datum value; /* detoasted */
		ItemPointerData tid;
	};
	static constexpr uint32 kRowsAtOnce = 128;

	~RecallRun() = default;

	/* Tells a new scan that k rows will be read. */
	virtual void prepare_scan(IndexScanDesc scan, uint32 query, uint32 k) = 0;
	/* Whether the index would have a row with this value. */
	virtual bool is_indexed(Datum /*value*/) { return true; }
	/* Calls offer() for each pair that may matter. The current context is reset afterwards. */
	virtual void compare(std::span<const Row> rows);
	virtual void poll() { CHECK_FOR_INTERRUPTS(); }

	/* Returns the distance that the query's later rows must beat. */
	double offer(uint32 query, const Row &row);
	/* kAngle is only for inner products. It divides them by the row's length. */
	enum class Measure : uint8 { kDistance, kAngle };
	/* Fills `room` with the rows of a search, and returns them in ascending order of the measure. */
	std::span<NearRow> ask_index(uint32 query, std::span<NearRow> room, Measure measure = Measure::kDistance);
	double distance_between(Datum row, Datum query, Measure measure = Measure::kDistance);

	Relation heap_, index_;

private:
	template <class Visit> void scan_table(Visit visit);
	template <class Source> void sample(uint32 count, uint32 k, Source source);
	void compare_parts(uint32 first, uint32 end);
	IndexScanDesc begin_scan(uint32 query, uint32 k);
	double distance_of_fetched(Datum query, Measure measure = Measure::kDistance);

	MemoryContext context_, row_context_;
	IndexInfo *index_info_;
	Snapshot snapshot_;
	EState *estate_;
	TupleTableSlot *slot_;
	FmgrInfo distance_ = {};
	std::span<RecallQuery> queries_;
	uint64 population_ = 0;
	bool has_proposals_ = false;
};

/* Raises 22023 unless the value is from 1 to 10,000. */
void check_recall_argument(const char *name, int value);

/* Changes a setting until close_inspected(). */
void set_for_call(const char *name, const char *value);

} /* namespace vecext::pages */
