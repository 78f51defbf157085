/*
 * vacuum.cpp: ambulkdelete and amvacuumcleanup.
 *
 * Under kGraphLock, so that nobody else changes the graph:
 *
 *   1. remove: every page is read; dead rows leave their nodes and pending
 *      entries, and the entries' values are freed. Nodes without rows become
 *      "deleted": still part of the graph, no longer results.
 *   2. repair: every live record with an edge to a deleted node gets others in its
 *      place (graph_repair.h). The entry point moves to a live node. Then what has
 *      lost its way in or out is linked again (connect.h).
 *   3. free: nothing leads to the deleted records any more; their slots and values
 *      are freed.
 *
 * The pending segment grows meanwhile. Once dead rows are out of it, pass 2 merges what
 * comes, so that searches have no more of it to look through than at other times.
 *
 * A scan may still come to a freed record, or to one reused since, from a record
 * read earlier: it skips the first and takes the second for what it is, a live
 * node (PageGraph::visit). So VACUUM waits for nobody. A crash or cancel between
 * the passes leaves deleted nodes, which the next VACUUM finds in pass 1.
 *
 * The cleanup merges the pending rows, and reviews a graph of an older version (graph_review.h). Autovacuum leaves the
 * rows of a running load to the worker (pace.h).
 */
#include "hnsw/access_method.h"

