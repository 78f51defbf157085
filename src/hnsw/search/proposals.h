/*
 * proposals.h: a search through the packed copy (hnsw/copy/README.md). The copy proposes nodes, and
 * their pages give the rows and the distances.
 *
 * It goes in rounds. Each walks to a greater rank and adds the rows of the nodes that can be among so
 * many nearest. Call it with IndexReader::context current. It keeps no pointer into the copy.
 */
#pragma once

#include "hnsw/copy/use.h"
#include "hnsw/search/found_rows.h"
#include "vecext/packed/walk.h"

namespace vecext::hnsw {

/* The very best scores are outliers, and say little about where the nearest rows end. */
constexpr uint32 kLeastRank = 10;

struct Proposals {
	GraphWay way = GraphWay::kOtherSearch;
	bool last = false; /* the last round has added all nodes that the walk measured */
	EntryRef source = {};
	packed::Query query = {};
	packed::Walk walk;
	VisitedSet nodes; /* a node may have had two records during the walk */
	uint32 rank = 0;
	uint32 proposed = 0; /* the first so many of walk.measured() */
	uint32 rejected = 0; /* of these, by ScanWants::filter */
	float horizon = 0;   /* the rows up to this distance are found */
	uint32 removals = 0; /* of records, before the walk began */

	bool goes_on() const { return way == GraphWay::kCopy && !last; }
};

/* Whether the distances of a scan are those of the index's own values. The bounds of a full copy are about these. */
bool orders_by_index_values(const IndexReader &reader);

/* Whether the copy serves the kind of query and the settings of a scan. */
bool copy_serves(const IndexReader &reader);

/* The first round, in a full copy. False if the search must read pages instead; proposals.way says why. */
bool propose_first(Proposals &proposals, const SharedCopy &copy, IndexReader &reader, const PreparedQuery &query,
				   ScanProgress &progress, FoundRows &found, SearchCounters &counters);

/* The next round, while goes_on(). After false, found.met has the rows that the copy led to. */
bool propose_more(Proposals &proposals, IndexReader &reader, const PreparedQuery &query, ScanProgress &progress,
				  FoundRows &found, SearchCounters &counters);

} /* namespace vecext::hnsw */
