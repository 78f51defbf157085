/*
 * matching_rows.h: the rows of an index that pass column @@ operand, or && for sparse vectors.
 *
 * Everything here leaves garbage in the current memory context.
 */
#pragma once

#include "inverted/pages/pages.h"
#include "vecext/textquery.h"

extern "C" {
#include "nodes/tidbitmap.h"
}

namespace vecext::inverted {

/* Null if the index cannot tell, because it has other tokens or may have other dimensions. Below, null stands
 * for all rows, of which none is certain. */
const postings::Condition *overlap_condition(Relation index, Datum operand);
const postings::Condition *overlap_condition(Relation index, const bm25::TextQuery &query);

/* Returns the number of entries that it added. */
int64 add_matching_rows(Relation index, const postings::Condition *condition, TIDBitmap *bitmap);

/* The estimated share of the index's entries. Negative if it has none. */
double matching_share(Relation index, const postings::Condition &condition);

/* Each row once, in the order of the table. It takes 8 bytes for each. */
class MatchingRows {
public:
	void collect(Relation index, const postings::Condition *condition);
	/* Returns a number of matches that the visibility map vouches for, and collects only the others. No row may have
	 * several entries. */
	uint64 count_or_collect(Relation index, const postings::Condition *condition, Relation heap, Snapshot snapshot);
	void intersect(const MatchingRows &other);

	uint32 size() const { return rows_.size(); }
	postings::Row row(uint32 i) const
	{
		return {static_cast<uint32>(rows_[i] >> 17), static_cast<uint16>(rows_[i] >> 1)};
	}
	bool is_certain(uint32 i) const { return (rows_[i] & kDoubt) == 0; }
	postings::Verdict judge(postings::Row row) const;

private:
	static constexpr uint64 kDoubt = 1;

	void add(postings::Row row, bool is_certain);
	void put_in_order();

	ArenaVector<uint64> rows_; /* address << 1, with kDoubt */
};

} /* namespace vecext::inverted */
