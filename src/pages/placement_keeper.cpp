/*
 * placement_keeper.cpp: see placement_keeper.h.
 */
#include <algorithm>
#include <tuple>

#include "pages/placement_keeper.h"

extern "C" {
#include "access/heapam.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "access/xlogrecovery.h"
#include "catalog/pg_database.h"
#include "pgstat.h"
#include "postmaster/bgworker.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "tcop/tcopprot.h"
#include "utils/memutils.h"

PGDLLEXPORT void vecext_placement_keeper_main(Datum argument);
}

#include "pages/loader.h"
#include "pages/placed_files.h"
#include "pg/storage/buffer_pool.h"

namespace vecext::pages {

namespace {

/* Milliseconds. */
constexpr int kNapWhileEvicting = 20, kNapWhileIdle = 250;
constexpr int kBetweenRounds = 500;    /* of visits, however often sessions ask */
constexpr int kBetweenReviews = 30000; /* for growth, busy indexes and what a standby has replayed */
constexpr int kBeforeResigning = 5000;
constexpr int kWithoutSlot = 30000; /* the keeper itself may have the only one that is left */

constexpr int kInvalidDatabase = -2; /* the connection limit of one whose DROP was interrupted */

bool is_library_preloaded;

struct Keeper {
	List *round = NIL; /* databases that the loader has yet to visit */
	BackgroundWorkerHandle *loader = nullptr;
	TimestampTz no_slot_since = 0;
	TimestampTz last_round = 0, last_review = GetCurrentTimestamp();
	XLogRecPtr reviewed_wal = InvalidXLogRecPtr;
	uint64 clock = 0, refreshed_clock = 0;
	bool has_turned_during_visits = false; /* the clock; it may have evicted what the loader had just read */
	bool is_standby = RecoveryInProgress();
};

bool has_passed(TimestampTz since, int milliseconds)
{
	return std::abs(GetCurrentTimestamp() - since) >= int64{milliseconds} * 1000;
}

/* Frees the list. */
void request_visits_to(List *databases)
{
	for (int i = 0; i < list_length(databases); i++)
		request_visit(list_nth_oid(databases, i));
	list_free(databases);
}

/* ---- pinned pages ---- */

struct PinnedFile {
	pg::RelationFile file;
	BlockNumber blocks, found;
	bool was_loaded;
	BlockNumber end = 0;
	uint64 filter = 0;
};

bool is_before(const PinnedFile &a, const PinnedFile &b)
{
	return std::tie(a.file.number, a.file.database, a.file.tablespace) <
		   std::tie(b.file.number, b.file.database, b.file.tablespace);
}

PinnedFile *find_pinned(std::span<PinnedFile> sorted, const pg::RelationFile &file)
{
	const auto found = std::lower_bound(sorted.begin(), sorted.end(), PinnedFile{file, 0, 0, false}, is_before);
	return found != sorted.end() && pg::is_same_file(found->file, file) ? &*found : nullptr;
}

std::span<PinnedFile> sorted_pinned_files()
{
	static auto *files = static_cast<PinnedFile *>(palloc(sizeof(PinnedFile) * kMostPlacedFiles));
	size_t count = 0;
	change_placed_files([&](PlacedFiles &list) {
		for (const PlacedFile &placed : list.all())
			if (placed.pinned > 0)
				files[count++] = {placed.file,       placed.pinned, 0, placed.state == LoadState::kLoaded,
								  placed.pinned_end, placed.filter};
	});
	std::sort(files, files + count, is_before);
	return {files, count};
}

/* A burst of reads can turn the clock five times during a nap. The loader then brings the pages back. */
void refresh_pinned_pages()
{
	const std::span<PinnedFile> files = sorted_pinned_files();
	for (Buffer buffer = 1; buffer <= NBuffers && !files.empty(); buffer++) {
		const pg::FilePage page = pg::page_in_buffer(buffer);
		PinnedFile *pinned = page.fork == MAIN_FORKNUM ? find_pinned(files, page.file) : nullptr;
		if (pinned != nullptr && page.block < pinned->end && is_placed_page(BufferGetPage(buffer), pinned->filter)) {
			pg::evict_last(buffer, page);
			pinned->found++;
		}
	}
	List *databases = NIL;
	change_placed_files([&](PlacedFiles &list) {
		for (PlacedFile &placed : list.all()) {
			const PinnedFile *pinned = find_pinned(files, placed.file);
			if (pinned != nullptr && pinned->was_loaded && pinned->found < pinned->blocks &&
				placed.state == LoadState::kLoaded) {
				placed.state = LoadState::kDue;
				databases = list_append_unique_oid(databases, placed.file.database);
			}
		}
	});
	request_visits_to(databases);
}

/* True if buffers were evicted since the last call. */
bool follow_clock(Keeper &keeper)
{
	const uint64 before = keeper.clock;
	keeper.clock = pg::clock_position();
	const bool has_turned = keeper.clock - keeper.refreshed_clock >= static_cast<uint64>(NBuffers);
	const bool is_visiting = keeper.loader != nullptr || keeper.round != NIL;
	if (has_turned || (keeper.has_turned_during_visits && !is_visiting)) {
		keeper.has_turned_during_visits = is_visiting;
		keeper.refreshed_clock = keeper.clock;
		refresh_pinned_pages();
	}
	return keeper.clock != before;
}

/* Less room applies at once, also to indexes that the loader cannot lock. Visits hand out more room. */
void follow_pinned_memory()
{
	const BlockNumber room = pinned_room_by_setting();
	if (placed_files()->pinned_room == room)
		return;
	List *databases = NIL;
	BlockNumber left = room, released = 0;
	change_placed_files([&](PlacedFiles &list) {
		list.pinned_room = room;
		for (PlacedFile &placed : list.all()) {
			const BlockNumber kept = Min(placed.pinned, left);
			released += placed.pinned - kept;
			left -= kept;
			if (kept < placed.pinned) /* the visit makes it exact */
				placed.pinned_end = uint64{placed.pinned_end} * kept / placed.pinned;
			placed.pinned = kept;
			if (placed.placement == Placement::kPinned)
				databases = list_append_unique_oid(databases, placed.file.database);
		}
	});
	if (released > 0)
		ereport(LOG,
				(errmsg("pinned indexes exceed vecext.pinned_memory: %u pages are no longer kept in shared buffers",
						released)));
	request_visits_to(databases);
}

/* ---- visits ---- */

/* A visit to a template would delay CREATE DATABASE, so only a session there can ask for one. */
bool gets_visit(const FormData_pg_database &database, const VisitRequests &requests)
{
	if (!database.datallowconn || database.datconnlimit == kInvalidDatabase)
		return false;
	return (requests.everywhere && !database.datistemplate) ||
		   std::count(requests.databases, requests.databases + requests.count, database.oid) > 0;
}

/* Also forgets the files of dropped databases. */
List *databases_to_visit(const VisitRequests &requests)
{
	List *existing = NIL, *chosen = NIL;
	MemoryContext lasting = CurrentMemoryContext;
	StartTransactionCommand();
	Relation catalog = table_open(DatabaseRelationId, AccessShareLock);
	TableScanDesc scan = table_beginscan_catalog(catalog, 0, nullptr);
	while (HeapTuple row = heap_getnext(scan, ForwardScanDirection)) {
		const auto *database = reinterpret_cast<Form_pg_database>(GETSTRUCT(row));
		existing = lappend_oid(existing, database->oid);
		MemoryContext transaction = MemoryContextSwitchTo(lasting);
		if (gets_visit(*database, requests))
			chosen = lappend_oid(chosen, database->oid);
		MemoryContextSwitchTo(transaction);
	}
	table_endscan(scan);
	table_close(catalog, AccessShareLock);
	change_placed_files([&](PlacedFiles &list) {
		const auto is_gone = [&](const PlacedFile &placed) { return !list_member_oid(existing, placed.file.database); };
		list.count = std::remove_if(list.files, list.files + list.count, is_gone) - list.files;
	});
	CommitTransactionCommand();
	MemoryContextSwitchTo(lasting);
	return chosen;
}

/* An error ends the loader. Its index is not tried again, so that the others get their turn. */
void reap_loader(Keeper &keeper)
{
	pid_t pid = 0;
	if (keeper.loader == nullptr || GetBackgroundWorkerPid(keeper.loader, &pid) != BGWH_STOPPED)
		return;
	pfree(keeper.loader);
	keeper.loader = nullptr;
	Oid database = InvalidOid;
	change_placed_files([&](PlacedFiles &list) {
		for (PlacedFile &placed : list.all())
			if (placed.state == LoadState::kLoading) {
				placed.state = LoadState::kFailed;
				placed.pinned = placed.cached = 0;
				database = placed.file.database;
			}
	});
	if (database != InvalidOid)
		request_visit(database);
}

/* Once the round is given up, the next query of an index asks again. */
void wait_for_slot(Keeper &keeper)
{
	if (keeper.no_slot_since == 0)
		keeper.no_slot_since = GetCurrentTimestamp();
	if (!has_passed(keeper.no_slot_since, kWithoutSlot))
		return;
	ereport(LOG, (errmsg("cached and pinned indexes are not loaded, because no worker slot is free"),
				  errhint("Raise max_worker_processes.")));
	list_free(keeper.round);
	keeper.round = NIL;
	keeper.no_slot_since = 0;
}

void send_loader(Keeper &keeper)
{
	reap_loader(keeper);
	if (keeper.loader != nullptr)
		return;
	if (keeper.round == NIL && has_passed(keeper.last_round, kBetweenRounds)) {
		const VisitRequests requests = take_visit_requests();
		if (requests.everywhere || requests.count > 0) {
			keeper.round = databases_to_visit(requests);
			keeper.last_round = GetCurrentTimestamp();
		}
	}
	if (keeper.round == NIL)
		return;
	keeper.loader = start_loader(linitial_oid(keeper.round));
	if (keeper.loader == nullptr)
		return wait_for_slot(keeper);
	keeper.no_slot_since = 0;
	keeper.round = list_delete_first(keeper.round);
}

/* ---- what no session asks for ---- */

void review_databases(Keeper &keeper)
{
	const XLogRecPtr wal = keeper.is_standby ? GetXLogReplayRecPtr(nullptr) : GetXLogInsertRecPtr();
	const bool has_changed = wal != keeper.reviewed_wal;
	keeper.reviewed_wal = wal;
	keeper.last_review = GetCurrentTimestamp();
	if (has_changed && keeper.is_standby)
		return request_visits_everywhere();
	List *databases = NIL;
	change_placed_files([&](PlacedFiles &list) {
		for (const PlacedFile &placed : list.all())
			if (placed.state == LoadState::kDue || (has_changed && placed.placement == Placement::kPinned))
				databases = list_append_unique_oid(databases, placed.file.database);
	});
	request_visits_to(databases);
}

/* Replay may have pushed out what was loaded at the standby's start. */
void reload_after_promotion(Keeper &keeper)
{
	keeper.is_standby = false;
	change_placed_files([](PlacedFiles &list) {
		for (PlacedFile &placed : list.all())
			if (placed.state != LoadState::kLoading) {
				placed.state = LoadState::kDue;
				placed.cached = 0;
			}
	});
	request_visits_everywhere();
}

bool is_keeper_needed(const Keeper &keeper)
{
	bool is_needed = keeper.is_standby || keeper.loader != nullptr || keeper.round != NIL ||
					 !has_passed(keeper.last_round, kBeforeResigning);
	if (!is_needed)
		change_placed_files([&](PlacedFiles &list) {
			is_needed = std::ranges::any_of(list.all(), [](const PlacedFile &placed) {
				return placed.placement == Placement::kPinned || placed.state == LoadState::kDue;
			});
		});
	return is_needed;
}

void keep_placements()
{
	Keeper keeper;
	for (;;) {
		CHECK_FOR_INTERRUPTS();
		if (ConfigReloadPending) {
			ConfigReloadPending = false;
			ProcessConfigFile(PGC_SIGHUP);
		}
		follow_pinned_memory();
		if (keeper.is_standby && !RecoveryInProgress())
			reload_after_promotion(keeper);
		if (has_passed(keeper.last_review, kBetweenReviews))
			review_databases(keeper);
		const bool is_evicting = follow_clock(keeper);
		send_loader(keeper);
		if (!is_keeper_needed(keeper) && resign_as_keeper())
			return;
		(void)WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
						is_evicting ? kNapWhileEvicting : kNapWhileIdle, PG_WAIT_EXTENSION);
		ResetLatch(MyLatch);
	}
}

BackgroundWorker keeper_worker(int restart_seconds)
{
	BackgroundWorker worker = {};
	worker.bgw_flags = BGWORKER_SHMEM_ACCESS | BGWORKER_BACKEND_DATABASE_CONNECTION;
	worker.bgw_start_time = BgWorkerStart_ConsistentState;
	worker.bgw_restart_time = restart_seconds;
	snprintf(worker.bgw_library_name, sizeof worker.bgw_library_name, "vecext");
	snprintf(worker.bgw_function_name, sizeof worker.bgw_function_name, "vecext_placement_keeper_main");
	snprintf(worker.bgw_name, BGW_MAXLEN, "vecext placement keeper");
	snprintf(worker.bgw_type, BGW_MAXLEN, "vecext placement keeper");
	return worker;
}

} /* namespace */

/* PostgreSQL forgets a worker that has ended normally. After a crash, the merge launcher asks for another. */
void define_placement_keeper()
{
	constexpr int kRestartSeconds = 5;
	is_library_preloaded = process_shared_preload_libraries_in_progress;
	BackgroundWorker worker = keeper_worker(kRestartSeconds);
	if (is_library_preloaded && !IsBinaryUpgrade)
		RegisterBackgroundWorker(&worker);
}

void start_placement_keeper()
{
	BackgroundWorker worker = keeper_worker(BGW_NEVER_RESTART);
	if (!IsBinaryUpgrade)
		RegisterDynamicBackgroundWorker(&worker, nullptr);
}

} /* namespace vecext::pages */

void vecext_placement_keeper_main(Datum)
{
	using namespace vecext::pages;
	pqsignal(SIGTERM, die);
	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	BackgroundWorkerUnblockSignals();
	BackgroundWorkerInitializeConnection(nullptr, nullptr, 0);
	MemoryContextSwitchTo(TopMemoryContext);
	const bool is_first = placed_files() == nullptr;
	if (become_keeper()) {
		if (is_first && is_library_preloaded)
			request_visits_everywhere();
		keep_placements();
	}
	proc_exit(0);
}
