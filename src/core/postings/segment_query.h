/*
 * segment_query.h: one query on one segment. It scores or marks the documents of a region.
 *
 * After rewind(), each region in turn must be scored, or marked, or scored and then marked.
 */
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>

#include "core/postings/list_cursor.h"
#include "core/postings/matches.h"
#include "core/postings/scale.h"
#include "core/postings/source.h"
#include "vecext/arena.h"

namespace vecext::postings {

/* A bit for each document of a region. */
struct Marks {
	uint64_t words[kRegionWords];

	void set(uint32_t place) { words[place / kWordBits] |= uint64_t{1} << place % kWordBits; }
	bool has(uint32_t place) const { return (words[place / kWordBits] >> place % kWordBits & 1) != 0; }
};

class SegmentQuery {
public:
	SegmentQuery(PageReader &reader, const Segment &segment, Status &status) : source_(reader, segment, status) {}

	/* `scratch` has room for kSigns terms for each element of the query. */
	bool open(Arena arena, Similarity similarity, VectorView query, QueryTerm *scratch);

	Source &source() { return source_; }
	const Segment &segment() const { return source_.segment(); }
	const Scale &scale() const { return scale_; }
	uint64_t postings() const { return postings_; }
	uint32_t documents_in(uint32_t region) const
	{
		return std::min(kRegionDocuments, segment().documents - region * kRegionDocuments);
	}

	bool restrict_to(Arena arena, const Condition &condition)
	{
		return find_matches(arena, source_, condition, matches_);
	}
	/* Null pointers without a condition. */
	const Matches &matches() const { return matches_; }
	bool admits(uint32_t document) const
	{
		return matches_.possible == nullptr || has_bit(matches_.possible, document);
	}

	/* The block with a document's row, or kNoBlock after a failure. */
	Block row_map_block(Arena arena, uint32_t document);
	void prefetch_row(uint32_t document);

	void rewind();
	/* If not, the region may be skipped. */
	bool may_have_postings(uint32_t region) const;
	/* `scores` has room for a whole region, because a corrupt run can name any place. */
	bool score(uint32_t region, uint16_t *scores);
	/* Marks the documents that have a term of the query. */
	bool mark(uint32_t region, Marks &marks);

private:
	struct Reading {
		QueryTerm term;
		ListCursor cursor;
		ListCursor before; /* where the cursor stood before the latest region was scored */
	};
	static constexpr uint32_t kNoRegion = UINT32_MAX;

	bool score_term(Reading &reading, uint32_t region, uint16_t *scores);

	Source source_;
	const ScoreKernels *kernels_ = &score_kernels();
	Scale scale_;
	Matches matches_;
	std::span<Reading> readings_;
	uint64_t postings_ = 0;
	uint32_t scored_region_ = kNoRegion;
	Block *row_map_ = nullptr;
};

} /* namespace vecext::postings */
