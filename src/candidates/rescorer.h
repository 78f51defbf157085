/*
 * rescorer.h: turns the bounds of a source's candidates into the exact order, and refines as few as it can.
 *
 * It refines the candidate with the least bound until a refined one comes before all bounds (Seidl and Kriegel,
 * "Optimal Multi-Step k-Nearest Neighbor Search", SIGMOD 1998). An index may give only an interval. The table is then
 * read only if that interval overlaps another one. Otherwise callers take its upper end as the row's distance.
 *
 * Its memory is the source's, and an error may jump over it.
 */
#pragma once

#include "candidates/source.h"

namespace vecext::candidates {

/* An approximate source can find a row after a farther one was returned. */
enum class LateRows : uint8 {
	kDrop,
	kKeep,
	kKeepSortable, /* unless it lies within the interval of a returned row, where no caller could place it */
	kKeepExact,    /* and return no interval: the caller compares rows with those of another source */
};

class Rescorer {
public:
	void begin(CandidateSource *source, LateRows late_rows);
	CandidateSource *source() const { return source_; }

	/* Gives the next row of the batches so far. False if only another batch can settle it, or at the end. `missing`
	 * is the number of rows that the caller still needs, or 0 if that is unknown. */
	bool next(uint64 missing, Candidate *row);
	/* Asks the source for that batch. False if it has stopped before. */
	bool resume(Demand demand);

	Stop stop() const { return end_.stop; }
	uint64 consumed() const { return returned_ + gone_; }

private:
	struct Interval {
		double lower, upper;
	};

	bool is_within_quota();
	bool is_settled() const;
	bool refine_next(uint64 missing, double *lower);
	void refine_first();
	uint32 prefetch(uint64 missing);
	bool take(Candidate *row);
	bool is_too_late(const Candidate &row) const;

	CandidateSource *source_ = nullptr;
	LateRows late_rows_ = LateRows::kDrop;
	BatchEnd end_;
	ArenaVector<Candidate> waiting_;  /* a min-heap, as the source gave them */
	ArenaVector<Candidate> ready_;    /* a min-heap, none with Precision::kBound */
	ArenaVector<Interval> intervals_; /* of the rows returned, ascending */
	ArenaVector<double> gone_ahead_;  /* a min-heap of the estimates of gone rows that the order has not reached */
	Distance farthest_ = {-kInfinity, DistanceRank::kNullFirst}; /* of the rows returned */
	uint64 returned_ = 0, refined_ = 0, gone_ = 0;
	uint32 prefetched_ = 0; /* the next so many of waiting_ */
};

} /* namespace vecext::candidates */
