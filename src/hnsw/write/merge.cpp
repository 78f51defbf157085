/*
 * merge.cpp: see merge.h.
 */
#include <algorithm>
#include <bit>
#include <utility>

#include "hnsw/write/merge.h"

extern "C" {
#include "miscadmin.h"
#include "storage/freespace.h"
#include "storage/lmgr.h"
#include "utils/memutils.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/copy/refresh.h"
#include "hnsw/write/bulk_merge.h"
#include "hnsw/write/lost_nodes.h"
#include "hnsw/write/merge_helpers.h"
#include "hnsw/write/merge_plan.h"
#include "hnsw/pages/node_codes.h"
#include "hnsw/pages/pending.h"
#include "hnsw/pages/value_pages.h"
#include "pages/merge_room.h"
#include "pg/injection.h"

namespace vecext::hnsw {

namespace {

/* Rows whose mean becomes the centre, when the first merge starts a graph. */
constexpr uint32 kPendingRowsForCentre = 10000;

/* Entries that are not waited beyond, in units of kFewestRowsToLearnFrom: of rows that
 * die as fast as they come there may never be enough, and scans read all entries. */
constexpr uint64 kMostAwaited = 8;

constexpr uint64 kRowsPerLookAtCopy = 256;

/* ---- what codes are relative to ---- */

/* Pending values in full precision: a uniform sample of them, their (for cosine
 * normalised) sum. */
struct PendingSample {
	const IndexHandle *handle;
	uint32 capacity;
	float *rows;
	double *sum;
	uint64 summed;
	ReservoirSample choice;
	float *wide;
};

void add_to_sample(PendingSample &sample, const void *value, float norm)
{
	const uint32 dims = sample.handle->format.dims;
	const float *wide = widened(sample.handle->format, value, sample.wide);
	const uint32 place = sample.choice.next();
	if (place < sample.capacity)
		memcpy(sample.rows + Size{place} * dims, wide, sizeof(float) * dims);
	if (sample.summed == kPendingRowsForCentre)
		return;
	const double scale = sample.handle->metric() == Metric::kCosine ? 1.0 / norm : 1.0;
	for (uint32 d = 0; d < dims; d++)
		sample.sum[d] += wide[d] * scale;
	sample.summed++;
}

void add_page_to_sample(PageGraph &graph, const PendingCopy &copy, PendingSample &sample)
{
	for (const PendingEntry &entry : std::span(copy.entries, copy.count))
		if (is_waiting(entry))
			if (const void *value = graph.read_value({entry.value_block, entry.value_item}, &entry.row))
				add_to_sample(sample, value, entry.norm);
}

/* Enough rows for the centre, and for the model if nodes have codes. */
PendingSample sample_pending(Relation index, const MetaPage &meta, const IndexHandle *handle)
{
	const uint32 dims = meta.format.dims;
	const uint32 capacity = handle->compact() ? quantizer_training_rows(quantizer_options(meta.format, meta.codes)) : 0;
	const uint64 enough = Max(capacity, kPendingRowsForCentre);
	const uint64 rows = Min(pending_rows(index, meta.state, meta.format), capacity);
	PendingSample sample = {
		.handle = handle,
		.capacity = static_cast<uint32>(rows),
		.rows = static_cast<float *>(MemoryContextAllocHuge(CurrentMemoryContext, sizeof(float) * dims * (rows + 1))),
		.sum = static_cast<double *>(palloc0(sizeof(double) * dims)),
		.summed = 0,
		.choice = ReservoirSample(static_cast<uint32>(rows), meta.format.rotation_seed),
		.wide = static_cast<float *>(palloc(sizeof(float) * dims)),
	};
	PageGraph graph;
	graph.init(index, handle, CurrentMemoryContext);
	PendingCopy copy = make_pending_copy(meta.format);
	for (BlockNumber block = meta.state.pending_head; block != InvalidBlockNumber && sample.choice.seen() < enough;
		 block = copy.next) {
		if (!copy_pending_page(meta.format, index, block, &copy))
			break;
		add_page_to_sample(graph, copy, sample);
		CHECK_FOR_INTERRUPTS();
	}
	return sample;
}

const float *mean_of(const PendingSample &sample)
{
	const uint32 dims = sample.handle->format.dims;
	auto *centre = static_cast<float *>(palloc(sizeof(float) * dims));
	for (uint32 d = 0; d < dims; d++)
		centre[d] = static_cast<float>(sample.sum[d] / static_cast<double>(sample.summed));
	return centre;
}

/* Of the rows left, that is: the chain has entries of rows that died, too. */
bool has_enough_rows(const MetaPage &meta, const PendingSample &sample, uint64 pending)
{
	return sample.choice.seen() >= rows_to_learn_from(meta) || pending >= kMostAwaited * kFewestRowsToLearnFrom;
}

/* Before the first row enters an empty graph: the mean of the pending rows
 * becomes the centre that codes are relative to, and nodes' codes are learned from
 * them. Cancelled before its end, what it wrote is lost space. False when rows have to
 * wait; of rows that died there is nothing to learn, and nothing to wait for. */
bool learn_codes(Relation index, const MetaPage &meta, const IndexHandle *handle)
{
	const PendingSample sample = sample_pending(index, meta, handle);
	if (sample.summed == 0)
		return true;
	if (!has_enough_rows(meta, sample, pending_rows(index, meta.state, meta.format)))
		return false;
	const ValueRef centre =
		write_centre(index, false, handle->has_space() ? mean_of(sample) : nullptr, meta.format.dims);
	NodeCodeState codes = meta.codes;
	if (handle->compact())
		codes.model =
			write_model(index, false, meta.format, codes, sample.rows, sample.choice.filled(), 1, &codes.model_bytes);
	publish_codes(index, false, centre, codes);
	return true;
}

struct MergeLimits {
	uint64 max_rows;
	TimestampTz until;
	bool during_repair;
	Bulk bulk;
};

void begin_lookahead(Merge &merge, BlockNumber head)
{
	JobBoard *board = board_of_helpers();
	if (board == nullptr || merge.lacks_codes)
		return;
	merge.lookahead = static_cast<Lookahead *>(palloc0(sizeof(Lookahead)));
	merge.lookahead->begin(*board, merge.writer.search(), head);
}

void end_lookahead(const Merge &merge)
{
	if (merge.lookahead == nullptr)
		return;
	merge.lookahead->end();
	ereport(DEBUG1, (errmsg_internal("merged " UINT64_FORMAT " rows, " UINT64_FORMAT " of them by shortlists",
									 merge.merged, merge.lookahead->shortlisted())));
}

/* A long merge can outgrow the copy, and nobody else can build one while it holds the graph. Without a copy, a row
 * costs three times as much. Returns after how many rows to look again: late after a build, in case copies keep
 * being dropped. */
uint64 renew_copy(Merge &merge)
{
	constexpr uint64 kNodesPerRow = 16;
	count_new_nodes(merge.index, std::exchange(merge.new_nodes, 0));
	if (!want_copy_for_changes(merge.index, count_pending(merge.index)))
		return kRowsPerLookAtCopy;
	build_copy(merge.index, LOG);
	return Max(kRowsPerLookAtCopy, read_meta(merge.index).state.node_count / kNodesPerRow);
}

void link_lost_nodes(Merge &merge, uint64 seed, bool gives_way)
{
	GivingWay giving_way(gives_way ? merge.index : nullptr);
	LostNodes lost(merge.writer, merge.merged, seed);
	while (lost.examine_next() && !giving_way.is_time() && pages::has_room_to_merge()) {
	}
	refresh_copy(merge.writer.graph());
}

uint64 merge_in_context(Relation index, const MergeLimits &limits, MemoryContext context)
{
	MetaPage meta = read_meta(index);
	/* Rows appended after this belong to the next merge. */
	const uint64 pending = pending_rows(index, meta.state, meta.format);
	const uint64 end = meta.state.pending_head_number + pending;
	if (pending == 0 || waits_for_codes(meta, pending))
		return 0;
	const bool has_codes = meta.format.pending_bits != 0 || meta.format.compact != 0;
	if (has_codes && meta.state.centre_version == 0 && meta.state.entry_point == kNoNode) {
		if (!learn_codes(index, meta, copy_handle(cached_handle(index, meta), context)))
			return 0;
		meta = read_meta(index);
		PAUSE_POINT("codes");
	}
	auto *merge = static_cast<Merge *>(palloc0(sizeof(Merge)));
	merge->index = index;
	merge->handle = copy_handle(cached_handle(index, meta), context);
	merge->context = context;
	merge->row_context = AllocSetContextCreate(context, "hnsw merge row", ALLOCSET_DEFAULT_SIZES);
	merge->lacks_codes = waits_for_codes(meta, 0);
	pg::refit_recent_buffers(index);
	merge->writer.init(index, merge->handle, context);
	merge->page = make_pending_copy(meta.format);
	merge->refs = static_cast<ValueRef *>(palloc(sizeof(ValueRef) * pending_capacity(meta.format)));
	if (limits.bulk != Bulk::kNo && !merge->lacks_codes && merge_in_bulk(*merge, limits.bulk == Bulk::kGivingWay))
		meta = read_meta(index);
	merge->max_rows = limits.max_rows;
	merge->until = limits.until;
	if (!limits.during_repair) {
		merge->writer.search().count_deleted();
		begin_lookahead(*merge, meta.state.pending_head);
	}
	/* Other merges are short, or are part of a repair. */
	uint64 next_look = limits.bulk == Bulk::kYes ? kRowsPerLookAtCopy : PG_UINT64_MAX;
	while (meta.state.pending_head_number < end && merge->merged < limits.max_rows &&
		   merge_page(*merge, meta.state.pending_head)) {
		if (merge->merged >= next_look)
			next_look = merge->merged + renew_copy(*merge);
		meta = read_meta(index);
	}
	/* Behind a page with rows that have to wait none can leave the chain, but rows can. */
	while (merge->postponed && merge->page.next != InvalidBlockNumber && merge->page.header.first_number < end)
		merge_page(*merge, merge->page.next);
	end_lookahead(*merge);
	count_new_nodes(index, merge->new_nodes);
	if (!limits.during_repair)
		link_lost_nodes(*merge, end, limits.bulk == Bulk::kGivingWay);
	return merge->merged;
}

uint64 merge_within(Relation index, const MergeLimits &limits)
{
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw merge", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	LockPage(index, kProgressLock, ExclusiveLock);
	const uint64 merged = merge_in_context(index, limits, context);
	UnlockPage(index, kProgressLock, ExclusiveLock);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return merged;
}

} /* namespace */

/* The default format never keeps rows waiting. Its codes need only a centre. */
uint32 rows_to_learn_from(const MetaPage &meta)
{
	if (meta.format.compact == 0)
		return 0;
	const bool is_rabitq = static_cast<QuantizerKind>(meta.codes.kind) == QuantizerKind::kRabitq;
	return meta.format.relies_on_copy() && is_rabitq ? 1 : kFewestRowsToLearnFrom;
}

/* Pending rows hold their vectors, and the file keeps that room. That would be most of a small index without
 * vectors. Codes other than RaBitQ need many rows for their training. */
int pending_limit(Relation index, const MetaPage &meta)
{
	constexpr uint64 kElements = uint64{384} * 1024, kNodesPerPendingRow = 32;
	const int limit = option_pending_limit(index, meta.format.pending_bits != 0);
	if (!meta.format.exact_in_heap() || options_of(index).pending_limit != kPendingLimitAuto ||
		static_cast<QuantizerKind>(meta.codes.kind) != QuantizerKind::kRabitq)
		return limit;
	const uint64 rows = Max(kElements / meta.format.dims, meta.state.node_count / kNodesPerPendingRow);
	return static_cast<int>(std::clamp<uint64>(std::bit_floor(rows), kFewestRowsToLearnFrom, limit));
}

bool waits_for_codes(const MetaPage &meta, uint64 pending)
{
	return meta.state.centre_version == 0 && pending < rows_to_learn_from(meta);
}

uint64 merge_pending_locked(Relation index, uint64 max_rows, TimestampTz until, Bulk bulk)
{
	return merge_within(index, {max_rows, until, false, bulk});
}

void merge_during_repair(Relation index)
{
	merge_within(index, {PG_UINT64_MAX, DT_NOEND, true, Bulk::kNo});
}

uint64 merge_pending(Relation index, uint64 max_rows, TimestampTz until)
{
	if (want_copy_for_changes(index, count_pending(index)))
		build_copy(index, LOG);
	pages::lock_writer_after_vacuum(index, ExclusiveLock);
	const bool called = call_helpers(index);
	const uint64 merged = merge_pending_locked(index, max_rows, until, Bulk::kYes);
	if (called)
		dismiss_helpers();
	UnlockPage(index, kGraphLock, ExclusiveLock);
	return merged;
}

/* ---- freeing values ---- */

namespace {

/* Frees the first chunks of `count` values, all on `block`, whose places in `refs` get
 * those of the second ones. */
void free_first_chunks(Relation index, const IndexFormat &format, BlockNumber block, ValueRef *refs, uint32 count)
{
	Buffer buffer = lock_for_change(index, block);
	PageChange change(index, false);
	Page page = change.edit(buffer);
	for (uint32 i = 0; i < count; i++) {
		uint32 bytes;
		const ValueChunk *chunk = chunk_at(page, refs[i].item, &bytes);
		const OffsetNumber item = refs[i].item;
		refs[i] = chunk != nullptr ? ValueRef{chunk->next_block, chunk->next_item} : ValueRef{InvalidBlockNumber, 0};
		/* Closing the gap moves, and so logs, what stays. Among pending values alone, the page is soon empty. */
		if (chunk != nullptr && format.values_apart()) {
			PageIndexTupleDeleteNoCompact(page, item);
			PageSetHasFreeLinePointers(page);
		} else if (chunk != nullptr) {
			ItemIdSetUnused(PageGetItemId(page, item));
		}
	}
	bool empty = true;
	for (OffsetNumber item = FirstOffsetNumber; item <= PageGetMaxOffsetNumber(page); item++)
		empty = empty && !ItemIdIsUsed(PageGetItemId(page, item));
	if (empty)
		init_page(page, PageKind::kFree);
	change.finish();
	const Size room = PageGetExactFreeSpace(BufferGetPage(buffer));
	UnlockReleaseBuffer(buffer);
	if (empty)
		record_free_page(index, block);
	else if (format.values_apart())
		RecordPageWithFreeSpace(index, block, room);
}

} /* namespace */

void free_values(Relation index, const IndexFormat &format, ValueRef *refs, uint32 count)
{
	std::sort(refs, refs + count, [](const ValueRef &a, const ValueRef &b) { return a.block < b.block; });
	for (uint32 first = 0, i = 0; i < count; first = i) {
		while (i < count && refs[i].block == refs[first].block)
			i++;
		if (refs[first].block != InvalidBlockNumber)
			free_first_chunks(index, format, refs[first].block, refs + first, i - first);
	}
	for (uint32 i = 0; i < count; i++)
		free_value(index, refs[i]);
}

} /* namespace vecext::hnsw */