extern "C" {
#include "access/generic_xlog.h"
#include "commands/progress.h"
#include "commands/vacuum.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/freespace.h"
#include "storage/indexfsm.h"
#include "storage/lmgr.h"
#include "utils/memutils.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/copy/refresh.h"
#include "hnsw/write/connect.h"
#include "hnsw/write/graph_repair.h"
#include "hnsw/write/graph_review.h"
#include "hnsw/write/lost_nodes.h"
#include "hnsw/pages/id_set.h"
#include "hnsw/write/merge.h"
#include "hnsw/write/recentre.h"
#include "hnsw/pages/node_records.h"
#include "hnsw/pages/options.h"
#include "hnsw/pages/pending.h"
#include "hnsw/pages/value_pages.h"
#include "hnsw/recall/schedule.h"
#include "hnsw/unindexed_marks.h"
#include "pages/buffer_reuse.h"
#include "pages/dead_share.h"
#include "pages/merge_job.h"
#include "pg/injection.h"
#include "pg/snapshot_age.h"

namespace vecext::hnsw {

namespace {

struct Vacuum {
	IndexVacuumInfo *info;
	Relation index;
	IndexBulkDeleteResult *stats;
	IndexBulkDeleteCallback callback; /* null: only finish what an earlier VACUUM began */
	void *callback_state;
	const IndexHandle *handle;
	BlockNumber blocks;  /* at the start; what comes later holds no dead rows */
	IdSet deleted;       /* of all levels */
	IdSet without_nodes; /* blocks that the later passes need not read */
	uint64 deleted_nodes, deleted_uppers, live_nodes;
	uint64 edges, lost_edges; /* of the live records that pass 2 has examined */
	uint32 best_entry, best_level;
	uint32 highest, highest_level; /* a live node that rises above all others */
	uint64 left_pending;           /* rows after the last merge beside the repair */
	bool noted;                    /* in the metapage: there are deleted nodes */
	Remainder remainder;           /* set when pass 2 begins */
	ValueRef *values;              /* of one page, to be freed */
	EdgeWriter writer;
	pages::BufferReuse *reuse;
};

/* ---- progress ---- */

/* Parameters of the progress of VACUUM that PostgreSQL leaves free, and the phases, for
 * hnsw_vacuum_progress() (sql/extension/70_hnsw_functions.sql). CREATE INDEX CONCURRENTLY,
 * which has its index read by hnsw_bulk_delete(), shows the blocks. */
constexpr int kProgressIndex = 17, kProgressPhase = 18;
enum class VacuumPhase : int64 { kRemove = 1, kMark = 2, kRepair = 3, kConnect = 4, kFree = 5, kMerge = 6 };

void begin_phase(Relation index, VacuumPhase phase, BlockNumber blocks)
{
	const int params[] = {kProgressIndex, kProgressPhase, PROGRESS_SCAN_BLOCKS_TOTAL, PROGRESS_SCAN_BLOCKS_DONE};
	const int64 values[] = {RelationGetRelid(index), static_cast<int64>(phase), blocks, 0};
	pgstat_progress_update_multi_param(lengthof(params), params, values);
}

void end_phases()
{
	pgstat_progress_update_param(kProgressIndex, 0);
}

Buffer read_page(Vacuum &vacuum, BlockNumber block)
{
	pg::vacuum_delay();
	pages::reuse_buffers(vacuum.reuse);
	pgstat_progress_update_param(PROGRESS_SCAN_BLOCKS_DONE, block);
	return ReadBufferExtended(vacuum.index, MAIN_FORKNUM, block, RBM_NORMAL, vacuum.info->strategy);
}

bool is_dead(Vacuum &vacuum, const RowId &row)
{
	ItemPointerData tid = tid_of(row);
	return vacuum.callback != nullptr && vacuum.callback(&tid, vacuum.callback_state);
}

/* ---- pass 1: remove ---- */

/* Whether a node page has anything for pass 1 to change. */
bool has_dead_rows(Vacuum &vacuum, Page page)
{
	const IndexFormat &format = vacuum.handle->format;
	for (uint32 slot = 0; slot < format.slots_per_page[0]; slot++) {
		const NodeHeader *header = header_at(page, format, 0, slot);
		for (int i = 0; header->state != NodeState::kFree && i < header->row_count; i++)
			if (is_dead(vacuum, header->rows[i]))
				return true;
	}
	return false;
}

void remove_dead_rows(Vacuum &vacuum, NodeHeader *header)
{
	uint32 dead = 0;
	for (int i = 0; i < header->row_count; i++)
		if (is_dead(vacuum, header->rows[i])) {
			vacuum.stats->tuples_removed++;
			dead |= 1U << i;
		}
	remove_node_rows(*header, dead);
	if (header->row_count == 0)
		header->state = NodeState::kDeleted;
}

/* Reads what the page holds now into the sets and counts. */
void count_nodes(Vacuum &vacuum, Page page, BlockNumber block)
{
	const IndexFormat &format = vacuum.handle->format;
	for (uint32 slot = 0; slot < format.slots_per_page[0]; slot++) {
		const NodeHeader *header = header_at(page, format, 0, slot);
		if (header->state == NodeState::kDeleted) {
			vacuum.deleted.add(node_id(format, block, slot));
			vacuum.deleted_nodes++;
		} else if (header->state == NodeState::kLive) {
			vacuum.live_nodes++;
			if (vacuum.highest == kNoNode || header->top_level > vacuum.highest_level) {
				vacuum.highest = node_id(format, block, slot);
				vacuum.highest_level = header->top_level;
			}
			vacuum.stats->num_index_tuples += header->row_count;
		}
	}
}

void remove_from_node_page(Vacuum &vacuum, Buffer buffer, BlockNumber block)
{
	if (has_dead_rows(vacuum, BufferGetPage(buffer))) {
		/* Only this process changes rows, so nothing is lost between the locks. */
		LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
		LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
		PageChange change(vacuum.index, false);
		Page page = change.edit(buffer);
		const IndexFormat &format = vacuum.handle->format;
		for (uint32 slot = 0; slot < format.slots_per_page[0]; slot++) {
			NodeHeader *header = header_at(page, format, 0, slot);
			if (header->state == NodeState::kLive)
				remove_dead_rows(vacuum, header);
		}
		change.finish();
	}
	count_nodes(vacuum, BufferGetPage(buffer), block);
}

bool is_searched(const PendingEntry *entry)
{
	return entry->state == PendingState::kPending || entry->state == PendingState::kWritten;
}

/* Returns how many values it has put into vacuum.values. The caller frees them when the page is unlocked. The merge
 * would do that too, but it waits while the disk is full. */
uint32 remove_from_pending_page(Vacuum &vacuum, Buffer buffer)
{
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
	Page old = BufferGetPage(buffer);
	if (!is_page_of_kind(old, PageKind::kPending))
		return 0;
	const IndexFormat &format = vacuum.handle->format;
	uint32 value_count = 0;
	const uint32 count = Min(pending_header(old)->count, pending_capacity(format));
	PageChange change(vacuum.index, false);
	Page page = change.edit(buffer);
	for (uint32 i = 0; i < count; i++) {
		PendingEntry *entry = pending_entry(page, format, i);
		if (!is_searched(entry))
			continue;
		if (!is_dead(vacuum, entry->row)) {
			vacuum.stats->num_index_tuples += entry->state == PendingState::kPending;
			continue;
		}
		/* A written entry's row is a row of its node, too, and counted there. */
		if (entry->state == PendingState::kWritten) {
			entry->state = PendingState::kMerged;
			continue;
		}
		vacuum.stats->tuples_removed++;
		vacuum.values[value_count++] = {entry->value_block, entry->value_item};
		entry->state = PendingState::kDead;
		entry->value_taken = 1;
	}
	change.finish();
	return value_count;
}

/* Marks the record `id` above the deleted record `below` deleted, too; returns the
 * one above it. An interrupted VACUUM can have freed that record before the one
 * below: by now it may be another node's, which leads down elsewhere. */
uint32 mark_upper_record(Vacuum &vacuum, uint32 id, uint32 below)
{
	uint32 up = kNoNode;
	Buffer buffer = lock_for_change(vacuum.index, block_of(vacuum.handle->format, id));
	const ConstNodeRecord present = vacuum.writer.graph().locate(BufferGetPage(buffer), id);
	if (present.bytes != nullptr && present.header().level > 0 && present.header().down == below) {
		up = present.header().up;
		vacuum.deleted.add(id);
		PageChange change(vacuum.index, false);
		Page page = change.edit(buffer);
		header_at(page, vacuum.handle->format, 1, slot_of(vacuum.handle->format, id))->state = NodeState::kDeleted;
		change.finish();
	}
	UnlockReleaseBuffer(buffer);
	return up;
}

/* What an interrupted VACUUM marked above level 0. */
void collect_deleted_uppers(Vacuum &vacuum, Page page, BlockNumber block)
{
	const IndexFormat &format = vacuum.handle->format;
	for (uint32 slot = 0; slot < format.slots_per_page[1]; slot++)
		if (header_at(page, format, 1, slot)->state == NodeState::kDeleted) {
			vacuum.deleted.add(node_id(format, block, slot));
			vacuum.deleted_uppers++;
		}
}

/* All records of a node above level 0 are deleted with it. */
void mark_upper_records(Vacuum &vacuum)
{
	begin_phase(vacuum.index, VacuumPhase::kMark, vacuum.blocks);
	const IndexFormat &format = vacuum.handle->format;
	for (BlockNumber block = kMetaBlock + 1; block < vacuum.blocks; block++) {
		if (vacuum.without_nodes.contains(block))
			continue;
		Buffer buffer = read_page(vacuum, block);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		Page page = BufferGetPage(buffer);
		struct {
			uint32 below, up;
		} nodes[BLCKSZ / sizeof(NodeHeader)];
		int count = 0;
		if (is_page_of_kind(page, PageKind::kNode))
			for (uint32 slot = 0; slot < format.slots_per_page[0]; slot++) {
				const NodeHeader *header = header_at(page, format, 0, slot);
				if (header->state == NodeState::kDeleted && header->up != kNoNode)
					nodes[count++] = {node_id(format, block, slot), header->up};
			}
		UnlockReleaseBuffer(buffer);
		for (int i = 0; i < count; i++)
			for (uint32 below = nodes[i].below, id = nodes[i].up; id != kNoNode;) {
				const uint32 up = mark_upper_record(vacuum, id, below);
				below = id;
				id = up;
			}
	}
}

void set_deleted_count(Relation index, uint64 count)
{
	if (read_meta(index).state.deleted_count == count)
		return;
	change_meta(index, false, [&](MetaPage &meta) { meta.state.deleted_count = count; });
}

/* Should this VACUUM not come to its end, the next one has to go over the graph, whether or
 * not there are dead rows again. */
void note_deletions(Vacuum &vacuum)
{
	const uint64 deleted = vacuum.deleted_nodes + vacuum.deleted_uppers;
	if (!vacuum.noted && deleted > 0)
		set_deleted_count(vacuum.index, deleted);
	vacuum.noted = deleted > 0;
}

void remove_rows(Vacuum &vacuum)
{
	begin_phase(vacuum.index, VacuumPhase::kRemove, vacuum.blocks);
	for (BlockNumber block = kMetaBlock + 1; block < vacuum.blocks; block++) {
		Buffer buffer = read_page(vacuum, block);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		Page page = BufferGetPage(buffer);
		if (!is_node_page(page))
			vacuum.without_nodes.add(block);
		const bool free = PageIsNew(page) || is_page_of_kind(page, PageKind::kFree);
		uint32 dead_values = 0;
		if (is_page_of_kind(page, PageKind::kNode))
			remove_from_node_page(vacuum, buffer, block);
		else if (is_page_of_kind(page, PageKind::kUpper))
			collect_deleted_uppers(vacuum, page, block);
		else if (is_page_of_kind(page, PageKind::kPending))
			dead_values = remove_from_pending_page(vacuum, buffer);
		UnlockReleaseBuffer(buffer);
		free_values(vacuum.index, vacuum.handle->format, vacuum.values, dead_values);
		note_deletions(vacuum);
		if (free)
			record_free_page(vacuum.index, block); /* a crash may have lost the note */
	}
	PAUSE_POINT("rows removed");
	if (vacuum.deleted_nodes > 0)
		mark_upper_records(vacuum);
}

/* ---- pass 2: repair ---- */

/* A record that lost neighbours, or is deleted like some of them, copied out of its
 * page. */
struct Damaged {
	uint32 id;
	bool deleted;
	uint32 lost_count;
	uint32 lost[LayerSearch::kMaxSlots];
};

/* Notes which deleted records one leads to; true when there are any. */
bool examine_record(Vacuum &vacuum, const ConstNodeRecord &record, uint32 id, Damaged *damaged)
{
	const NodeHeader &header = record.header();
	damaged->deleted = vacuum.deleted.contains(id);
	if (!damaged->deleted && (vacuum.best_entry == kNoNode || header.level > vacuum.best_level)) {
		vacuum.best_entry = id;
		vacuum.best_level = header.level;
	}
	damaged->id = id;
	damaged->lost_count = 0;
	for (uint32 j = 0; j < header.slots_used; j++) {
		const uint32 to = record.ids()[j];
		if (to == kNoNode)
			continue;
		if (vacuum.deleted.contains(to))
			damaged->lost[damaged->lost_count++] = to;
		vacuum.edges += damaged->deleted ? 0 : 1;
	}
	vacuum.lost_edges += damaged->deleted ? 0 : damaged->lost_count;
	return damaged->lost_count > 0;
}

/* Merges pending rows when there are as many as make others ask for it, who cannot now.
 * Between two pages under repair the graph is as an interrupted VACUUM leaves it: a new
 * node gets edges to and from live ones, none to a deleted one. Where most are deleted it
 * would meet too few others, and such a VACUUM has less to repair. */
void merge_meanwhile(Vacuum &vacuum)
{
	const MetaPage meta = read_meta(vacuum.index);
	const int limit = pending_limit(vacuum.index, meta);
	/* Rows that the last merge left are tried again when there are as many others. */
	if (vacuum.deleted_nodes >= vacuum.live_nodes ||
		pending_rows(vacuum.index, meta.state, meta.format) <
			Max(2 * vacuum.left_pending, static_cast<uint64>(Max(limit, 1))))
		return;
	merge_during_repair(vacuum.index);
	vacuum.without_nodes.ids = 0; /* any free page may have got nodes */
	const MetaPage merged = read_meta(vacuum.index);
	vacuum.live_nodes += merged.state.node_count - meta.state.node_count;
	vacuum.left_pending = pending_rows(vacuum.index, merged.state, merged.format);
}

void repair_page(Vacuum &vacuum, BlockNumber block, Damaged *damaged)
{
	const IndexFormat &format = vacuum.handle->format;
	Buffer buffer = read_page(vacuum, block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	Page page = BufferGetPage(buffer);
	uint32 count = 0;
	if (is_node_page(page)) {
		const int level_class = hnsw::level_class(page_opaque(page)->kind);
		for (uint32 slot = 0; slot < format.slots_per_page[level_class]; slot++) {
			const uint32 id = node_id(format, block, slot);
			const ConstNodeRecord record = vacuum.writer.graph().locate(page, id);
			if (record.bytes != nullptr && examine_record(vacuum, record, id, &damaged[count]))
				count++;
		}
	}
	UnlockReleaseBuffer(buffer);
	for (uint32 i = 0; i < count; i++) {
		if (damaged[i].deleted)
			pass_on_edges(vacuum.writer, vacuum.remainder, damaged[i].id, damaged[i].lost, damaged[i].lost_count);
		else
			repair_record(vacuum.writer, vacuum.remainder, damaged[i].id, damaged[i].lost, damaged[i].lost_count);
		pages::reuse_buffers(vacuum.reuse);
		CHECK_FOR_INTERRUPTS();
	}
	if (count > 0)
		merge_meanwhile(vacuum);
}

/* For the curves of recall. A few popular nodes can answer most queries, so nodes also count by the edges to them.
 * Edges that an interrupted VACUUM has repaired are not counted. */
uint64 weight_of_deleted(const Vacuum &vacuum)
{
	const double lost_share = static_cast<double>(vacuum.lost_edges) / static_cast<double>(Max(vacuum.edges, 1));
	return Max(vacuum.deleted_nodes, static_cast<uint64>(lost_share * static_cast<double>(vacuum.live_nodes)));
}

void move_entry_point(Vacuum &vacuum)
{
	change_meta(vacuum.index, false, [&](MetaPage &meta) {
		IndexState &state = meta.state;
		if (state.entry_point == kNoNode || state.entry_level < vacuum.best_level ||
			vacuum.deleted.contains(state.entry_point)) {
			state.entry_point = vacuum.best_entry;
			state.entry_level = vacuum.best_entry == kNoNode ? 0 : vacuum.best_level;
		}
		state.node_count = vacuum.live_nodes;
		state.deleted_count = vacuum.deleted_nodes;
		meta.recall.removed_nodes += weight_of_deleted(vacuum);
	});
}

void repair_graph(Vacuum &vacuum)
{
	begin_phase(vacuum.index, VacuumPhase::kRepair, vacuum.blocks);
	vacuum.remainder.init(vacuum.writer.graph(), &vacuum.deleted, vacuum.highest);
	auto *damaged = static_cast<Damaged *>(palloc(
		sizeof(Damaged) * Max(vacuum.handle->format.slots_per_page[0], vacuum.handle->format.slots_per_page[1])));
	for (BlockNumber block = kMetaBlock + 1; block < vacuum.blocks; block++)
		if (!vacuum.without_nodes.contains(block))
			repair_page(vacuum, block, damaged);
	pfree(damaged);
	move_entry_point(vacuum);
}

/* A deleted node may have been the only way to a group, or to short vectors. The new edges can displace others, so
 * connect_graph() must follow. */
void find_lost_nodes(Vacuum &vacuum)
{
	constexpr uint64 kChangesPerDeleted = 4;
	LostNodes lost(vacuum.writer, Min(vacuum.deleted_nodes * kChangesPerDeleted, vacuum.live_nodes),
				   read_meta(vacuum.index).recall.removed_nodes);
	while (lost.examine_next()) {
		pg::vacuum_delay();
		pages::reuse_buffers(vacuum.reuse);
		merge_meanwhile(vacuum);
	}
}

/* ---- pass 3: free ---- */

/* Frees the deleted records of a page in one WAL record: metapage, node page. The
 * page becomes free, or joins the list of pages with free slots. */
uint32 free_records(Vacuum &vacuum, Buffer buffer, BlockNumber block, ValueRef *values)
{
	const IndexFormat &format = vacuum.handle->format;
	const int level_class = hnsw::level_class(page_opaque(BufferGetPage(buffer))->kind);
	uint32 value_count = 0, freed = 0;
	Buffer meta = lock_for_change(vacuum.index, kMetaBlock);
	LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
	PageChange change(vacuum.index, false);
	Page page = change.edit(buffer);
	PageOpaque *opaque = page_opaque(page);
	for (uint32 slot = 0; slot < format.slots_per_page[level_class]; slot++) {
		NodeHeader *header = header_at(page, format, level_class, slot);
		if (header->state == NodeState::kFree || !vacuum.deleted.contains(node_id(format, block, slot)))
			continue;
		if (level_class == 0 && format.values_apart())
			values[value_count++] = {header->value_block, header->value_item};
		const uint16 version = header->version;
		memset(static_cast<void *>(header), 0, sizeof *header);
		header->version = version;
		freed++;
	}
	opaque->slots_used -= freed;
	const bool empty = opaque->slots_used == 0 && !opaque->in_free_list;
	if (empty) {
		init_page(page, PageKind::kFree);
	} else if (!opaque->in_free_list) {
		IndexState &state = meta_page(change.edit(meta))->state;
		opaque->next = state.free_nodes[level_class];
		opaque->in_free_list = 1;
		state.free_nodes[level_class] = block;
	}
	change.finish();
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	UnlockReleaseBuffer(meta);
	if (empty)
		record_free_page(vacuum.index, block);
	return value_count;
}

bool has_deleted(Vacuum &vacuum, Page page, BlockNumber block)
{
	const IndexFormat &format = vacuum.handle->format;
	if (!is_node_page(page))
		return false;
	const int level_class = hnsw::level_class(page_opaque(page)->kind);
	for (uint32 slot = 0; slot < format.slots_per_page[level_class]; slot++)
		if (header_at(page, format, level_class, slot)->state != NodeState::kFree &&
			vacuum.deleted.contains(node_id(format, block, slot)))
			return true;
	return false;
}

void free_deleted(Vacuum &vacuum)
{
	begin_phase(vacuum.index, VacuumPhase::kFree, vacuum.blocks);
	for (BlockNumber block = kMetaBlock + 1; block < vacuum.blocks; block++) {
		if (vacuum.without_nodes.contains(block))
			continue;
		Buffer buffer = read_page(vacuum, block);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		const bool found = has_deleted(vacuum, BufferGetPage(buffer), block);
		LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
		const uint32 count = found ? free_records(vacuum, buffer, block, vacuum.values) : 0;
		ReleaseBuffer(buffer);
		if (found)
			PAUSE_POINT("page freed");
		free_values(vacuum.index, vacuum.handle->format, vacuum.values, count);
	}
}

/* ---- together ---- */

IndexBulkDeleteResult *vacuum_graph(IndexVacuumInfo *info, IndexBulkDeleteResult *stats,
									IndexBulkDeleteCallback callback, void *callback_state)
{
	Relation index = info->index;
	if (stats == nullptr)
		stats = static_cast<IndexBulkDeleteResult *>(palloc0(sizeof(IndexBulkDeleteResult)));
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw vacuum", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	LockPage(index, kVacuumLock, ExclusiveLock);
	LockPage(index, kGraphLock, ExclusiveLock);
	auto *vacuum = static_cast<Vacuum *>(palloc0(sizeof(Vacuum)));
	vacuum->info = info;
	vacuum->index = index;
	vacuum->stats = stats;
	vacuum->reuse = pages::begin_buffer_reuse(index);
	vacuum->callback = callback;
	vacuum->callback_state = callback_state;
	vacuum->handle = copy_handle(cached_handle(index, read_meta(index)), context);
	vacuum->blocks = RelationGetNumberOfBlocks(index);
	vacuum->best_entry = vacuum->highest = kNoNode;
	const Size ids = Size{vacuum->blocks} << vacuum->handle->format.slot_bits;
	vacuum->deleted.init(ids);
	vacuum->without_nodes.init(vacuum->blocks);
	vacuum->values = static_cast<ValueRef *>(
		palloc(sizeof(ValueRef) * (BLCKSZ / std::min(sizeof(NodeHeader), sizeof(PendingEntry)))));
	vacuum->writer.init(index, vacuum->handle, context);
	stats->num_index_tuples = 0;
	stats->estimated_count = false;

	pg::mark_block_changed(index, kMetaBlock, change_observer->metapage);
	remove_rows(*vacuum);
	if (vacuum->deleted_nodes + vacuum->deleted_uppers > 0) {
		PAUSE_POINT("records marked");
		if (want_copy_for_changes(index, vacuum->deleted_nodes))
			build_copy(index, LOG);
		repair_graph(*vacuum);
		PAUSE_POINT("repaired");
		begin_phase(index, VacuumPhase::kConnect, 0);
		find_lost_nodes(*vacuum);
		connect_graph(vacuum->writer, RelationGetNumberOfBlocks(index), vacuum->without_nodes, info->strategy,
					  vacuum->reuse);
		PAUSE_POINT("connected");
		free_deleted(*vacuum);
	}
	refresh_copy(vacuum->writer.graph());
	set_deleted_count(index, 0);
	stats->pages_deleted = 0;
	end_phases();
	UnlockPage(index, kGraphLock, ExclusiveLock);
	UnlockPage(index, kVacuumLock, ExclusiveLock);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return stats;
}

} /* namespace */

IndexBulkDeleteResult *hnsw_bulk_delete(IndexVacuumInfo *info, IndexBulkDeleteResult *stats,
										IndexBulkDeleteCallback callback, void *callback_state)
{
	return vacuum_graph(info, stats, callback, callback_state);
}

IndexBulkDeleteResult *hnsw_vacuum_cleanup(IndexVacuumInfo *info, IndexBulkDeleteResult *stats)
{
	if (info->analyze_only) {
		pages::call_autovacuum_if_due(info->index, kMethod);
		/* Without pending rows, no merge looks at the centre. */
		if (needs_new_centre(info->index))
			pages::ask_for_merge(info->index);
		measure_after_vacuum(info->index);
		return stats;
	}
	Relation index = info->index;
	if (stats != nullptr) /* rows were removed */
		clear_stale_marks(index, info->strategy);
	const MetaPage meta = read_meta(index);
	if (stats == nullptr && meta.state.deleted_count > 0)
		stats = vacuum_graph(info, stats, nullptr, nullptr);
	if (stats == nullptr) {
		stats = static_cast<IndexBulkDeleteResult *>(palloc0(sizeof(IndexBulkDeleteResult)));
		stats->num_index_tuples = info->num_heap_tuples;
		stats->estimated_count = true;
	}
	begin_phase(index, VacuumPhase::kMerge, 0);
	/* A load calls autovacuum every minute, and would seldom gather enough rows for a bulk merge. */
	if (MyBackendType != B_AUTOVAC_WORKER || !pages::is_merge_put_off(index)) {
		LockPage(index, kVacuumLock, ExclusiveLock);
		merge_pending(index, PG_UINT64_MAX);
		recentre_if_needed(index);
		UnlockPage(index, kVacuumLock, ExclusiveLock);
	}
	begin_phase(index, VacuumPhase::kRepair, 0);
	review_graph(index, info->strategy);
	end_phases();
	stats->num_pages = RelationGetNumberOfBlocks(index);
	IndexFreeSpaceMapVacuum(index);
	measure_after_vacuum(index);
	return stats;
}

/* A node stands for its newest row, because the others take no room. */
pages::RowSample sample_rows(Relation index, std::span<ItemPointerData> room)
{
	constexpr size_t kTriesPerRow = 32;
	const MetaPage meta = read_meta(index);
	if (meta.state.entry_point == kNoNode)
		return {};
	PageGraph graph;
	graph.init(index, copy_handle(cached_handle(index, meta), CurrentMemoryContext), CurrentMemoryContext);
	const BlockNumber blocks = RelationGetNumberOfBlocks(index);
	pg_prng_state random;
	pg_prng_seed(&random, meta.state.node_count);
	size_t count = 0, tries = 0;
	for (; count < room.size() && tries < kTriesPerRow * room.size(); tries++)
		graph.visit(random_node(meta.format, blocks, &random), [&](ConstNodeRecord record) {
			if (const NodeHeader &header = record.header(); header.level == 0 && header.row_count > 0)
				room[count++] = tid_of(header.rows[header.row_count - 1]);
		});
	const double slots = static_cast<double>(blocks - 1) * meta.format.slots_per_page[0];
	return {room.first(count), slots * static_cast<double>(count) / static_cast<double>(tries)};
}

} /* namespace vecext::hnsw */
