/*
 * shortlist.h: finds the documents of a segment that probably have the greatest MaxSim.
 *
 * It follows PLAID (Santhanam et al., CIKM 2022). All documents are ranked with centroids in place
 * of their rows. The best of them that pass the caller's test are estimated from their codes.
 */
#pragma once

#include "vecext/multivector/codes.h"

namespace vecext::multivector {

struct ListedDocument {
	float estimate; /* for a NULL, infinite with the sign that puts it first or last */
	postings::Row row;
	bool is_null;
};

/* Both tests run while no page is held. */
class RowTest {
public:
	/* It is asked about every live document, so it must be quick. */
	virtual bool may_pass(postings::Row row) = 0;
	/* It is asked about the best documents, until enough have passed. The place is that of kill_row(). */
	virtual bool passes(postings::Row row, postings::Block map_block, uint32_t map_slot) = 0;

protected:
	~RowTest() = default;
};

struct ShortlistOptions {
	/* Null, or one of other dimensions, lists any documents with an estimate of 0. */
	CodedQuery *query;
	/* So many points are listed if there are as many. More are listed where that takes less time. */
	uint64_t candidates;
	/* The rows that the caller needs, from 1 to `candidates`. NULLs are listed only as far as they may be among them. */
	uint64_t wanted;
	bool nulls_first;
	bool include_killed; /* for standbys, which cannot trust the hint */
};

struct Shortlist {
	ArenaVector<ListedDocument> documents; /* in no order */
	bool is_complete;                      /* no document that passes was left out */
	uint64_t sets_scored, codes_compared;
};

/* Adds to `list`. It takes 8 bytes for each document, 16 for each listed one, and up to 2 MB. */
Status shortlist_segment(Arena arena, postings::PageReader &reader, const postings::Segment &segment,
						 const ShortlistOptions &options, RowTest &test, Shortlist &list);

} /* namespace vecext::multivector */
