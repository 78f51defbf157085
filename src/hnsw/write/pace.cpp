/*
 * pace.cpp: see pace.h.
 */
#include <utility>

#include "hnsw/write/pace.h"

extern "C" {
#include "replication/walsender.h"
#include "replication/walsender_private.h"
}

#include "hnsw/copy/use.h"
#include "hnsw/pages/pending.h"
#include "hnsw/write/merge.h"
#include "hnsw/write/merge_plan.h"
#include "pg/injection.h"
#include "workers/worker.h"

namespace vecext::hnsw {

namespace {

/* Beyond this many times the limit, rows are inserted no faster than they are merged. */
constexpr uint64 kHardCapFactor = 32;

/* Until fewer rows are pending than our own made it, or it is our turn to merge some. Who
 * waited for the lock itself could run into lock_timeout, or wait for VACUUM. A bulk merge shows no progress for
 * seconds, so it only slows inserts down, until twice the `most` rows wait. */
void wait_at_cap(Relation index, uint64 pending, uint64 most)
{
	constexpr long kNapMilliseconds = 5;
	while (!ConditionalLockPage(index, kGraphLock, ExclusiveLock)) {
		if (vacuum_goes_on(index))
			return;
		if (pending < 2 * most && pages::is_held_by_another(index, kBulkMergeLock)) {
			if (pending % kRowsPerInserter == 0)
				nap(kNapMilliseconds);
			return;
		}
		nap(kNapMilliseconds);
		if (count_pending(index) < pending)
			return;
	}
	merge_pending_locked(index, kRowsPerInserter);
	UnlockPage(index, kGraphLock, ExclusiveLock);
}

/* Pending rows hold their vectors, and the file keeps that room. In an index without vectors it would be most
 * of the file, so there the default lets only a share of the graph wait. */
uint64 most_pending(Relation index, const MetaPage &meta)
{
	constexpr uint64 kNodesPerPendingRow = 16;
	const uint64 limit = option_pending_limit(index, meta.format.pending_bits != 0);
	if (!meta.format.exact_in_heap() || options_of(index).pending_limit != kPendingLimitAuto)
		return limit * kHardCapFactor;
	return Min(Max(meta.state.node_count / kNodesPerPendingRow, 2 * limit), limit * kHardCapFactor);
}

/* In milliseconds. A search takes about as long for 6,000 pending rows as for the graph. */
double delay_of_row(Relation index, uint64 pending)
{
	constexpr double kLongestDelay = 5;
	const uint64 undelayed = TEST_SETTING("undelayed_rows", 6144);
	if (pending <= undelayed || options_of(index).pending_limit != kPendingLimitAuto || !is_being_searched(index))
		return 0;
	const double excess = Min(static_cast<double>(pending - undelayed) / static_cast<double>(undelayed), 1.0);
	return kLongestDelay * excess * excess;
}

/* Delays add up until they are worth a sleep. Sleeping helps only while somebody merges, or builds the copy that
 * merges use. VACUUM and hnsw_check() can hold the graph for hours without doing either. */
void spend_delay(Relation index, double milliseconds)
{
	constexpr long kMillisecondsAtOnce = 10;
	static double owed;
	owed += milliseconds;
	if (owed < kMillisecondsAtOnce)
		return;
	owed -= kMillisecondsAtOnce;
	if (ConditionalLockPage(index, kGraphLock, ExclusiveLock)) {
		merge_pending_locked(index, PG_UINT64_MAX,
							 TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsAtOnce));
		UnlockPage(index, kGraphLock, ExclusiveLock);
	} else if (pages::is_held_by_another(index, kProgressLock)) {
		PAUSE_POINT("delay");
		nap(kMillisecondsAtOnce);
	}
}

/* The count includes the holder. */
bool is_graph_awaited(Relation index)
{
	LOCKTAG tag;
	SET_LOCKTAG_PAGE(tag, MyDatabaseId, RelationGetRelid(index), kGraphLock);
	return LockWaiterCount(&tag) > 1;
}

/* The primary does not learn of a standby's searches. */
bool may_have_standby()
{
	return WalSndCtl != nullptr && std::ranges::any_of(std::span(&WalSndCtl->walsnds[0], max_wal_senders),
													   [](const WalSnd &sender) { return sender.pid != 0; });
}

} /* namespace */

/* The first merge fixes the centre. Searches cannot use the codes of the rows that came before it, so those are merged
 * at once. Where nodes get copies of the pending values, the file would keep the room of the backlog. */
bool gathers_rows(Relation index, const MetaPage &meta, uint64 pending)
{
	if (options_of(index).pending_limit != kPendingLimitAuto || !meta.format.values_apart() ||
		std::cmp_less(meta.state.node_count, option_pending_limit(index, true)) || is_being_searched(index) ||
		may_have_standby())
		return false;
	const uint64 goal = rows_worth_a_plan(index, meta, *cached_handle(index, meta), most_pending(index, meta) / 2);
	return pending < goal || (goal > 0 && pages::is_held_by_another(index, kBulkMergeLock));
}

void keep_pace(Relation index, const MetaPage &meta, uint64 pending)
{
	if (const uint64 most = most_pending(index, meta); pending >= most)
		wait_at_cap(index, pending, most);
	spend_delay(index, delay_of_row(index, pending));
}

bool make_way_if_starved(Relation index)
{
	const bool makes_way =
		workers::is_worker_starved() && (delay_of_row(index, count_pending(index)) > 0 || is_graph_awaited(index));
	if (makes_way)
		workers::ask_for_successor();
	return makes_way;
}

} /* namespace vecext::hnsw */
