/*
 * build.cpp: see build.h.
 */
#include <algorithm>

#include "hnsw/copy/build.h"

extern "C" {
#include "access/xlog.h"
#include "pgstat.h"
#include "utils/timestamp.h"
}

#include "hnsw/copy/keeper.h"
#include "hnsw/copy/refresh.h"

namespace vecext::hnsw {

bool debug_lean_copy = false;

namespace {

/* Replay waits for the end of a turn when it needs to lock the index. */
constexpr int kMillisecondsPerCopyTurn = 200, kMillisecondsPerStandbyTurn = 50;

constexpr uint64 kFewestRowsForCopy = 1000;

/* Partitions come in hundreds, so whole extents would multiply their memory. */
bool gets_sparse_copy(Relation index, uint64 records)
{
	constexpr uint64 kMostRecords = 100000;
	return index->rd_rel->relispartition && records <= kMostRecords;
}

/* Of all levels: each has one in m of the nodes below. */
uint64 estimated_records(Relation index, const MetaPage &meta, const CopyEntry &entry)
{
	const uint64 nodes = estimated_nodes(index, meta) + meta.state.deleted_count;
	return Max(nodes + nodes / (meta.format.m - 1), uint64{entry.least_records}) + 1;
}

/* The index can double before its copy must be built anew. Unused capacity costs only its tables. */
packed::Shape shape_for(Relation index, const IndexFormat &format, uint64 records, bool lean)
{
	constexpr uint64 kLeastRoom = 8192, kRoomIfSparse = 1024, kMost = PG_UINT32_MAX - 1;
	const uint64 blocks = RelationGetNumberOfBlocks(index);
	return {
		.dims = padded_dims(format.dims),
		.groups = (format.slots[0] + packed::kGroupSlots - 1) / packed::kGroupSlots,
		.records = static_cast<uint32>(
			Min(2 * records + (gets_sparse_copy(index, records) ? kRoomIfSparse : kLeastRoom), kMost)),
		.nodes = static_cast<uint32>(Min((2 * blocks + kLeastRoom) << format.slot_bits, kMost)),
		.lean = lean,
	};
}

void request_copy(Relation index, const EntryRef &ref, int level)
{
	const MetaPage meta = read_meta(index);
	const uint64 records = estimated_records(index, meta, *ref.entry);
	/* A lean copy spares a compact index the pages of a node's neighbours. An inline one does not read those. */
	const bool shrinks = ref.entry->shape.can_shrink && ref.entry->lacked_room();
	const bool lean = meta.format.exact_in_heap() || shrinks || (debug_lean_copy && meta.format.compact != 0);
	const packed::Shape graph = shape_for(index, meta.format, records, lean);
	const CopyShape shape = {graph, RecoveryInProgress() ? graph.nodes >> meta.format.slot_bits : 0,
							 meta.format.compact != 0 && !graph.lean, gets_sparse_copy(index, records)};
	const uint64 bytes = copy_bytes(shape, static_cast<uint32>(Min(records, graph.records)));
	request_segment(ref, shape, bytes);
	const Refusal refusal = ref.entry->refusal;
	if (!ref.is_current() && refusal != Refusal::kNone)
		ereport(level,
				(errmsg("hnsw index \"%s\" gets no %s copy: %s", RelationGetRelationName(index),
						shape.can_shrink ? "full packed" : "packed", refusal_text(refusal)),
				 errdetail("The copy needs about %llu MB. %s", static_cast<unsigned long long>(Max(bytes >> 20, 1)),
						   shape.can_shrink ? "A lean one is tried instead."
											: "Searches read the index's pages instead.")));
}

/* Inserts change the metapage without kGraphLock, so the stamp is taken under the page's lock. */
void begin_copy(Relation index, const IndexHandle &handle, const SharedCopy &copy)
{
	const Buffer buffer = ReadBuffer(index, kMetaBlock);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	copy.header->format = handle.format;
	copy.header->centre_version = handle.centre_version;
	copy.header->begun = true;
	const XLogRecPtr stamp = BufferGetLSNAtomic(buffer);
	with_directory([&](CopyDirectory &) {
		if (copy.ref.is_current())
			copy.ref.entry->stamp = stamp;
	});
	UnlockReleaseBuffer(buffer);
}

void work_on_copy(Relation index, CopyState state)
{
	const IndexHandle *handle = copy_handle(cached_handle(index, read_meta(index)), CurrentMemoryContext);
	PageGraph graph;
	graph.init(index, handle, CurrentMemoryContext);
	const SharedCopy *copy = find_copy(index);
	if (copy == nullptr || copy->ref.state() != state)
		return;
	if (!copy->header->begun)
		begin_copy(index, *handle, *copy);
	const int milliseconds = copy->follows_replay() ? kMillisecondsPerStandbyTurn : kMillisecondsPerCopyTurn;
	const TimestampTz until = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), milliseconds);
	if (complete_copy(graph, *copy, GetAccessStrategy(BAS_BULKREAD), until))
		advance_entry(copy->ref, CopyState::kBuilding, CopyState::kReady);
}

/* Works on a copy in that state, and releases kGraphLock. */
void take_turn(Relation index, CopyState state)
{
	/* That of the catalogs, left from opening the index, would hold back VACUUM. */
	InvalidateCatalogSnapshot();
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw copy build", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	LockPage(index, kProgressLock, ExclusiveLock);
	work_on_copy(index, state);
	UnlockPage(index, kProgressLock, ExclusiveLock);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	UnlockPage(index, kGraphLock, ExclusiveLock);
}

} /* namespace */

