/*
 * retry.h: how a search copes with VACUUM and merges, which do not wait for it.
 */
#pragma once

#include "inverted/pages/pages.h"
#include "pages/locks.h"

extern "C" {
#include "access/xlog.h"
#include "utils/snapmgr.h"
}

namespace vecext::inverted {

/* VACUUM may give a candidate's place to a new row, which other snapshots could see. */
inline void check_search_snapshot(Snapshot snapshot)
{
	if (!IsMVCCSnapshot(snapshot))
		elog(ERROR, "non-MVCC snapshots are not supported with inverted");
}

/* `status` is the result of a read that began with `meta`. While a merge is to blame for its failure,
 * this renews `meta` and calls `read`, which returns a Status. Other failures raise an error. */
template <class Read> void retry_after_merges(Relation index, MetaPage &meta, Status status, Read read)
{
	/* The lock keeps merges out, but it may have to wait for a long one. Replay does not take it. */
	constexpr uint64 kAttemptsWithoutLock = 8;
	for (uint64 attempt = 1; !status.is_ok(); attempt++) {
		if (!postings::is_missing_page(status) || !is_outdated(index, meta))
			raise_if_damaged(index, status);
		CHECK_FOR_INTERRUPTS();
		const bool locks = attempt > kAttemptsWithoutLock && !RecoveryInProgress();
		if (locks)
			pages::lock_writer_after_vacuum(index, ShareLock);
		meta = read_meta(index);
		status = read();
		if (locks)
			UnlockPage(index, pages::kWriterLock, ShareLock);
	}
}

} /* namespace vecext::inverted */
