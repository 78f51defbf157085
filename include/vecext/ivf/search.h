/*
 * search.h: finds the rows of dense vectors that are likely to be nearest, in all segments of an index at once.
 *
 *   1. Add the pending rows and the segments.
 *   2. Call scan_lists() until it returns false.
 *   3. Take rows from next(), measure them and tell_distance(), until it has none that could be among the nearest.
 *   4. Unless is_settled(), repeat all with Care::kCodes and `measured_limit`. If rows are still missing, add_last_rows() gives more.
 *
 * The rules of vecext/postings/pages.h hold. src/core/ivf/README.md explains when a scan ends.
 */
#pragma once

#include <cmath>

#include "vecext/ivf/codes.h"
#include "vecext/postings/segment.h"

namespace vecext::ivf {

inline constexpr uint32_t kMostSearchedSegments = 32;

/* Where a row is stored. A pending row has the segment 0, and the caller's own number as its slot. */
struct RowPlace {
	uint64_t segment;
	postings::Block map_block;
	uint32_t slot;
};

/* Both tests run while no page is held. */
class RowTest {
public:
	/* It must be quick. VACUUM may have removed the row. */
	virtual bool may_pass(postings::Row row) = 0;
	virtual bool passes(postings::Row row, const RowPlace &place) = 0;

protected:
	~RowTest() = default;
};

/* The best estimates so far are the *leaders*. They decide which entries are dropped, and when the scan ends. This
 * says what is checked before an entry becomes one. */
enum class Care : uint8_t {
	kNone,
	kRows,  /* RowTest::passes() */
	kCodes, /* that, and its fine code */
};

struct SearchOptions {
	/* Without a query, rows come in no order: all of them, or else `wanted` of each kind. */
	const Query *query = nullptr;
	bool gives_all = false;
	uint64_t wanted = 1;
	/* About one in so many of the nearest rows is missed. At least 1. */
	double effort = 20;
	Care care = Care::kNone;
	bool tests_are_dear = false; /* then a row at the bound has its fine code read before its test */
	/* The graph distance of the last row wanted, in an earlier search. Entries within it are kept, whatever leads. */
	float measured_limit = HUGE_VALF;
	/* Rows that clearly lie beyond this graph distance are neither tested nor given. They can lead, which ends the scan. */
	float max_distance = HUGE_VALF;
	bool nulls_first = false, nan_first = false;
	bool include_killed = false; /* for standbys, which cannot trust the hint */
};

struct FoundRow {
	postings::Row row;
	RowPlace place;
	bool has_passed; /* otherwise only may_pass() was asked */
	float bound;     /* a likely lower one of its graph distance; NaN without an estimate */
};

struct SearchCounters {
	uint64_t lists, coarse_codes, fine_codes;
};

/* It takes a bit for each document, 24 bytes for each list, and 24 for each entry that is near. Where a segment has
 * dead rows, it takes up to 6 more for each document. After a failure, functions return false and status() has the reason. */
class Search {
public:
	static Search *create(Arena arena, const SearchOptions &options, RowTest &test, SearchCounters &counters);

	/* The estimate counts only for RowKind::kCoded, and only with a query. */
	virtual void add_pending(postings::Row row, uint32_t number, RowKind kind, Estimate estimate) = 0;
	/* The query is that of the options, but with the segment's coder if that has lists. It is null if they have none. */
	virtual bool add_segment(postings::PageReader &reader, const postings::Segment &segment, const Query *query) = 0;

	/* Scans a few more lists. */
	virtual bool scan_lists() = 0;

	/* Gives a row that may be nearer than this graph distance, or that has no estimate. */
	virtual bool next(float limit, FoundRow &found) = 0;
	/* Rows with equal estimates and equal distances are copies. After many of them, next() skips the others. */
	virtual void tell_distance(const FoundRow &found, double distance) = 0;
	/* Whether the leaders were true enough, given the graph distance of the last row wanted. */
	virtual bool is_settled(float last_distance) const = 0;
	/* Lets next() give the NULLs and zeros that sort last. */
	virtual bool add_last_rows() = 0;

	virtual const Status &status() const = 0;

protected:
	~Search() = default;
};

} /* namespace vecext::ivf */
