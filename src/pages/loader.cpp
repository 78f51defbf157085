/*
 * loader.cpp: see loader.h.
 */
#include <algorithm>

#include "pages/loader.h"

extern "C" {
#include "access/heapam.h"
#include "access/relation.h"
#include "access/reloptions.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "commands/defrem.h"
#include "optimizer/optimizer.h"
#include "pgstat.h"
#include "storage/ipc.h"
#include "storage/pmsignal.h"
#include "tcop/tcopprot.h"
#include "utils/memutils.h"

PGDLLEXPORT void vecext_loader_main(Datum argument);
}

#include "pages/kernel_cache.h"
#include "pages/locks.h"
#include "pages/merge_worker.h"
#include "pages/placed_files.h"
#include "pg/as_owner.h"
#include "pg/storage/buffer_pool.h"

namespace vecext::pages {

namespace {

constexpr int kMillisecondsPerLock = 100;
constexpr BlockNumber kBlocksPerStep = 64;
/* A commit asks for the visit just before it releases its locks. Longer locks are left to a later visit. */
constexpr int kNapsPerVisit = 20, kMillisecondsPerNap = 50;

/* ---- the list ---- */

Placement placement_in_catalog(HeapTuple row, TupleDesc columns)
{
	const auto *relation = reinterpret_cast<Form_pg_class>(GETSTRUCT(row));
	if (relation->relkind != RELKIND_INDEX || relation->relpersistence == RELPERSISTENCE_TEMP ||
		(relation->relpersistence == RELPERSISTENCE_UNLOGGED && RecoveryInProgress()))
		return Placement::kCold;
	bool is_null = false;
	const Datum stored = pg::column_of_row(row, Anum_pg_class_reloptions, columns, &is_null);
	const List *options = is_null ? NIL : untransformRelOptions(stored);
	for (int i = 0; i < list_length(options); i++) {
		auto *option = static_cast<DefElem *>(list_nth(options, i));
		if (strcmp(option->defname, kPlacementOption) == 0 &&
			has_placement(GetIndexAmRoutineByAmId(relation->relam, false)))
			return placement_named(defGetString(option));
	}
	return Placement::kCold;
}

/* Opens no index, so that a visit to thousands of loaded ones stays cheap. Sorted by their OIDs. */
std::span<PlacedFile> placed_in_catalog()
{
	auto *found =
		static_cast<PlacedFile *>(MemoryContextAlloc(TopMemoryContext, sizeof(PlacedFile) * kMostPlacedFiles));
	size_t count = 0;
	StartTransactionCommand();
	Relation catalog = table_open(RelationRelationId, AccessShareLock);
	TableScanDesc scan = table_beginscan_catalog(catalog, 0, nullptr);
	while (HeapTuple row = heap_getnext(scan, ForwardScanDirection)) {
		const auto *index = reinterpret_cast<Form_pg_class>(GETSTRUCT(row));
		const Placement placement = placement_in_catalog(row, RelationGetDescr(catalog));
		if (placement == Placement::kCold || count == kMostPlacedFiles)
			continue;
		const Oid tablespace = index->reltablespace != InvalidOid ? index->reltablespace : MyDatabaseTableSpace;
		found[count++] = {
			{tablespace, MyDatabaseId, index->relfilenode}, index->oid, placement, LoadState::kDue, 0, 0, 0};
	}
	table_endscan(scan);
	table_close(catalog, AccessShareLock);
	CommitTransactionCommand();
	std::ranges::sort(found, found + count, {}, &PlacedFile::index);
	return {found, count};
}

/* Replaces the entries of this database. An unchanged index keeps its entry, which `wanted` gets too. */
void enter_in_list(std::span<PlacedFile> wanted)
{
	size_t entered = 0;
	change_placed_files([&](PlacedFiles &list) {
		uint32 others = 0;
		for (const PlacedFile &placed : list.all()) {
			const auto same = std::ranges::lower_bound(wanted, placed.index, {}, &PlacedFile::index);
			if (placed.file.database != MyDatabaseId)
				list.files[others++] = placed;
			else if (same != wanted.end() && same->index == placed.index && same->placement == placed.placement &&
					 pg::is_same_file(same->file, placed.file))
				*same = placed;
		}
		entered = Min(wanted.size(), kMostPlacedFiles - others);
		std::copy_n(wanted.begin(), entered, list.files + others);
		list.count = others + entered;
	});
	if (are_placed_files_full())
		ereport(LOG, (errmsg("only %u indexes of a server can be cached or pinned", kMostPlacedFiles),
					  errdetail("Further indexes stay cold.")));
}

void set_load_state(Oid index, LoadState state)
{
	change_placed_files([&](PlacedFiles &list) {
		if (PlacedFile *placed = list.find(index))
			placed->state = state;
	});
}

/* ---- one index ---- */

/* Of `blocks`, those from `next` to `pinned` are pinned. Those from `first_cached` to `end` are cached. */
struct Load {
	PlacedFile placed;
	bool has_begun;
	BlockNumber next, pinned, first_cached, end;
	PlacedBlocks blocks = {};
};

BlockNumber within_room(BlockNumber wanted, int64 room)
{
	return static_cast<BlockNumber>(std::clamp<int64>(room, 0, wanted));
}

void report_misfit(Relation index, const PlacedFile &placed)
{
	const bool is_pinned = placed.placement == Placement::kPinned;
	ereport(
		LOG,
		(errmsg("%s index \"%s\" does not fit: %u of its %u pages are %s", placement_name(placed.placement),
				RelationGetRelationName(index), is_pinned ? placed.pinned : placed.cached, placed.blocks,
				is_pinned ? "kept in shared buffers" : "loaded"),
		 errhint(is_pinned
					 ? "Pinned indexes share vecext.pinned_memory, which is at most three quarters of shared_buffers."
					 : "Cached and pinned indexes share effective_cache_size.")));
}

/* Gives the index the room that others leave, and finds out what is still to be read. */
void begin_load(Relation index, Load *load)
{
	MemoryContext transaction = MemoryContextSwitchTo(TopMemoryContext);
	load->blocks = placed_blocks_of(index);
	MemoryContextSwitchTo(transaction);
	const BlockNumber blocks = load->blocks.count;
	PlacedFile before = {}, after = {};
	change_placed_files([&](PlacedFiles &list) {
		PlacedFile *placed = list.find(load->placed.index);
		if (placed == nullptr)
			return;
		before = *placed;
		placed->pinned = placed->cached = 0;
		int64 pinned_room = list.pinned_room, cached_room = Max(effective_cache_size, NBuffers);
		for (const PlacedFile &other : list.all()) {
			pinned_room -= other.pinned;
			cached_room -= other.cached;
		}
		placed->blocks = blocks;
		placed->pinned = placed->placement == Placement::kPinned ? within_room(blocks, pinned_room) : 0;
		placed->pinned_end = placed->pinned > 0 ? load->blocks[placed->pinned - 1] + 1 : 0;
		placed->filter = load->blocks.filter;
		placed->cached = Max(placed->pinned, within_room(blocks, cached_room));
		if (before.state != LoadState::kLoaded || placed->pinned > before.pinned || placed->cached > before.cached)
			placed->state = LoadState::kLoading;
		after = *placed;
	});
	load->has_begun = true;
	load->next = before.state == LoadState::kLoaded ? before.pinned : 0;
	load->pinned = after.pinned;
	load->first_cached = Max(after.pinned, before.cached);
	load->end = after.cached;
	if (before.fits() && !after.fits())
		report_misfit(index, after);
}

void pin_blocks(Relation index, BlockNumber first, BlockNumber end)
{
	for (BlockNumber block = first; block < end; block++)
		PrefetchBuffer(index, MAIN_FORKNUM, block);
	for (BlockNumber block = first; block < end; block++) {
		const Buffer buffer = ReadBuffer(index, block);
		pg::evict_last(buffer, {pg::relation_file(index), MAIN_FORKNUM, block});
		ReleaseBuffer(buffer);
	}
}

void cache_blocks(Relation index, BlockNumber first, BlockNumber end)
{
	for (; first < end && pg::has_free_buffers(); first++)
		ReleaseBuffer(ReadBuffer(index, first));
	read_into_kernel_cache(pg::relation_file(index), first, end);
}

/* False when all is read. */
bool load_step(Relation index, Load *load)
{
	const bool pins = load->next < load->pinned;
	const BlockNumber first = pins ? load->next : Max(load->next, load->first_cached);
	const BlockNumber limit = pins ? load->pinned : load->end;
	if (first >= limit)
		return false;
	const BlockNumber start = load->blocks[first];
	BlockNumber count = 1;
	while (count < Min(kBlocksPerStep, limit - first) && load->blocks[first + count] == start + count)
		count++;
	load->next = first + count;
	(pins ? pin_blocks : cache_blocks)(index, start, start + count);
	return true;
}

/* A build writes past shared buffers, so an index must not be read before it is ready. */
bool is_as_listed(Relation index, const PlacedFile &placed)
{
	return index != nullptr && placement_of(index) == placed.placement && index->rd_index->indisready &&
		   pg::is_same_file(pg::relation_file(index), placed.file);
}

enum class TurnEnd { kDone, kMore, kBusy, kChanged, kClaimed };

TurnEnd load_while_locked(Relation index, Load *load)
{
	if (!is_as_listed(index, load->placed))
		return TurnEnd::kChanged;
	InvalidateCatalogSnapshot(); /* it would hold back VACUUM */
	if (!load->has_begun)
		begin_load(index, load);
	/* The operator may have lowered vecext.pinned_memory since the last turn. */
	if (PlacedFile now = {}; find_placed_file(load->placed.index, &now) && now.pinned < load->pinned)
		load->pinned = load->first_cached = now.pinned;
	const TimestampTz until = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsPerLock);
	while (load_step(index, load)) {
		CHECK_FOR_INTERRUPTS();
		if (GetCurrentTimestamp() >= until)
			return TurnEnd::kMore;
	}
	return TurnEnd::kDone;
}

TurnEnd take_turn(Load *load)
{
	if (!PostmasterIsAlive())
		proc_exit(1);
	SetCurrentStatementStartTimestamp();
	StartTransactionCommand();
	/* Replay ends the sessions of a database that it drops, and allows no such lock. */
	TurnEnd end = !RecoveryInProgress() && database_is_claimed() ? TurnEnd::kClaimed : TurnEnd::kBusy;
	if (end == TurnEnd::kBusy && ConditionalLockRelationOid(load->placed.index, AccessShareLock)) {
		/* So that the keeper knows whom to blame if even opening the index fails. */
		if (!load->has_begun && load->placed.state == LoadState::kDue)
			set_load_state(load->placed.index, LoadState::kLoading);
		Relation index = try_relation_open(load->placed.index, NoLock);
		end = load_while_locked(index, load);
		if (index != nullptr)
			relation_close(index, NoLock);
	}
	CommitTransactionCommand();
	return end;
}

/* A load that was cut short begins again at the next visit. Whoever changed the index asks for that. */
void end_load(const Load &load, TurnEnd end)
{
	if (end == TurnEnd::kDone)
		return set_load_state(load.placed.index, LoadState::kLoaded);
	change_placed_files([&](PlacedFiles &list) {
		PlacedFile *placed = list.find(load.placed.index);
		if (placed != nullptr && end == TurnEnd::kChanged) {
			*placed = list.files[--list.count];
		} else if (placed != nullptr && placed->state == LoadState::kLoading) {
			placed->state = LoadState::kDue;
			placed->cached = placed->pinned;
		}
	});
}

/* False if the loader must leave the database. */
bool load_index(const PlacedFile &placed, int *naps_left)
{
	Load load = {placed, false, 0, 0, 0, 0};
	TurnEnd end = take_turn(&load);
	for (; end == TurnEnd::kMore || (end == TurnEnd::kBusy && (*naps_left)-- > 0); end = take_turn(&load))
		if (end == TurnEnd::kBusy)
			nap(kMillisecondsPerNap);
	end_load(load, end);
	return end != TurnEnd::kClaimed;
}

/* Pinned indexes come first. They are looked at in each visit, because they may have grown. */
void visit_database()
{
	const std::span<PlacedFile> indexes = placed_in_catalog();
	enter_in_list(indexes);
	pgstat_report_activity(STATE_RUNNING, "loading indexes");
	int naps_left = kNapsPerVisit;
	for (const Placement placement : {Placement::kPinned, Placement::kCached})
		for (const PlacedFile &placed : indexes) {
			const bool is_settled =
				placed.state == LoadState::kFailed ||
				(placed.state == LoadState::kLoaded && placement == Placement::kCached && placed.fits());
			if (placed.placement == placement && !is_settled && !load_index(placed, &naps_left))
				return;
		}
}

} /* namespace */

BackgroundWorkerHandle *start_loader(Oid database)
{
	BackgroundWorker worker = database_worker("vecext loader", "vecext_loader_main", database);
	worker.bgw_start_time = BgWorkerStart_ConsistentState; /* standbys load their indexes too */
	worker.bgw_notify_pid = MyProcPid;
	worker.bgw_main_arg = ObjectIdGetDatum(database);
	BackgroundWorkerHandle *handle = nullptr;
	return !IsBinaryUpgrade && RegisterDynamicBackgroundWorker(&worker, &handle) ? handle : nullptr;
}

} /* namespace vecext::pages */

void vecext_loader_main(Datum argument)
{
	pqsignal(SIGTERM, die);
	pqsignal(SIGHUP, SIG_IGN);
	BackgroundWorkerUnblockSignals();
	vecext::pg::connect_worker(DatumGetObjectId(argument));
	vecext::pages::visit_database();
	proc_exit(0);
}
