/*
 * copy_walk.h: the part of a scan that walks the packed copy (hnsw/copy/README.md). Pages give the rows.
 *
 * It goes in rounds, each to a greater rank. A full copy measures the nodes itself, and a round adds the rows of those
 * that can be among so many nearest. A lean copy only chooses the nodes, and each step scores one on its page.
 *
 * It keeps no pointer into the copy between calls.
 */
#pragma once

#include "hnsw/search/index_search.h"
#include "vecext/packed/walk.h"

namespace vecext::hnsw {

class CopyWalk {
public:
	/* Each runs a round. False if the scan must read pages instead; IndexSearch::way says why. */
	bool begin(IndexSearch *search);
	bool resume(const candidates::Demand &demand);
	bool walk_to_rank(uint32 rank);

	/* Chooses the rank of the next round. False if there is none. */
	bool raise_rank(const candidates::Demand &demand);

	/* What the rounds so far have settled. */
	candidates::BatchEnd settled() const;
	/* Twins that wait for a later round lie no nearer, though they may lie within the horizon. */
	float waiting_twins() const { return waiting_twins_; }
	uint32 rank() const { return rank_; }
	/* See Effort::progress. */
	double progress();
	/* Nodes whose only row has failed the filter. */
	uint32 rejected() const { return rejected_; }
	std::span<const packed::Measured> measured() { return walk_.measured(); }

private:
	static constexpr size_t kTogether = 16; /* nodes whose memory is prefetched at once */

	static float score_on_page(void *state, uint32 node, uint32 next);
	static float peek_on_page(void *state, uint32 node);
	bool may_be_far();
	bool needs_scan(const packed::Graph &graph, uint32 nearest_rank);
	bool run_round(const SharedCopy &copy, uint32 ef);
	GraphWay settle(const SharedCopy &copy, uint32 ef);
	void enter_by_codes(const packed::Graph &graph, const packed::EndRule &rule);
	bool collect_nearest();
	float bound_at_rank(uint32 rank);
	float reach_of_results();
	void note_waiting_twins();
	uint32 apply_filter(std::span<const packed::Measured> nodes, uint32 *passed);
	uint32 measure_results(std::span<packed::Measured> nodes, uint32 failed, uint32 passed);
	bool add_result(const packed::Measured &node);
	void collect(std::span<packed::Measured> nodes);

	IndexSearch *search_ = nullptr;
	EntryRef source_ = {};
	uint32 removals_ = 0; /* of records, before the walk began */
	bool is_lean_ = false;
	packed::Query query_ = {};
	packed::Walk walk_;
	VisitedSet nodes_ = {}; /* a node may have had two records during the walk */
	uint32 rank_ = 0;
	bool is_last_ = false;     /* this round adds all nodes that the walk has measured */
	bool scans_codes_ = false; /* see unpopular_nodes.h */
	uint32 entered_ = 0;       /* records that the last such scan sought */
	uint32 counted_steps_ = 0;
	uint64 counted_estimates_ = 0;

	/* In a full copy. */
	uint32 collected_ = 0; /* the first so many of measured() */
	uint32 rejected_ = 0;
	float horizon_ = kNoRange;        /* the rows up to this distance are found, but those of waiting twins */
	float results_reach_ = -kNoRange; /* nodes that can lie within it go straight to the table */
	bool has_met_invisible_ = false;
	float waiting_twins_ = kNoRange;
	uint64 rows_before_twins_ = PG_UINT64_MAX; /* found rows that are surely no farther than those */

	/* In a lean copy: nodes that lie too near to the query for their codes (near_copies.h). */
	uint32 blurred_ = 0;
};

} /* namespace vecext::hnsw */
