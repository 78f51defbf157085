/*
 * source.h: the interface by which every index gives rows to a search.
 *
 * A source serves one query. It gives each row at most once, in batches, and each batch resumes where the last one
 * stopped. It holds no lock and no pin between calls. It lives in a memory context, which must be current during
 * each call, and an error may jump over it.
 */
#pragma once

#include <new>
#include <type_traits>
#include <utility>

#include "candidates/table.h"
#include "pg/arena.h"

namespace vecext::candidates {

/* The work of a search, for EXPLAIN. Sources and their callers add to one set, over all rescans. */
struct SearchStats {
	uint64 searches;      /* times that a search began anew */
	uint64 nodes_visited; /* of a graph */
	uint64 postings;
	uint64 centroid_sets; /* multivectors that were ranked by their centroids */
	uint64 lists;         /* of dense vectors */
	uint64 fine_codes;    /* that were read after their 1-bit codes */
	uint64 codes;         /* distances that were estimated */
	uint64 distances;     /* distances that were computed from vectors */
	uint64 rescored;      /* rows that were found by codes and then measured */
	uint64 pending_rows;
	uint64 bitmap_lookups;
	uint64 rows_checked, rows_rejected; /* by the filter */
};

/* How far the caller has come. A source sizes its next batch by it. */
struct Demand {
	uint64 k = 0;          /* rows that are needed in all; 0 if that is unknown */
	uint64 found = 0;      /* rows that were visible and have passed */
	uint32 look_ahead = 1; /* an approximate source should look at so many entries for each of the k rows */

	/* The rescorer sets these. */
	uint64 consumed = 0;              /* candidates that it has returned, or passed as gone */
	Distance nearest = kLastDistance; /* of the candidates that it still holds */
};

enum class Stop : uint8 {
	kNone,       /* another batch may follow */
	kComplete,   /* no other row can pass */
	kIncomplete, /* other rows may pass, but this source cannot find them */
	kOverBudget,
};

/* How much of the order the batches so far have settled. */
struct BatchEnd {
	Distance horizon = kLastDistance; /* no later candidate is expected to come before it */
	uint64 quota = PG_UINT64_MAX;     /* Demand::consumed may rise to this */
	Stop stop = Stop::kNone;
};

/* What a source has met that tests the filter itself. */
struct Effort {
	uint32 found = 0;           /* rows that passed */
	uint64 rejected = 0;        /* rows that it has not given because they failed */
	uint64 uncounted_nodes = 0; /* that it has not added to SearchStats yet */
	bool is_ending = false;     /* it has all its candidates, and only measures them */
	double progress = 0;        /* of the rows within a bound, the estimated share that it has passed; 0 if unknown */
};

/* A caller can stop between any two batches. A source whose batch has no bounded cost asks this on the way. The
 * call may run any code, as Table::test() does, and Table::may_pass() may rule out more rows afterwards. */
class Budget {
public:
	virtual bool is_spent(const Effort &effort) = 0;

protected:
	~Budget() = default;
};

class CandidateSource {
public:
	/* Appends candidates in no order. It is not called again after a reason to stop. */
	virtual BatchEnd next_batch(const Demand &demand, ArenaVector<Candidate> &batch) = 0;

	/* Set by refine() when it returns false: the budget is spent, and the remaining candidates are to be dropped. */
	bool is_over_budget = false;

	/* Raises a candidate's precision by at least one step. Only the source knows where vectors are stored. False if
	 * the row is gone or fails the filter. A source that gives only exact distances need not override it. */
	virtual bool refine(Candidate & /*candidate*/) { return true; }

	/* If the source wants it, prefetch() gets the candidates that are likely to be refined next. They are at most
	 * Table::kMostValuesAhead. */
	virtual bool wants_prefetch() { return false; }
	virtual void prefetch(std::span<const Candidate> /*next*/) {}

	/* Tells what the caller has learned of a row, before it asks for another batch. A source may mark a dead one. */
	virtual void report(const Candidate & /*candidate*/, Verdict /*verdict*/) {}

	Arena arena = pg::context_arena(CurrentMemoryContext); /* for its candidates */
	Effort effort = {};
	/* For a source whose bounds are only likely. */
	double oversampling = 1;  /* candidates to refine for each that is returned, at least */
	uint32 refined_first = 0; /* the nearest so many are refined before one is returned; at most kMostValuesAhead */

protected:
	~CandidateSource() = default;
};

/* Makes a source, or another part of a search, in the current memory context. */
template <class T, class... Arguments> T *create(Arguments &&...arguments)
{
	static_assert(std::is_trivially_destructible_v<T>, "errors jump over it");
	return new (palloc(sizeof(T))) T(std::forward<Arguments>(arguments)...);
}

} /* namespace vecext::candidates */
