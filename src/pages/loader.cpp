/*
 * loader.cpp: see loader.h.
 */
#include <algorithm>
#include <utility>

#include "pages/loader.h"

extern "C" {
#include "access/heapam.h"
#include "access/relation.h"
#include "access/reloptions.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xlog.h"
#include "commands/defrem.h"
#include "optimizer/optimizer.h"
#include "pgstat.h"
#include "storage/ipc.h"
#include "utils/memutils.h"
}

#include "pages/kernel_cache.h"
#include "pages/locks.h"
#include "pages/placed_files.h"
#include "pg/storage/buffer_pool.h"
#include "workers/launcher.h"
#include "workers/process.h"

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
	auto *found = static_cast<PlacedFile *>(palloc(sizeof(PlacedFile) * kMostPlacedFiles));
	size_t count = 0;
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

/* ---- one index ---- */

/* Of `blocks`, those from `next` to `pinned` are pinned. Those from `first_cached` to `end` are cached. */
struct Load {
	PlacedFile placed;
	bool has_begun;
	BlockNumber next, pinned, first_cached, end;
	PlacedBlocks blocks = {};
};

/* The visit that this worker is making. */
struct {
	MemoryContext memory;          /* null between visits */
	std::span<PlacedFile> indexes; /* those that are left; the first is being loaded */
	Load load;
	int naps_left;
} visit;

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
	MemoryContext transaction = MemoryContextSwitchTo(visit.memory);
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

enum class LoadEnd { kDone, kMore, kBusy, kChanged, kFailed };

LoadEnd load_while_locked(Relation index, Load *load)
{
	if (!is_as_listed(index, load->placed))
		return LoadEnd::kChanged;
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
			return LoadEnd::kMore;
	}
	return LoadEnd::kDone;
}

LoadEnd load_for_a_while(Load *load)
{
	if (!ConditionalLockRelationOid(load->placed.index, AccessShareLock))
		return LoadEnd::kBusy;
	Relation index = try_relation_open(load->placed.index, NoLock);
	const LoadEnd end = load_while_locked(index, load);
	if (index != nullptr)
		relation_close(index, NoLock);
	return end;
}

/* A load that was cut short begins again at the next visit. Whoever changed the index asks for that. */
void end_load(const Load &load, LoadEnd end)
{
	change_placed_files([&](PlacedFiles &list) {
		PlacedFile *placed = list.find(load.placed.index);
		if (placed == nullptr)
			return;
		if (end == LoadEnd::kDone) {
			placed->state = LoadState::kLoaded;
		} else if (end == LoadEnd::kChanged) {
			*placed = list.files[--list.count];
		} else if (end == LoadEnd::kFailed) {
			placed->state = LoadState::kFailed;
			placed->pinned = placed->cached = 0;
		} else if (placed->state == LoadState::kLoading) {
			placed->state = LoadState::kDue;
			placed->cached = placed->pinned;
		}
	});
}

/* ---- a visit ---- */

/* An error ends the loader. Its index is not tried again, so that the next visit gets to the others. */
void end_load_at_exit(int code, Datum /*argument*/)
{
	if (visit.indexes.empty())
		return;
	const bool has_failed = code != 0 && !workers::was_terminated();
	end_load(visit.load, has_failed ? LoadEnd::kFailed : LoadEnd::kBusy);
	if (has_failed)
		request_visit(MyDatabaseId);
}

/* Pinned indexes are looked at in each visit, because they may have grown. */
bool is_settled(const PlacedFile &placed)
{
	return placed.state == LoadState::kFailed ||
		   (placed.state == LoadState::kLoaded && placed.placement == Placement::kCached && placed.fits());
}

void go_on_with(std::span<PlacedFile> indexes)
{
	visit.indexes = indexes;
	if (!indexes.empty())
		visit.load = {indexes.front(), false, 0, 0, 0, 0};
}

void begin_visit()
{
	static bool has_exit_callback;
	create_placed_files();
	if (!std::exchange(has_exit_callback, true))
		before_shmem_exit(end_load_at_exit, 0);
	forget_dropped_databases(workers::list_databases());
	visit.memory = AllocSetContextCreate(TopMemoryContext, "vecext loader", ALLOCSET_DEFAULT_SIZES);
	visit.naps_left = kNapsPerVisit;
	MemoryContext transaction = MemoryContextSwitchTo(visit.memory);
	const std::span<PlacedFile> listed = placed_in_catalog();
	MemoryContextSwitchTo(transaction);
	enter_in_list(listed);
	const std::span<PlacedFile> due(listed.begin(), std::remove_if(listed.begin(), listed.end(), is_settled));
	std::ranges::sort(due, {}, [](const PlacedFile &placed) {
		return std::pair(placed.placement != Placement::kPinned, placed.index);
	});
	go_on_with(due);
	workers::call_launcher(); /* the keeper may have new pins to keep */
}

workers::TurnEnd take_turn_of_loader(const workers::Job & /*job*/)
{
	pgstat_report_activity(STATE_RUNNING, "loading indexes");
	if (visit.memory == nullptr) {
		begin_visit();
	} else if (const LoadEnd end = load_for_a_while(&visit.load); end == LoadEnd::kBusy && visit.naps_left-- > 0) {
		nap(kMillisecondsPerNap);
	} else if (end != LoadEnd::kMore) {
		end_load(visit.load, end);
		go_on_with(visit.indexes.subspan(1));
	}
	if (!visit.indexes.empty())
		return workers::TurnEnd::kMore;
	MemoryContextDelete(std::exchange(visit.memory, nullptr));
	return workers::TurnEnd::kDone;
}

} /* namespace */

void define_loader()
{
	workers::define_job(workers::JobKind::kLoad, take_turn_of_loader);
}

void request_visit(Oid database)
{
	workers::request({workers::JobKind::kLoad, database});
}

} /* namespace vecext::pages */
