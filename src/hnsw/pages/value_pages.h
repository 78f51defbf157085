/*
 * value_pages.h: values stored apart from a record: those of pending rows, those
 * too large for a record, and the centre of the codes.
 *
 * A value is a chain of chunks (pages.h, ValueChunk), one chunk for all that fit
 * a page. Chunks are items behind line pointers, so a page keeps its other
 * values in place when one is freed. The later chunks of a long value are
 * written before the first one; a crash between leaves chunks that nothing refers
 * to: space lost until REINDEX, which hnsw_check() reports as a warning.
 *
 * A reader may come with a reference to a value that was freed meanwhile, and
 * even replaced by another: read functions return false when nothing of the
 * expected size (and, if given, row) is there.
 */
#pragma once

#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* What of `remaining` bytes of a value its next chunk has. That cannot be read from the
 * chunk's item, which is padded. */
constexpr uint32 chunk_bytes_of(uint32 remaining)
{
	return Min(remaining, static_cast<uint32>(kMaxChunkBytes));
}

/* Bytes that a chunk takes of its page, with a line pointer that may have to be added. */
Size room_for_chunk(uint32 data_bytes);

/* Puts a chunk on `page`, an image of `block` that has room for it. */
ValueRef put_chunk(Relation index, Page page, BlockNumber block, const ValueChunk &head, const uint8 *data,
				   uint32 bytes);

/* The second chunk of a value, and what the first is to have of its bytes. */
struct LaterChunks {
	ValueRef next;
	uint32 first_bytes;
};

/* Writes all chunks of a value but the first, the last one first, each by
 * write(head, data, bytes), which returns where it is. */
template <class Write> LaterChunks write_later_chunks(const RowId &row, const uint8 *data, uint32 bytes, Write write)
{
	LaterChunks later = {{InvalidBlockNumber, 0}, chunk_bytes_of(bytes)};
	for (uint32 end = bytes; end > later.first_bytes;) {
		const uint32 part = (end - later.first_bytes) % static_cast<uint32>(kMaxChunkBytes);
		const uint32 size = part != 0 ? part : static_cast<uint32>(kMaxChunkBytes);
		end -= size;
		later.next = write(ValueChunk{later.next.block, later.next.item, row, 0}, data + end, size);
	}
	return later;
}

/* A value page with room, exclusively locked, and whether it must be
 * initialised as one first. */
struct ValuePlace {
	Buffer buffer;
	bool fresh;
};

/* Writes all chunks of a value but the first, and finds a page for the first:
 * `hint` is tried before the free space map. The caller finishes by
 * put_first_chunk() within its own PageChange and then unlocks the buffer. */
struct ValueWriter {
	Relation index;
	bool building;
	RowId row;
	const uint8 *data;
	uint32 bytes;
	ValueRef next;      /* the second chunk */
	uint32 first_bytes; /* of data in the first chunk */
	ValuePlace place;
	Size lone_offset; /* on its page, where the value has that to itself; else 0 */
};
ValueWriter begin_value(Relation index, bool building, const RowId &row, const void *data, uint32 bytes,
						BlockNumber hint);
/* The same for a value that gets a page to itself, at `offset`, where the node's
 * record will have it: who merges the row makes the page the node's, and does not
 * log the value once more (IndexFormat::values_become_nodes). */
ValueWriter begin_lone_value(Relation index, const RowId &row, const void *data, uint32 bytes, Size offset);
/* `page` is place.buffer's image. Returns where the value begins. */
ValueRef put_first_chunk(const ValueWriter &writer, Page page);
/* Unlocks and records the page's remaining room. */
void end_value(const ValueWriter &writer);

/* begin, put and end in one change of its own. */
ValueRef write_value(Relation index, bool building, const RowId &row, const void *data, uint32 bytes);

/* Total size of a value, 0 when nothing begins there. */
uint32 stored_value_bytes(Relation index, const ValueRef &ref);

/* Copies a value of at most `capacity` bytes to `out`; sets *bytes. */
bool copy_value(Relation index, const ValueRef &ref, const RowId *row, void *out, uint32 capacity, uint32 *bytes);

/* Frees all chunks of a value. */
void free_value(Relation index, const ValueRef &ref);

/* The chunk at `item` of a locked page, or null. Sets *bytes to its data size. */
const ValueChunk *chunk_at(Page page, OffsetNumber item, uint32 *bytes);

/* Whether a page holds one value at `offset` and nothing else. */
bool holds_lone_value(Page page, Size offset);

} /* namespace vecext::hnsw */
