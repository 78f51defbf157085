/*
 * directory.cpp: see directory.h. It takes its memory from the room that PostgreSQL leaves
 * spare, so it needs no preloading.
 */
#include "hnsw/copy/directory.h"

extern "C" {
#include "storage/lwlock.h"
#include "storage/shmem.h"
#include "utils/timestamp.h"
}

#include "vecext/platform.h"
#include "pg/injection.h"

#include "pg/spare_shared_memory.h"

namespace vecext::hnsw {

int copy_memory = kCopyMemoryAuto;

namespace {

/* Another layout needs another name, because sessions with an older library may have made theirs. */
constexpr const char *kDirectoryName = "vecext packed copies 2";

constexpr uint32 kQuietSeconds = 600, kQuietSecondsWithoutKeeper = 60;

bool is_entry_of(const CopyEntry &entry, const pg::RelationFile &file)
{
	const bool is_same =
		entry.file == file.number && entry.database == file.database && entry.tablespace == file.tablespace;
	/* Without it, ARM may do the plain reads after the caller's next look at the generation. */
	std::atomic_thread_fence(std::memory_order_acquire);
	return is_same;
}

EntryRef match_entry(CopyEntry &entry, const pg::RelationFile &file)
{
	while (is_entry_of(entry, file)) {
		const EntryRef ref = {&entry, entry.generation};
		if (is_entry_of(entry, file) && ref.is_current())
			return ref;
	}
	return {};
}

/* An unused entry, else the one without a copy that was searched longest ago. */
CopyEntry *entry_to_take(CopyDirectory &directory)
{
	if (directory.used < kMostCopies)
		return &directory.entries[directory.used++];
	CopyEntry *oldest = nullptr;
	for (CopyEntry &entry : directory.entries)
		if (entry.state <= CopyState::kWanted && (oldest == nullptr || entry.last_used < oldest->last_used))
			oldest = &entry;
	return oldest;
}

/* Drops an idle copy if all entries have one. */
void free_an_entry(uint32 now)
{
	CopyEntry *idle = nullptr;
	for (CopyEntry &entry : copy_directory()->entries) {
		if (entry.state <= CopyState::kWanted)
			return;
		if (is_idle(entry, now))
			idle = &entry;
	}
	if (idle != nullptr)
		drop_copy({idle, idle->generation});
}

/* The generation changes before and after, so that find_entry() never pairs one with the wrong file. */
void assign_entry(CopyEntry &entry, const pg::RelationFile &file, uint32 now)
{
	entry.file = InvalidOid;
	entry.generation++;
	std::atomic_thread_fence(std::memory_order_release);
	entry.tablespace = file.tablespace;
	entry.database = file.database;
	entry.index = InvalidOid;
	entry.state = CopyState::kAbsent;
	entry.refusal = Refusal::kNone;
	entry.keep = false;
	entry.least_records = 0;
	entry.full_bytes = 0;
	entry.last_used = now;
	entry.busy_until = entry.asked_at = entry.quiet_until = 0;
	entry.records_read = entry.copy_searches = entry.page_searches = 0;
	entry.generation++;
	entry.file = file.number;
}

} /* namespace */

CopyDirectory *copy_directory()
{
	static CopyDirectory *directory;
	static bool asked;
	if (!asked)
		directory = static_cast<CopyDirectory *>(pg::spare_shared_memory(kDirectoryName, sizeof(CopyDirectory)));
	asked = true;
	return directory;
}

uint32 now_in_seconds()
{
	return static_cast<uint32>(GetCurrentTimestamp() / USECS_PER_SEC);
}

bool is_idle(const CopyEntry &entry, uint32 now)
{
	constexpr uint32 kIdleSeconds = 600;
	return !entry.keep && entry.last_used + TEST_SETTING("copy_idle_seconds", kIdleSeconds) <= now;
}

bool CopyEntry::is_refused(uint32 now) const
{
	return now < quiet_until && refused_under == copy_memory;
}

bool CopyEntry::lacked_room() const
{
	return (refusal == Refusal::kOverLimit || refusal == Refusal::kLowMemory) && refused_under == copy_memory;
}

EntryRef find_entry(const pg::RelationFile &file)
{
	CopyDirectory *directory = copy_directory();
	if (directory == nullptr)
		return {};
	constexpr uint32 kHints = 2039; /* a prime, because the files of partitions have regular numbers */
	static uint16 last_places[kHints];
	uint16 &place = last_places[file.number % kHints];
	if (const EntryRef ref = match_entry(directory->entries[place], file); ref.entry != nullptr)
		return ref;
	for (CopyEntry &entry : directory->in_use())
		if (const EntryRef ref = match_entry(entry, file); ref.entry != nullptr) {
			place = &entry - directory->entries;
			return ref;
		}
	return {};
}

EntryRef find_entry(Relation index)
{
	return find_entry(pg::relation_file(index));
}

EntryRef find_or_add_entry(Relation index)
{
	EntryRef ref = find_entry(index);
	if (ref.entry != nullptr || copy_directory() == nullptr)
		return ref;
	const uint32 now = now_in_seconds();
	free_an_entry(now);
	with_directory([&](CopyDirectory &directory) {
		ref = find_entry(index);
		CopyEntry *entry = ref.entry == nullptr ? entry_to_take(directory) : nullptr;
		if (entry == nullptr)
			return;
		assign_entry(*entry, pg::relation_file(index), now);
		ref = {entry, entry->generation};
	});
	return ref;
}

bool advance_entry(const EntryRef &ref, CopyState from, CopyState to)
{
	bool advanced = false;
	if (ref.entry == nullptr)
		return false;
	with_directory([&](CopyDirectory &) {
		advanced = ref.state() == from;
		if (advanced)
			ref.entry->state = to;
	});
	return advanced;
}

void drop_copy(const EntryRef &ref, Refusal refusal)
{
	if (ref.entry == nullptr)
		return;
	const uint32 quiet = refusal == Refusal::kNoKeeper ? kQuietSecondsWithoutKeeper : kQuietSeconds;
	const uint32 quiet_until = refusal == Refusal::kNone ? 0 : now_in_seconds() + quiet;
	Latch *keeper = nullptr;
	with_directory([&](CopyDirectory &directory) {
		if (!ref.is_current())
			return;
		CopyEntry &entry = *ref.entry;
		entry.state = CopyState::kAbsent;
		entry.generation++;
		entry.records_read = 0;
		entry.refusal = refusal;
		entry.refused_under = copy_memory;
		entry.quiet_until = quiet_until;
		if (entry.shape.can_shrink && entry.lacked_room()) {
			entry.quiet_until = 0;
			entry.full_bytes = entry.reserved;
		}
		entry.reserved = 0;
		directory.drops++;
		keeper = directory.keeper;
	});
	if (keeper != nullptr)
		SetLatch(keeper);
}

/* The margin keeps a growing index from changing back and forth. */
void drop_needlessly_lean(const EntryRef &ref)
{
	if (ref.state() != CopyState::kReady || !ref.entry->shape.graph.lean || ref.entry->full_bytes == 0)
		return;
	const uint32 now = now_in_seconds();
	uint64 freed = 0;
	for (const CopyEntry &entry : copy_directory()->in_use())
		if (entry.has_segment() && (&entry == ref.entry || is_idle(entry, now)))
			freed += entry.reserved;
	bool fits = false;
	with_directory([&](CopyDirectory &directory) {
		const uint64 needed = ref.entry->full_bytes + Max(ref.entry->full_bytes / 8, platform::kExtentBytes);
		fits = needed <= directory.spare && reserved_bytes(directory) + needed <= directory.limit + freed;
	});
	if (fits)
		drop_copy(ref);
}

uint64 reserved_bytes(CopyDirectory &directory)
{
	uint64 bytes = 0;
	for (const CopyEntry &entry : directory.in_use())
		bytes += entry.has_segment() ? entry.reserved : 0;
	return bytes;
}

Refusal reserve_copy_memory(const EntryRef &ref, uint64 total, uint64 more)
{
	Refusal refusal = Refusal::kOverLimit;
	with_directory([&](CopyDirectory &directory) {
		if (!ref.is_current())
			return;
		const uint64 reserved = Max(ref.entry->reserved, total);
		if (reserved_bytes(directory) - ref.entry->reserved + reserved > directory.limit)
			return;
		refusal = more > directory.spare ? Refusal::kLowMemory : Refusal::kNone;
		if (refusal != Refusal::kNone)
			return;
		ref.entry->reserved = reserved;
		directory.spare -= more;
	});
	return refusal;
}

} /* namespace vecext::hnsw */
