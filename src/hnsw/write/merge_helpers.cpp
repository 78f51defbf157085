/*
 * merge_helpers.cpp: see merge_helpers.h. Helpers are processes, because threads may not read shared buffers.
 */
#include "hnsw/write/merge_helpers.h"

#include <sys/resource.h>
#include <unistd.h>

extern "C" {
#include "access/relation.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "optimizer/cost.h"
#include "pgstat.h"
#include "storage/dsm.h"
#include "storage/ipc.h"
#include "utils/snapmgr.h"

PGDLLEXPORT void vecext_merge_helper_main(Datum argument);
}

#include "hnsw/pages/pending.h"
#include "pages/merge_job.h"
#include "workers/process.h"

namespace vecext::hnsw {

namespace {

/* More than the default pending_limit, so that merges which keep up with inserts start no processes. */
constexpr uint64 kFewestRowsForHelpers = 5000;

/* What the writer and each helper count against maintenance_work_mem. */
constexpr int kKilobytesPerProcess = 8 * 1024;

constexpr long kMostIdleMilliseconds = 10000;

/* In bgw_extra. */
struct HelperOrder {
	Oid database;
	dsm_handle board;
	uint32 number;
	bool nice; /* as the writer is, which may have to wait for a page that a helper reads */
};

dsm_segment *team_segment;

JobBoard *board_in(dsm_segment *segment)
{
	return static_cast<JobBoard *>(dsm_segment_address(segment));
}

/* ---- the writer's side ---- */

void end_team(dsm_segment *segment, Datum)
{
	board_in(segment)->close();
	team_segment = nullptr;
}

bool is_worth_helpers(Relation index)
{
	const MetaPage meta = read_meta(index);
	return pending_rows(index, meta.state, meta.format) >= kFewestRowsForHelpers && !pages::is_ours_alone(index);
}

int allowed_helpers()
{
	return std::min({max_parallel_maintenance_workers, max_parallel_workers,
					 static_cast<int>(sysconf(_SC_NPROCESSORS_ONLN)) - 1,
					 maintenance_work_mem / kKilobytesPerProcess - 1, static_cast<int>(kMostHelpers)});
}

/* Null if there is no room, as in a container whose /dev/shm is full. A merge must not fail for that.
 * A failed dsm_create() holds no lock, but leaves a descriptor with its resource owner. */
dsm_segment *create_board()
{
	MemoryContext context = CurrentMemoryContext;
	const uint32 interrupts_held = InterruptHoldoffCount, cancels_held = QueryCancelHoldoffCount;
	ResourceOwner caller = CurrentResourceOwner, owner = ResourceOwnerCreate(caller, "hnsw merge helpers");
	dsm_segment *volatile segment = nullptr;
	CurrentResourceOwner = owner;
	PG_TRY();
	{
		segment = dsm_create(sizeof(JobBoard), DSM_CREATE_NULL_IF_MAXSEGMENTS);
	}
	PG_CATCH();
	{
		CurrentResourceOwner = caller;
		const int code = geterrcode();
		if (code != ERRCODE_DISK_FULL && code != ERRCODE_OUT_OF_MEMORY)
			PG_RE_THROW();
		InterruptHoldoffCount = interrupts_held;
		QueryCancelHoldoffCount = cancels_held;
		MemoryContextSwitchTo(context);
		FlushErrorState();
		ResourceOwnerRelease(owner, RESOURCE_RELEASE_BEFORE_LOCKS, false, false);
	}
	PG_END_TRY();
	CurrentResourceOwner = caller;
	return segment;
}

bool start_helper(uint32 number)
{
	const bool nice = getpriority(PRIO_PROCESS, 0) > getpriority(PRIO_PROCESS, static_cast<id_t>(PostmasterPid));
	const HelperOrder order = {MyDatabaseId, dsm_segment_handle(team_segment), number, nice};
	return workers::start_helper("vecext_merge_helper_main", std::as_bytes(std::span(&order, 1)));
}

/* ---- a helper's side ---- */

/* False if the time passed without a reason to wake. */
bool sleep_until_woken()
{
	const int events =
		WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, kMostIdleMilliseconds, PG_WAIT_EXTENSION);
	ResetLatch(MyLatch);
	CHECK_FOR_INTERRUPTS();
	return (events & WL_LATCH_SET) != 0;
}

void do_jobs(JobBoard &board, uint32 helper, uint64 turn, NeighbourSearch &search)
{
	for (SearchJob job = {};;) {
		CHECK_FOR_INTERRUPTS();
		if (!board.claim(turn, &job)) {
			board.wake_me(helper);
			if (board.turn().number != turn)
				return;
			if (!board.claim(turn, &job)) {
				sleep_until_woken();
				continue;
			}
		}
		do_search_job(board, job, search);
		MemoryContextReset(CurrentMemoryContext);
	}
}

void search_for_turn(JobBoard &board, uint32 helper, uint64 turn, Relation index)
{
	MemoryContext context = CurrentMemoryContext;
	const MetaPage meta = read_meta(index);
	const IndexHandle *handle = copy_handle(cached_handle(index, meta), context);
	pg::refit_recent_buffers(index);
	NeighbourSearch search = {};
	search.init(index, handle, meta, context);
	search.count_deleted();
	MemoryContextSwitchTo(AllocSetContextCreate(context, "hnsw merge helper row", ALLOCSET_DEFAULT_SIZES));
	do_jobs(board, helper, turn, search);
	MemoryContextSwitchTo(context);
}

/* One transaction. It does not queue for the index behind DDL, which waits for the writer. */
void serve_turn(JobBoard &board, uint32 helper, const MergeTurn &turn)
{
	SetCurrentStatementStartTimestamp();
	StartTransactionCommand();
	pgstat_report_activity(STATE_RUNNING, "searching for neighbours of pending rows of an hnsw index");
	const bool locked = ConditionalLockRelationOid(turn.index, AccessShareLock);
	Relation index = locked ? try_relation_open(turn.index, NoLock) : nullptr;
	if (index != nullptr) {
		/* That of the catalogs would hold back VACUUM. */
		InvalidateCatalogSnapshot();
		if (pg::relation_file_number(index) == turn.file && board.turn().number == turn.number)
			search_for_turn(board, helper, turn.number, index);
		relation_close(index, NoLock);
	}
	CommitTransactionCommand();
	pgstat_report_activity(STATE_IDLE, nullptr);
}

void serve_turns(JobBoard &board, const HelperOrder &order)
{
	bool has_priority = !order.nice;
	for (uint64 served = 0;;) {
		has_priority = has_priority || workers::lower_own_priority();
		board.wake_me(order.number);
		const MergeTurn turn = board.turn();
		if (board.is_closed())
			return;
		if (turn.number > served) {
			serve_turn(board, order.number, turn);
			served = turn.number;
		} else if (!sleep_until_woken()) {
			board.close();
		}
	}
}

} /* namespace */

