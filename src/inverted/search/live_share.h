/*
 * live_share.h: how many of some entries a snapshot sees.
 *
 * An update leaves a dead entry until VACUUM comes, so a few busy rows can make a rare term look common.
 * A sample of the term's entries shows that. It is the same each time, as long as the entries are.
 */
#pragma once

#include "inverted/pages/segment_reader.h"
#include "pg/heap_reader.h"

namespace vecext::inverted {

/* Whether the visibility map has every page. It says no for a table whose map takes longer than a sample. */
bool is_all_visible(Relation heap);

/* An error may jump over it. */
class RowVisibility {
public:
	RowVisibility(Relation heap, Snapshot snapshot);
	void close();

	bool sees(postings::RowEntry entry);

private:
	pg::HeapReader rows_;
	TupleTableSlot *slot_;
	Buffer map_ = InvalidBuffer;
};

struct PendingEntry {
	postings::RowEntry row;
	uint32 length; /* of a text */
};

/* The entries that have a key, or all entries. */
struct EntryGroup {
	const uint32 *key;           /* or null */
	uint32 stored[kMaxSegments]; /* in each segment, with removed ones */
	std::span<const PendingEntry> pending;
};

struct LiveShare {
	double entries;
	double tokens; /* it differs only in the group of all texts, if the dead ones are clearly longer or shorter */
};

struct LiveSampler {
	SegmentReader *reader;
	const MetaPage *meta;
	RowVisibility *table;
	double importance; /* the index's share of the entries of all partitions */

	/* Estimates the visible share of the entries that have elements and are not removed. `usual` is the share
	 * among all entries, or 0 if that is unknown. It is the result unless the sample contradicts it. */
	Result<LiveShare> live_share(const EntryGroup &group, double usual) const;
};

} /* namespace vecext::inverted */
