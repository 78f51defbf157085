/*
 * nearest_rows.h: holds measured rows until no candidate can come before them.
 *
 * The caller reads the table, so it decides what a row must pass:
 *
 *     while (nearest.needs_candidate(stream))
 *         take one from the stream, measure it, and add() it or drop it
 *     pop() the next row, unless empty()
 */
#pragma once

#include <algorithm>

#include "inverted/search/candidates.h"
#include "pg/arena.h"

namespace vecext::inverted {

struct MeasuredRow {
	Distance distance;
	ItemPointerData tid;
};

class NearestRows {
public:
	void init(MemoryContext context) { heap_.init(pg::context_arena(context), 32); }

	/* A candidate that can only tie is not needed. So the many rows without a common element
	 * come one by one. */
	bool needs_candidate(CandidateStream &stream) const
	{
		const Candidate *next = stream.peek();
		return next != nullptr && (heap_.empty() || next->bound < heap_[0].distance);
	}

	void add(const MeasuredRow &row)
	{
		heap_.push_back(row);
		std::push_heap(heap_.begin(), heap_.end(), is_farther);
	}

	bool empty() const { return heap_.empty(); }

	MeasuredRow pop()
	{
		std::pop_heap(heap_.begin(), heap_.end(), is_farther);
		const MeasuredRow row = heap_.back();
		heap_.pop_back();
		return row;
	}

private:
	static bool is_farther(const MeasuredRow &a, const MeasuredRow &b) { return b.distance < a.distance; }

	ArenaVector<MeasuredRow> heap_;
};

} /* namespace vecext::inverted */