bool call_helpers(Relation index)
{
	if (team_segment != nullptr && board_in(team_segment)->is_closed())
		dismiss_helpers();
	if (team_segment != nullptr || !is_worth_helpers(index))
		return false;
	const int helpers = allowed_helpers();
	dsm_segment *segment = helpers > 0 ? create_board() : nullptr;
	if (segment == nullptr)
		return false;
	board_in(segment)->init(helpers);
	on_dsm_detach(segment, end_team, 0);
	team_segment = segment;
	int started = 0;
	while (started < helpers && start_helper(started))
		started++;
	if (started == 0)
		dismiss_helpers();
	return started > 0;
}

void keep_helpers()
{
	dsm_pin_mapping(team_segment);
}

void dismiss_helpers()
{
	if (team_segment != nullptr)
		dsm_detach(team_segment);
}

JobBoard *board_of_helpers()
{
	return team_segment != nullptr ? board_in(team_segment) : nullptr;
}

void do_search_job(JobBoard &board, const SearchJob &job, NeighbourSearch &search)
{
	Shortlist shortlist = {};
	make_shortlist(search, job.entry, &shortlist);
	board.deliver(job, shortlist);
}

} /* namespace vecext::hnsw */

void vecext_merge_helper_main(Datum ticket)
{
	using namespace vecext::hnsw;
	HelperOrder order = {};
	memcpy(&order, MyBgworkerEntry->bgw_extra, sizeof order);
	vecext::workers::begin_process();
	if (!vecext::workers::occupy_slot(DatumGetUInt32(ticket)))
		proc_exit(0);
	/* The merge may be over by now. */
	dsm_segment *segment = dsm_attach(order.board);
	if (segment != nullptr && !board_in(segment)->is_closed()) {
		vecext::workers::connect_to_database(order.database);
		serve_turns(*board_in(segment), order);
	}
	proc_exit(0);
}
