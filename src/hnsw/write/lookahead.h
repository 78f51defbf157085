/*
 * lookahead.h: the writer's part in a merge with helpers (merge_helpers.h).
 *
 * It reads the pending chain some rows ahead of the merge and posts them as jobs. A search that is
 * made ahead cannot meet the rows between, so the writer keeps these and adds the near ones to the
 * shortlist. Rows of one window are therefore linked to each other as in a merge without helpers.
 *
 * The caller holds kGraphLock from begin() to end().
 */
#pragma once

#include "hnsw/write/job_board.h"
#include "hnsw/write/pending_copy.h"

namespace vecext::hnsw {

class Lookahead {
public:
	/* Begins a turn at the head of the chain. Memory comes from the current context. */
	void begin(JobBoard &board, NeighbourSearch &search, BlockNumber head);
	void end();

	/* Posts the rows of the window that begins with this one. Call it for every entry, in their order. */
	void move_to(uint64 row_number);

	/* The shortlist of the row that was moved to, valid until the next call. Null if the writer has to search
	 * itself. While a helper is busy with the row, this does later jobs, in the current context. */
	const Shortlist *shortlist_for(uint64 row_number, const Value &value);

	/* The row has become a node. */
	void note_node(uint64 row_number, uint32 id, const IndexedValue &value);

	/* Rows of this turn that had a shortlist. */
	uint64 shortlisted() const { return shortlisted_; }

private:
	struct RecentNode {
		uint64 row_number;
		uint32 id;
		Value value; /* its data is null until there is a node */
	};

	void add_recent_nodes(uint64 seen_until, const Value &value);

	JobBoard *board_;
	NeighbourSearch *search_;
	MemoryContext context_;
	uint64 turn_;
	uint64 shortlisted_;
	PendingCopy page_; /* that rows are posted from */
	uint32 posted_;    /* of its entries */
	RecentNode recent_[kMostRowsAhead];
	Shortlist shortlist_;
};

} /* namespace vecext::hnsw */
