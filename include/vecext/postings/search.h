/*
 * search.h: the documents of some segments, ordered by a lower bound of their distance to a query.
 *
 * The bound holds for the number that the SQL operator returns, with its rounding, underflow and
 * overflow. NaN counts as the greatest distance. To get the exact order, measure each candidate
 * and keep it in a heap. The heap's nearest row is final once its distance is at most the bound of
 * the latest candidate.
 *
 * The stream can be read to its end, and it returns each live document once. A pass over the
 * query's postings finds a batch of candidates. When the batch runs out, another pass finds a
 * larger one. So invisible rows and ties need no care from the caller.
 */
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>

#include "vecext/postings/condition.h"
#include "vecext/postings/text.h"

namespace vecext::postings {

enum class Overlap : uint8_t {
	kCommon,   /* has a key of the query; the product can still be 0 */
	kDisjoint, /* has none: the product is 0, and the cosine distance is 1 or NaN */
	kNull,     /* these come last, with NaN as their bound */
};

struct Candidate {
	double bound; /* never decreases; NaN for empty vectors under cosine */
	Row row;
	Overlap overlap;
	/* For kill_row(): */
	uint64_t segment;
	Block map_block;
	uint32_t map_slot;

	bool is_exact = false; /* of a text: it has a token of the query, and the bound is its distance */
	bool is_match = false; /* it certainly meets the condition of restrict_to() */
};

struct SearchOptions {
	/* How many rows the caller expects to need, counting those that it will discard. Only speed depends on it. */
	uint64_t wanted = 100;
	/* Leaves out documents with a greater bound. Any value but infinity also leaves out bounds of NaN. */
	double max_distance = std::numeric_limits<double>::infinity();
	bool only_common = false;
	/* For standbys, which cannot trust the hint. */
	bool include_killed = false;
	/* Leaves out the rows that it refuses. It may be asked about a row more than once. */
	bool (*accept)(void *context, Row row) = nullptr;
	void *context = nullptr;
	/* The estimated share of rows that `accept` passes. Only speed depends on it. */
	double accepted_share = 1;
	/* Limits a batch. The search also takes 200 kB, and 100 bytes for each term in each segment. */
	size_t memory_limit = size_t{4} << 20;
};

struct SearchCounters {
	uint64_t passes;
	uint64_t pages;
	uint64_t rows_looked_up;
	uint64_t rows_refused; /* by `accept` */
	uint64_t texts_scored;
};

/* Of a pass that finds some of the best texts. It skips those that have only frequent words, while it can. */
struct PassForecast {
	uint64_t texts_scored = 0;
	double max_distance = std::numeric_limits<double>::infinity(); /* a search that ends there scores no more */
};

class Search {
public:
	/* Looks up the query's terms. It keeps the reader, but neither the segments nor the query.
	 * Takes the query as the user gave it, also for cosine. A failure shows in status(). */
	static Search *open(Arena arena, PageReader &reader, std::span<const Segment> segments, Similarity similarity,
						VectorView query);
	/* The same for texts. `keys` has the distinct keys of the terms. The terms must outlive the search. */
	static Search *open(Arena arena, PageReader &reader, std::span<const Segment> segments, const TextScoring &scoring,
						VectorView keys);

	/* Leaves out the documents that cannot meet the condition. Call it before start(). A failure shows in status(). */
	virtual void restrict_to(const Condition &condition) = 0;
	/* How many postings one pass reads. */
	virtual uint64_t postings() const = 0;
	/* For so many wanted rows. Vectors get the defaults. */
	virtual PassForecast forecast(uint64_t wanted) const = 0;
	/* False if no document with elements can have a distance of NaN. */
	virtual bool may_be_nan() const = 0;
	/* Call it before next(). Calling it again rewinds the stream. */
	virtual void start(const SearchOptions &options) = 0;
	/* False at the end and after a failure: see status(). */
	virtual bool next(Candidate *candidate) = 0;
	virtual const Status &status() const = 0;
	virtual SearchCounters counters() const = 0;

protected:
	~Search() = default;
};

} /* namespace vecext::postings */
