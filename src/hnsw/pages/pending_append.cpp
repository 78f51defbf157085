/*
 * pending_append.cpp: see pending_append.h.
 */
#include "hnsw/pages/pending_append.h"

#include "hnsw/pages/value_pages.h"
#include "pages/merge_job.h"
#include "pg/injection.h"

#include "vecext/hnsw/centre_code.h"

namespace vecext::hnsw {

namespace {

/* What this backend remembers of its appends to one index. */
struct Appender {
	Oid index, file;
	uint32 contention;          /* rises if more than one append in five meets another */
	BlockNumber block;          /* of its private page */
	uint64 first_number;        /* of that page */
	uint32 next_entry, entries; /* it has no page if they are equal */

	void note_append(bool has_met_another)
	{
		constexpr uint32 kPerMeeting = 4, kMost = 32;
		contention = has_met_another ? Min(contention + kPerMeeting, kMost) : Max(contention, 1U) - 1;
	}
	bool wants_page() const { return contention >= TEST_SETTING("contention_for_page", 16U); }
};

/* Indexes may share a place. The size is prime, because the OIDs of partitions come in equal steps. */
Appender &appender_of(Relation index)
{
	static Appender appenders[127];
	Appender &appender = appenders[RelationGetRelid(index) % lengthof(appenders)];
	if (appender.index != RelationGetRelid(index) || appender.file != index->rd_rel->relfilenode)
		appender = {RelationGetRelid(index), index->rd_rel->relfilenode, 0, InvalidBlockNumber, 0, 0, 0};
	return appender;
}

/* A row, ready to be copied to the pages. */
struct NewEntry {
	const RowId &row;
	const IndexedValue &value;
	std::span<const uint8> stored;
	CentreCode code;
	uint64_t *words;
};

void encode_entry(const IndexHandle *handle, NewEntry &entry)
{
	const CodeSpace &space = handle->space;
	auto *projection = static_cast<float *>(palloc(sizeof(float) * space.padded));
	auto *wide = static_cast<float *>(palloc(sizeof(float) * space.dims));
	entry.words = static_cast<uint64_t *>(palloc(code_bytes(space.padded, space.bits)));
	space.project(entry.value.value, projection);
	entry.code = encode_from_centre(space, kernels(), entry.value.value, projection, wide, entry.words);
}

/* Writes value and entry in one WAL record, and unlocks the pending page. Returns the number of the next entry. */
uint64 write_entry(Relation index, const IndexHandle *handle, Buffer buffer, uint32 place, const NewEntry &given)
{
	const IndexedValue &value = given.value;
	const BlockNumber hint = pending_header(BufferGetPage(buffer))->value_tail;
	const ValueWriter writer =
		handle->format.values_become_nodes()
			? begin_lone_value(index, given.row, value.value.data, value.bytes, handle->lone_value_offset())
			: begin_value(index, false, given.row, given.stored.data(), given.stored.size(), hint);
	PageChange change(index, false);
	Page page = change.edit(buffer);
	const ValueRef ref = put_first_chunk(writer, change.edit(writer.place.buffer));
	PendingPageHeader *header = pending_header(page);
	PendingEntry *entry = pending_entry(page, handle->format, place);
	*entry = {
		.row = given.row,
		.state = PendingState::kPending,
		.killed = 0,
		.value_block = ref.block,
		.value_item = ref.item,
		.reserved = 0,
		.norm = value.value.norm,
		.node = kNoNode,
		.error = given.code.error,
		.add = given.code.factors.add,
		.scale = given.code.factors.scale,
		.value_taken = 0,
	};
	if (given.words != nullptr)
		memcpy(pending_code(entry), given.words, code_bytes(handle->space.padded, handle->space.bits));
	header->count = Max(header->count, place + 1);
	header->value_tail = ref.block;
	const uint64 number = header->first_number + place + 1;
	change.finish();
	end_value(writer);
	UnlockReleaseBuffer(buffer);
	return number;
}

bool has_room(Page page, const IndexFormat &format, uint32 centre_version)
{
	return pending_header(page)->count < pending_capacity(format) &&
		   pending_header(page)->centre_version == centre_version;
}

/* Links an empty page behind `tail`, which is invalid in an index without a chain. All three buffers are locked. */
Page link_page(PageChange &change, Buffer meta, Buffer tail, Buffer fresh)
{
	IndexState &state = meta_page(change.edit(meta))->state;
	PendingPageHeader header = {
		.sequence = 1,
		.first_number = state.pending_head_number,
		.count = 0,
		.centre_version = state.centre_version,
		.value_tail = InvalidBlockNumber,
		.is_private = 0,
	};
	state.pending_tail = BufferGetBlockNumber(fresh);
	if (BufferIsValid(tail)) {
		const PendingPageHeader *before = pending_header(BufferGetPage(tail));
		header.sequence = before->sequence + 1;
		header.first_number = before->first_number + before->count;
		header.value_tail = before->value_tail;
		page_opaque(change.edit(tail))->next = state.pending_tail;
	} else {
		state.pending_head = state.pending_tail;
	}
	Page page = change.edit(fresh);
	init_page(page, PageKind::kPending);
	*pending_header(page) = header;
	return page;
}

/* Adds a page for all writers, unless another has just done so. */
void add_shared_page(Relation index, const IndexFormat &format)
{
	const Buffer meta = lock_for_change(index, kMetaBlock);
	const IndexState &state = meta_page(BufferGetPage(meta))->state;
	const Buffer tail =
		state.pending_tail != InvalidBlockNumber ? lock_for_change(index, state.pending_tail) : InvalidBuffer;
	if (!BufferIsValid(tail) || !has_room(BufferGetPage(tail), format, state.centre_version)) {
		const Buffer fresh = new_buffer(index);
		PageChange change(index, false);
		link_page(change, meta, tail, fresh);
		change.finish();
		UnlockReleaseBuffer(fresh);
	}
	if (BufferIsValid(tail))
		UnlockReleaseBuffer(tail);
	UnlockReleaseBuffer(meta);
}

/* The index has a chain. The file grows before the shared pages are locked. */
void add_private_page(Relation index, const IndexFormat &format, Appender &appender)
{
	const Buffer fresh = new_buffer(index);
	const Buffer meta = lock_for_change(index, kMetaBlock);
	const Buffer tail = lock_for_change(index, meta_page(BufferGetPage(meta))->state.pending_tail);
	PageChange change(index, false);
	Page page = link_page(change, meta, tail, fresh);
	PendingPageHeader *header = pending_header(page);
	header->count = pending_capacity(format);
	header->value_tail = InvalidBlockNumber; /* so that its values do not share a page either */
	header->is_private = 1;
	for (uint32 i = 0; i < header->count; i++) {
		PendingEntry *entry = pending_entry(page, format, i);
		entry->state = PendingState::kDead;
		entry->value_taken = 1; /* there is no value to free */
	}
	const uint64 first_number = header->first_number;
	change.finish();
	appender.block = BufferGetBlockNumber(fresh);
	appender.first_number = first_number;
	appender.next_entry = 0;
	appender.entries = pending_capacity(format);
	UnlockReleaseBuffer(fresh);
	UnlockReleaseBuffer(tail);
	UnlockReleaseBuffer(meta);
}

/* Invalid if there is none, or a merge has reached it. The head cannot move while the metapage is locked. */
Buffer lock_private_page(Relation index, uint32 centre_version, Appender &appender)
{
	if (appender.next_entry == appender.entries)
		return InvalidBuffer;
	PAUSE_POINT("private page");
	const Buffer meta = ReadBuffer(index, kMetaBlock);
	LockBuffer(meta, BUFFER_LOCK_SHARE);
	const bool is_behind_head = meta_page(BufferGetPage(meta))->state.pending_head_number < appender.first_number;
	const Buffer buffer = is_behind_head ? lock_for_change(index, appender.block) : InvalidBuffer;
	UnlockReleaseBuffer(meta);
	if (is_behind_head && pending_header(BufferGetPage(buffer))->centre_version == centre_version)
		return buffer;
	if (is_behind_head)
		UnlockReleaseBuffer(buffer);
	/* Merges keep up with this backend, so another page would stay mostly empty too. */
	appender.entries = appender.next_entry;
	appender.contention = 0;
	return InvalidBuffer;
}

/* The last page of the chain. Invalid if `block` was merged and freed since the metapage was read. */
Buffer lock_tail(Relation index, BlockNumber block, Appender &appender)
{
	while (block != InvalidBlockNumber) {
		const Buffer buffer = ReadBuffer(index, block);
		const bool is_busy = !ConditionalLockBuffer(buffer);
		if (is_busy)
			LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
		Page page = BufferGetPage(buffer);
		const bool is_pending = is_page_of_kind(page, PageKind::kPending);
		const bool is_last = is_pending && page_opaque(page)->next == InvalidBlockNumber;
		if (is_busy || is_last)
			appender.note_append(is_busy || (pending_header(page)->is_private != 0 && block != appender.block));
		if (is_last)
			return buffer;
		block = is_pending ? page_opaque(page)->next : InvalidBlockNumber;
		UnlockReleaseBuffer(buffer);
	}
	return InvalidBuffer;
}

} /* namespace */

uint64 append_pending(Relation index, const IndexHandle *handle, const RowId &row, const IndexedValue &value)
{
	NewEntry entry = {row, value, stored_form(handle->format, value), {}, nullptr};
	if (handle->has_space())
		encode_entry(handle, entry);
	Appender &appender = appender_of(index);
	for (;;) {
		const MetaPage meta = read_meta(index);
		const uint64 head = meta.state.pending_head_number;
		if (meta.state.centre_version != handle->centre_version) {
			/* The first merge has fixed the centre. */
			handle = cached_handle(index, meta);
			if (handle->has_space())
				encode_entry(handle, entry);
		}
		if (const Buffer own = lock_private_page(index, handle->centre_version, appender); BufferIsValid(own))
			return write_entry(index, handle, own, appender.next_entry++, entry) - head;
		const Buffer tail = lock_tail(index, meta.state.pending_tail, appender);
		/* A page behind an empty tail would count as the head. An index of our own can be emptied under the page. */
		const uint32 count = BufferIsValid(tail) ? pending_header(BufferGetPage(tail))->count : 0;
		const bool leaves_tail = count > 0 && appender.wants_page() && !pages::is_ours_alone(index);
		if (BufferIsValid(tail) && !leaves_tail &&
			has_room(BufferGetPage(tail), handle->format, handle->centre_version))
			return write_entry(index, handle, tail, count, entry) - head;
		if (BufferIsValid(tail))
			UnlockReleaseBuffer(tail);
		PAUSE_POINT("pending full");
		if (leaves_tail)
			add_private_page(index, handle->format, appender);
		else
			add_shared_page(index, handle->format);
		CHECK_FOR_INTERRUPTS();
	}
}

} /* namespace vecext::hnsw */