bool can_have_copy(Relation index, const IndexFormat &format)
{
	return format.pending_bits != 0 && format.dims <= packed::kMostDims && RelationIsPermanent(index);
}

bool may_have_copy(Relation index)
{
	return platform::has_segments() && copy_memory != 0 && option_copy(index) != CopyOption::kOff;
}

uint64 estimated_nodes(Relation index, const MetaPage &meta)
{
	/* ANALYZE counts all rows of the table for the index, even those that it leaves out. */
	if (option_pending_limit(index, true) != 0 || meta.state.unindexed != 0)
		return meta.state.node_count;
	return Max(meta.state.node_count, static_cast<uint64>(Max(index->rd_rel->reltuples, 0)));
}

bool is_worth_a_copy(Relation index, const IndexFormat &format, uint64 rows)
{
	constexpr uint64 kFewestRowsOfPartition = 100, kFewestElements = platform::kExtentBytes / sizeof(float);
	/* A quarter of the entries stay for large indexes. Copies in whole extents waste memory, so there are fewer. */
	constexpr uint32 kMostInUse = kMostCopies / 4 * 3, kMostInExtents = 96;
	if (rows >= kRowsOfLargeIndex || option_copy(index) == CopyOption::kKeep)
		return true;
	const bool is_sparse = gets_sparse_copy(index, rows);
	const bool repays_extent =
		rows >= kFewestRowsForCopy && (rows * format.dims >= kFewestElements || searches_exactly(index));
	if (!(is_sparse ? rows >= kFewestRowsOfPartition : repays_extent) || copy_directory() == nullptr)
		return false;
	const uint32 now = now_in_seconds();
	uint32 in_use = 0, in_extents = 0;
	for (const CopyEntry &entry : copy_directory()->in_use())
		if (entry.state >= CopyState::kWanted && !is_idle(entry, now) &&
			entry.file != pg::relation_file_number(index)) {
			in_use++;
			in_extents += entry.has_segment() && !entry.shape.is_sparse;
		}
	return in_use < kMostInUse && (is_sparse || in_extents < kMostInExtents);
}

bool build_copy_for_a_while(Relation index, int level)
{
	const EntryRef ref = find_entry(index);
	if (ref.state() == CopyState::kWanted || ref.state() == CopyState::kRequested)
		request_copy(index, ref, level);
	const auto shrinks = [&] { return !ref.is_current() && ref.entry->shape.can_shrink && ref.entry->lacked_room(); };
	const auto want_another = [&] { return advance_entry(find_entry(index), CopyState::kAbsent, CopyState::kWanted); };
	if (ref.entry != nullptr && shrinks())
		return want_another();
	if (ref.state() != CopyState::kBuilding || !pages::lock_writer_unless_vacuum(index))
		return false;
	const uint32 least_records = ref.entry->least_records;
	ref.entry->last_used = now_in_seconds();
	take_turn(index, CopyState::kBuilding);
	PAUSE_POINT("copy turn");
	const bool too_small = !ref.is_current() && ref.entry->least_records > least_records;
	return ref.state() == CopyState::kBuilding || ((too_small || shrinks()) && want_another());
}

void follow_replay_for_a_while(Relation index)
{
	if (ConditionalLockPage(index, kGraphLock, ExclusiveLock))
		take_turn(index, CopyState::kReady);
}

void build_copy(Relation index, int level)
{
	const MetaPage meta = read_meta(index);
	if (!can_have_copy(index, meta.format) || !may_have_copy(index) || meta.state.entry_point == kNoNode)
		return;
	drop_needlessly_lean(find_entry(index));
	const EntryRef ref = find_or_add_entry(index);
	if (ref.entry == nullptr)
		return;
	ref.entry->keep = option_copy(index) == CopyOption::kKeep;
	advance_entry(ref, CopyState::kAbsent, CopyState::kWanted);
	while (build_copy_for_a_while(index, level))
		;
}

bool want_copy_for_changes(Relation index, uint64 rows)
{
	constexpr uint64 kNodesPerRow = 64;
	const MetaPage meta = read_meta(index);
	const uint64 nodes = estimated_nodes(index, meta);
	if (!meta.format.relies_on_copy() || !can_have_copy(index, meta.format) || !may_have_copy(index) ||
		meta.state.entry_point == kNoNode || rows * kNodesPerRow < nodes || !is_worth_a_copy(index, meta.format, nodes))
		return false;
	if (nodes < kFewestRowsForCopy && option_copy(index) != CopyOption::kKeep)
		return false; /* only searches repay the copy of a small partition */
	const EntryRef ref = find_or_add_entry(index);
	if (ref.entry == nullptr || ref.entry->is_refused(now_in_seconds()))
		return false;
	advance_entry(ref, CopyState::kAbsent, CopyState::kWanted);
	return ref.state() != CopyState::kReady;
}

const char *refusal_text(Refusal refusal)
{
	switch (refusal) {
	case Refusal::kNone:
		return "not built";
	case Refusal::kOverLimit:
		return "no room in vecext.copy_memory";
	case Refusal::kLowMemory:
		return "memory is short";
	case Refusal::kNoKeeper:
		return "no free slot in max_worker_processes";
	case Refusal::kNoSegment:
		return "no shared memory segment";
	case Refusal::kDamage:
		return "the index is damaged";
	}
	pg_unreachable();
}

} /* namespace vecext::hnsw */
