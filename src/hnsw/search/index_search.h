/*
 * index_search.h: the state that the sources of one search (sources.h) share.
 */
#pragma once

#include "hnsw/recall/aim.h"
#include "hnsw/search/found_rows.h"

extern "C" {
#include "common/pg_prng.h"
}

namespace vecext::hnsw {

/* A few nodes whose rows have passed the filter. A walk among the matches starts from them. */
struct MatchingNodes {
	uint32 ids[8];
	uint32 count;

	void add(uint32 id)
	{
		if (count < lengthof(ids))
			ids[count++] = id;
	}
};

struct NodeSample {
	MatchingNodes met, drawn;
};

struct IndexSearch {
	/* Kept over queries. */
	IndexReader reader;
	candidates::Table *table; /* null in the planner */
	candidates::SearchStats *stats;
	uint32 ways; /* bit 1 << GraphWay: a batch ended that way */

	/* Of one query. */
	GraphQuery given;
	MetaPage meta; /* when it began, or when a later batch opened a source */
	GraphWay way;  /* of the last source */
	bool is_described;
	CurveKind curve;
	RecallAim aim;
	bool has_full_copy;
	bool is_counted;
	bool has_unpopular_answer; /* unpopular_nodes.h */
	bool has_far_matches;      /* a filtered walk has found its matches far from the query */
	candidates::SearchStats stats_before;
	NodeSample sample;

	/* Of one source. */
	PreparedQuery query;
	ScanProgress progress;
	LayerSearch layer;
	FoundRows found;
	PendingScanCounters pending_counters;
};

/* Whether the distances of a scan are those of the index's own values. The bounds of a full copy are about these. */
bool orders_by_index_values(const IndexReader &reader);
/* Whether a walk of the copy serves the kind of query and the settings. */
bool copy_serves(const IndexReader &reader);
/* Whether a full copy can give bounds for the query. */
bool can_bound_in_copy(const IndexSearch *search);

/* Readies the query for the copy, for pending rows and for exact distances. For a query that has no distance to
 * anything, any row is as good as another. */
void prepare_source(IndexSearch *search);
/* After that: for the codes of nodes, and for a beam on pages too. */
void prepare_codes_of_nodes(IndexSearch *search, const MetaPage &meta);
void prepare_beam(IndexSearch *search, const MetaPage &meta, uint32 ef);

/* Whether the effort follows a target of recall, and not a fixed ef. */
inline bool aims_at_recall(const IndexSearch &search)
{
	return search.aim.target.recall > 0 && search.aim.target.recall < 1;
}

/* Both change search->progress, for the next walk. The second is for a search whose effort came from a curve of the
 * copy, but which walks pages after all. */
void raise_effort(IndexSearch *search, uint32 ef);
void aim_at_pages(IndexSearch *search);

/* Notes that a source reads pages although a copy was expected. */
void leave_copy(IndexSearch *search);

/* After prepare_source(): fills NodeSample::drawn. The same statement always draws the same nodes. */
void draw_matches(IndexSearch *search);

/* After a walk on pages: by a few random nodes, which are the same for each query. */
bool are_most_nodes_beyond(IndexSearch *search, float distance);

/* Reads the chain of pending rows. */
PendingScan *read_pending(IndexSearch *search, const IndexState &state, PendingEffort effort, uint32 best,
						  bool is_filtered = false);

/* Moves these counters, and those of pending rows, to the search's SearchStats. */
void publish_counters(IndexSearch *search, SearchCounters &counters);

} /* namespace vecext::hnsw */
