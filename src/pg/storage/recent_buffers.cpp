/*
 * recent_buffers.cpp: see recent_buffers.h.
 */
#include "pg/storage/recent_buffers.h"

#include <algorithm>
#include <bit>
#include <span>
#include <utility>

extern "C" {
#include "utils/memutils.h"
}

#include "pg/storage/buffer_pool.h"
#include "pg/storage/shortcuts.h"

namespace vecext::pg {

namespace {

constexpr uint32 kFirstRecentBuffers = 256, kMaxRecentBuffers = 1u << 20;
/* Of 16 tables, or partitions, and an index each: one more than there is room for, and
 * queries of all in turn would find every map forgotten. */
constexpr int kRecentRelations = 32;

/* The maps of the relations that this backend searched last. */
struct RecentRelation {
	Oid relid;
	RelFileNumber file;
	uint64 used; /* recent_clock at the last use */
	uint64 uses;
	RecentBuffers map;
};
RecentRelation recent_relations[kRecentRelations];
uint64 recent_clock;

void forget_entries(RecentBuffers *map)
{
	std::fill_n(map->entries, size_t{map->mask} + 1, RecentBuffers::Entry{InvalidBlockNumber, InvalidBuffer});
}

void allocate_map(RecentBuffers *map, uint32 size)
{
	auto *entries = static_cast<RecentBuffers::Entry *>(
		MemoryContextAllocHuge(CacheMemoryContext, sizeof(RecentBuffers::Entry) * size));
	const RecentBuffers old = std::exchange(*map, {entries, size - 1});
	forget_entries(map);
	if (old.entries == nullptr)
		return;
	for (const RecentBuffers::Entry &entry : std::span(old.entries, old.mask + 1))
		if (entry.block != InvalidBlockNumber)
			map->at(entry.block) = entry;
	pfree(old.entries);
}

uint32 map_size(Relation relation)
{
	const uint32 blocks = Min(RelationGetNumberOfBlocks(relation), static_cast<BlockNumber>(NBuffers));
	return Min(std::bit_ceil(Max(blocks, 64u)), kMaxRecentBuffers);
}

RecentRelation *recent_relation(Relation relation)
{
	RecentRelation *oldest = &recent_relations[0];
	for (RecentRelation &candidate : recent_relations) {
		if (candidate.relid == RelationGetRelid(relation) && candidate.file == relation_file_number(relation))
			return &candidate;
		if (candidate.used < oldest->used)
			oldest = &candidate;
	}
	oldest->relid = RelationGetRelid(relation);
	oldest->file = relation_file_number(relation);
	/* Not freed: an open scan of the other relation may go on using it. */
	if (oldest->map.entries != nullptr)
		forget_entries(&oldest->map);
	oldest->uses = 0;
	return oldest;
}

} /* namespace */

RecentBuffers *recent_buffers(Relation relation)
{
	if (!storage_shortcuts)
		return nullptr;
	RecentRelation *recent = recent_relation(relation);
	/* Asking for the size is a system call: now and then is enough for a hint. */
	constexpr uint64 kCheckEvery = 256;
	if (recent->map.entries == nullptr || recent->uses++ % kCheckEvery == 0) {
		const uint32 size = map_size(relation);
		if (recent->map.entries == nullptr)
			allocate_map(&recent->map, Min(size, kFirstRecentBuffers));
		if (recent->map.mask + 1 < size && recent->map.full_size < size) {
			recent->map.full_size = size;
			recent->map.pages_until_grown = kFirstRecentBuffers / 2;
		}
	}
	recent->used = ++recent_clock;
	return &recent->map;
}

void grow_recent_buffers(RecentBuffers *recent)
{
	allocate_map(recent, std::exchange(recent->full_size, 0));
}

void refit_recent_buffers(Relation relation)
{
	RecentRelation *recent = recent_relation(relation);
	recent->uses = 0;
	recent->used = ++recent_clock;
}

bool seems_to_hold(Buffer buffer, BlockNumber block)
{
	return static_cast<const volatile BufferDesc *>(GetBufferDescriptor(buffer - 1))->tag.blockNum == block;
}

bool holds_page(Buffer buffer, Relation relation, BlockNumber block)
{
	BufferDesc *descriptor = GetBufferDescriptor(buffer - 1);
	pg_read_barrier();
	const auto page = std::bit_cast<FilePage>(descriptor->tag);
	pg_read_barrier();
	const bool is_valid = (pg_atomic_read_u32(&descriptor->state) & BM_VALID) != 0;
	pg_read_barrier();
	return is_valid && page.block == block && page.fork == MAIN_FORKNUM &&
		   is_same_file(page.file, relation_file(relation));
}

/* Only pins keep a page from being evicted, so it is read the usual way now and then. */
bool SeenPage::is_unchanged(Relation relation)
{
	constexpr uint32 kMostUses = 256;
	return lsn != InvalidXLogRecPtr && storage_shortcuts && uses++ < kMostUses && holds_page(buffer, relation, block) &&
		   PageGetLSN(BufferGetPage(buffer)) == lsn && holds_page(buffer, relation, block);
}

SeenPage see_page(Relation relation, Buffer buffer)
{
	if (!RelationNeedsWAL(relation))
		return {};
	return {buffer, BufferGetBlockNumber(buffer), BufferGetLSNAtomic(buffer), 0};
}

} /* namespace vecext::pg */
