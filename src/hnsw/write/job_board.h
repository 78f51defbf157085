/*
 * job_board.h: where the writer of a graph posts pending rows, and its helpers leave shortlists.
 *
 * The board lies in dynamic shared memory, under one spinlock. No other lock is taken under it. Rows go
 * by their number in the pending chain. Jobs last for one turn, in which the writer holds kGraphLock.
 * So no node is freed between a search and the use of its result.
 *
 * The writer never waits here. If a helper is slow or gone, the writer does the job again.
 */
#pragma once

#include "hnsw/write/shortlist.h"

extern "C" {
#include "storage/latch.h"
#include "storage/spin.h"
}

namespace vecext::hnsw {

constexpr uint32 kRowsAheadPerProcess = 8;
constexpr uint32 kMostHelpers = kMostRowsAhead / kRowsAheadPerProcess - 1;

struct MergeTurn {
	uint64 number; /* 0 between turns */
	Oid index;
	Oid file; /* of the index */
};

struct SearchJob {
	uint64 turn;
	uint64 row_number;
	PendingEntry entry;
};

class JobBoard {
public:
	void init(uint32 helpers);

	/* Tells the helpers to exit. */
	void close();
	bool is_closed();

	/* ---- for the writer ---- */

	/* How many rows can be posted at a time, including the one that is being inserted. */
	uint32 window() const { return window_; }

	/* Returns the number of the turn. */
	uint64 begin_turn(Relation index);
	void end_turn();

	/* Rows are posted in their order. This one takes the place of the row one window before it. */
	void post(uint64 row_number, const PendingEntry &entry);

	enum class Answer {
		kNone,    /* nobody has claimed the row, and nobody will */
		kClaimed, /* somebody is searching */
		kDone,
	};
	/* Asks for a row's shortlist, once all rows before it are inserted. With kDone, the search saw the
	 * nodes of all rows before *seen_until. */
	Answer collect(uint64 row_number, Shortlist *shortlist, uint64 *seen_until);

	/* ---- for helpers; the writer may claim and deliver, too ---- */

	/* This process's latch is set when the turn changes or several jobs wait, or the board is closed.
	 * That happens once. Call it before looking at the board. */
	void wake_me(uint32 helper);

	MergeTurn turn();

	/* Takes the first job that waits. False if there is none in that turn. */
	bool claim(uint64 turn, SearchJob *job);

	/* Does nothing if it comes too late. */
	void deliver(const SearchJob &job, const Shortlist &shortlist);

private:
	struct Slot {
		uint64 row_number;
		uint64 seen_until;
		bool done;
		PendingEntry entry;
		Shortlist shortlist;
	};
	static constexpr uint64 kNoRow = PG_UINT64_MAX;

	Slot &slot_for(uint64 row_number) { return slots_[row_number % window_]; }
	void wake_helpers();

	slock_t lock_;
	uint32 window_;
	bool closed_;
	uint64 turns_;
	MergeTurn turn_;
	uint64 inserting_;  /* the row that the writer has come to */
	uint64 next_claim_; /* jobs wait from this row on */
	uint64 posted_end_; /* and before this one */
	Latch *sleepers_[kMostHelpers];
	Slot slots_[kMostRowsAhead];
};

} /* namespace vecext::hnsw */
