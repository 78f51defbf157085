/*
 * job_board.cpp: see job_board.h.
 */
#include "hnsw/write/job_board.h"

extern "C" {
#include "miscadmin.h"
}

namespace vecext::hnsw {

void JobBoard::init(uint32 helpers)
{
	SpinLockInit(&lock_);
	window_ = (helpers + 1) * kRowsAheadPerProcess;
	closed_ = false;
	turns_ = 0;
	turn_ = {};
	std::fill_n(sleepers_, kMostHelpers, nullptr);
}

void JobBoard::wake_helpers()
{
	Latch *latches[kMostHelpers];
	SpinLockAcquire(&lock_);
	std::copy_n(sleepers_, kMostHelpers, latches);
	std::fill_n(sleepers_, kMostHelpers, nullptr);
	SpinLockRelease(&lock_);
	for (Latch *latch : latches)
		if (latch != nullptr)
			SetLatch(latch);
}

void JobBoard::close()
{
	SpinLockAcquire(&lock_);
	closed_ = true;
	turn_.number = 0;
	SpinLockRelease(&lock_);
	wake_helpers();
}

bool JobBoard::is_closed()
{
	SpinLockAcquire(&lock_);
	const bool closed = closed_;
	SpinLockRelease(&lock_);
	return closed;
}

/* ---- the writer ---- */

uint64 JobBoard::begin_turn(Relation index)
{
	const MergeTurn turn = {++turns_, RelationGetRelid(index), pg::relation_file_number(index)};
	SpinLockAcquire(&lock_);
	turn_ = turn;
	inserting_ = next_claim_ = posted_end_ = 0;
	for (Slot &slot : std::span(slots_, window_))
		slot.row_number = kNoRow;
	SpinLockRelease(&lock_);
	wake_helpers();
	return turn.number;
}

void JobBoard::end_turn()
{
	SpinLockAcquire(&lock_);
	turn_.number = 0;
	SpinLockRelease(&lock_);
	wake_helpers();
}

void JobBoard::post(uint64 row_number, const PendingEntry &entry)
{
	SpinLockAcquire(&lock_);
	Slot &slot = slot_for(row_number);
	slot.row_number = row_number;
	slot.done = false;
	slot.entry = entry;
	if (next_claim_ >= posted_end_)
		next_claim_ = row_number;
	posted_end_ = row_number + 1;
	/* Waking a helper is a system call, which one job is not worth. */
	const bool enough = posted_end_ - next_claim_ >= window_ / 2;
	SpinLockRelease(&lock_);
	if (enough)
		wake_helpers();
}

JobBoard::Answer JobBoard::collect(uint64 row_number, Shortlist *shortlist, uint64 *seen_until)
{
	Answer answer = Answer::kNone;
	SpinLockAcquire(&lock_);
	const Slot &slot = slot_for(row_number);
	inserting_ = row_number;
	if (row_number >= next_claim_)
		next_claim_ = row_number + 1;
	else if (slot.row_number == row_number)
		answer = slot.done ? Answer::kDone : Answer::kClaimed;
	if (answer == Answer::kDone) {
		*shortlist = slot.shortlist;
		*seen_until = slot.seen_until;
	}
	SpinLockRelease(&lock_);
	return answer;
}

/* ---- helpers ---- */

void JobBoard::wake_me(uint32 helper)
{
	SpinLockAcquire(&lock_);
	sleepers_[helper] = MyLatch;
	SpinLockRelease(&lock_);
}

MergeTurn JobBoard::turn()
{
	SpinLockAcquire(&lock_);
	const MergeTurn turn = turn_;
	SpinLockRelease(&lock_);
	return turn;
}

bool JobBoard::claim(uint64 turn, SearchJob *job)
{
	bool claimed = false;
	SpinLockAcquire(&lock_);
	for (; !claimed && turn == turn_.number && next_claim_ < posted_end_; next_claim_++) {
		Slot &slot = slot_for(next_claim_);
		claimed = slot.row_number == next_claim_; /* rows that died were not posted */
		if (claimed) {
			slot.seen_until = inserting_;
			*job = {turn, next_claim_, slot.entry};
		}
	}
	SpinLockRelease(&lock_);
	return claimed;
}

void JobBoard::deliver(const SearchJob &job, const Shortlist &shortlist)
{
	SpinLockAcquire(&lock_);
	Slot &slot = slot_for(job.row_number);
	if (job.turn == turn_.number && slot.row_number == job.row_number) {
		slot.shortlist = shortlist;
		slot.done = true;
	}
	SpinLockRelease(&lock_);
}

} /* namespace vecext::hnsw */
