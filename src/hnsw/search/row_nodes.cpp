/*
 * row_nodes.cpp: see row_nodes.h. A row's hash chooses a bucket, in which the newest hints push out the oldest.
 */
#include <algorithm>
#include <limits>

#include "hnsw/search/row_nodes.h"

#include "pg/read_ahead.h"

namespace vecext::hnsw {

struct RowNodes {
	struct Hint {
		uint32 hash;
		uint32 node; /* 0, which would lie on the metapage, is none */
	};
	static constexpr uint32 kBucketHints = 16;

	Oid file;
	Hint *hints;
	uint64 buckets;
	uint64 last_use;
	BlockNumber blocks, last_read;

	std::span<Hint> bucket(uint32 hash) const { return {hints + (hash * buckets >> 32) * kBucketHints, kBucketHints}; }
};

namespace {

constexpr size_t kBucketBytes = sizeof(RowNodes::Hint) * RowNodes::kBucketHints;

RowNodes hinted_indexes[16];
uint64 hint_uses;

void forget_hints(RowNodes &hints)
{
	if (hints.hints != nullptr)
		pfree(hints.hints);
	hints = {};
}

/* Only idle hints give way, or indexes that are searched in turns would never finish learning. */
RowNodes *make_hints(Oid file, uint64 buckets)
{
	constexpr uint64 kUsesUntilIdle = 256;
	uint64 all_buckets = buckets;
	for (RowNodes &other : hinted_indexes) {
		if (other.file == file || other.last_use + kUsesUntilIdle < hint_uses)
			forget_hints(other);
		all_buckets += other.buckets;
	}
	RowNodes *made = std::ranges::find(hinted_indexes, InvalidOid, &RowNodes::file);
	if (made == std::end(hinted_indexes) || all_buckets * kBucketBytes > Min(get_hash_memory_limit(), MaxAllocSize))
		return nullptr;
	made->hints = static_cast<RowNodes::Hint *>(MemoryContextAllocZero(TopMemoryContext, buckets * kBucketBytes));
	made->buckets = buckets;
	made->file = file;
	return made;
}

void add_hint(const RowNodes &hints, const RowId &row, uint32 node)
{
	const uint32 hash = packed::Graph::hash(row);
	const std::span<RowNodes::Hint> bucket = hints.bucket(hash);
	const auto replaced = std::ranges::find(bucket.begin(), bucket.end() - 1, hash, &RowNodes::Hint::hash);
	std::copy_backward(bucket.begin(), replaced, replaced + 1);
	bucket[0] = {hash, node};
}

void learn_page(const RowNodes &hints, const IndexReader &reader, BlockNumber block)
{
	const IndexFormat &format = reader.handle->format;
	const Buffer buffer = ReadBufferExtended(reader.index, MAIN_FORKNUM, block, RBM_NORMAL, pg::read_ring());
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const uint32 slots = is_page_of_kind(BufferGetPage(buffer), PageKind::kNode) ? format.slots_per_page[0] : 0;
	for (uint32 slot = 0; slot < slots; slot++) {
		const uint32 node = node_id(format, block, slot);
		const ConstNodeRecord record = reader.graph.locate(BufferGetPage(buffer), node);
		for (int i = 0; record.bytes != nullptr && i < record.header().row_count; i++)
			add_hint(hints, record.header().rows[i], node);
	}
	UnlockReleaseBuffer(buffer);
}

} /* namespace */

RowNodes *open_row_nodes(Relation index, uint64 nodes)
{
	constexpr uint64 kNodesPerNewBucket = 10, kMostNodesPerBucket = 13;
	const Oid file = pg::relation_file_number(index);
	hint_uses++;
	RowNodes *hints = std::ranges::find(hinted_indexes, file, &RowNodes::file);
	if (hints == std::end(hinted_indexes) || nodes > hints->buckets * kMostNodesPerBucket)
		hints = make_hints(file, nodes / kNodesPerNewBucket + 1);
	if (hints != nullptr) {
		hints->last_use = hint_uses;
		hints->blocks = RelationGetNumberOfBlocks(index);
	}
	return hints;
}

void find_row_nodes(const RowNodes &hints, const IndexFormat &format, std::span<const RowId> rows,
					packed::RowBound *bounds)
{
	for (const RowId &row : rows)
		__builtin_prefetch(hints.bucket(packed::Graph::hash(row)).data());
	for (const RowId &row : rows) {
		const uint32 hash = packed::Graph::hash(row);
		const std::span<RowNodes::Hint> bucket = hints.bucket(hash);
		const auto hint = std::ranges::find(bucket, hash, &RowNodes::Hint::hash);
		/* TRUNCATE can shorten a file. */
		const bool is_known = hint != bucket.end() && hint->node != 0 && block_of(format, hint->node) < hints.blocks;
		*bounds++ = {-std::numeric_limits<float>::infinity(), is_known ? hint->node : kNoNode};
	}
}

void learn_row_nodes(RowNodes &hints, const IndexReader &reader, uint32 pages)
{
	for (uint32 i = 0; i < Min(pages, hints.blocks); i++) {
		CHECK_FOR_INTERRUPTS();
		hints.last_read = (hints.last_read + 1) % hints.blocks;
		learn_page(hints, reader, hints.last_read);
	}
}

} /* namespace vecext::hnsw */
