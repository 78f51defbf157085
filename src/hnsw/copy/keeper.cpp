/*
 * keeper.cpp: see keeper.h.
 */
#include "hnsw/copy/keeper.h"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

extern "C" {
#include "access/xlog.h"
#include "storage/ipc.h"
}

#include "hnsw/copy/machine_memory.h"
#include "hnsw/copy/replay.h"
#include "hnsw/copy/shared_copy.h"
#include "pg/injection.h"
#include "workers/launcher.h"

namespace vecext::hnsw {

namespace {

constexpr workers::Milliseconds kBetweenInspections = 1000, kBetweenWalReads = 20;
/* Copies grow only while a fifth of the memory stays available. Below a tenth they are dropped. */
constexpr uint64 kReserveDivisor = 5, kShortageDivisor = 10;

struct HeldCopy {
	EntryRef ref;
	platform::Segment segment;
	bool follows_replay;
};

/* By the number of their entry. */
HeldCopy held_copies[kMostCopies];

uint64 copy_limit(const MachineMemory &memory)
{
	if (copy_memory != kCopyMemoryAuto)
		return static_cast<uint64>(copy_memory) << 20;
	/* Shared buffers look like available memory until they are first used. */
	const uint64 promised = static_cast<uint64>(NBuffers) * BLCKSZ + memory.total / kReserveDivisor;
	return Min(memory.total / 4, memory.total - Min(promised, memory.total));
}

void free_dropped_copies()
{
	for (HeldCopy &held : held_copies)
		if (held.segment.memory != nullptr && !held.ref.is_current()) {
			platform::release_segment(held.segment);
			platform::detach_segment(held.segment);
			held = {};
		}
}

/* Publishes the limits that writers go by. */
MachineMemory look_at_memory()
{
	free_dropped_copies();
	const MachineMemory memory = read_machine_memory(TEST_SETTING("mock_machine", 0) != 0 ? "machine" : "");
	with_directory([&](CopyDirectory &directory) {
		directory.limit = copy_limit(memory);
		directory.spare = memory.available - Min(memory.available, memory.total / kReserveDivisor);
	});
	return memory;
}

/* Bytes that `wanted` more would be over the limit. */
uint64 bytes_over_limit(uint64 wanted)
{
	uint64 over = 0;
	with_directory([&](CopyDirectory &directory) {
		const uint64 total = reserved_bytes(directory) + wanted;
		over = total - Min(total, directory.limit);
	});
	return over;
}

/* The copy that goes first: one without `keep` before one with it, then the least recently searched. */
const HeldCopy *next_victim()
{
	const auto order = [](const HeldCopy &held) {
		return std::pair(held.ref.entry->keep.load(), held.ref.entry->last_used.load());
	};
	const HeldCopy *victim = nullptr;
	for (const HeldCopy &held : held_copies)
		if (held.ref.is_current() && (victim == nullptr || order(held) < order(*victim)))
			victim = &held;
	return victim;
}

bool evict_copy(Refusal refusal, const char *reason)
{
	const HeldCopy *victim = next_victim();
	if (victim == nullptr)
		return false;
	ereport(LOG, (errmsg("dropping the packed copy of the hnsw index with file node %u in database %u",
						 victim->ref.entry->file.load(), victim->ref.entry->database),
				  errdetail_internal("%s", reason)));
	drop_copy(victim->ref, refusal);
	return true;
}

/* DROP, TRUNCATE and REINDEX empty or remove the file when they commit. */
void drop_copies_of_removed_files()
{
	for (const HeldCopy &held : held_copies) {
		if (!held.ref.is_current())
			continue;
		char path[MAXPGPATH];
		pg::path_of_file({held.ref.entry->tablespace, held.ref.entry->database, held.ref.entry->file}, path);
		struct stat status;
		if (stat(path, &status) == 0 ? status.st_size == 0 : errno == ENOENT)
			drop_copy(held.ref);
	}
}

void drop_copies_after_promotion()
{
	for (const HeldCopy &held : held_copies)
		if (held.follows_replay && !RecoveryInProgress())
			drop_copy(held.ref);
}

void enforce_limits()
{
	const MachineMemory memory = look_at_memory();
	if (memory.available < memory.total / kShortageDivisor)
		evict_copy(Refusal::kLowMemory, "Less than a tenth of the memory is available.");
	while (bytes_over_limit(0) > 0 && evict_copy(Refusal::kOverLimit, "The copies exceed vecext.copy_memory."))
		;
}

uint64 idle_bytes()
{
	const uint32 now = now_in_seconds();
	uint64 bytes = 0;
	for (const HeldCopy &held : held_copies)
		if (held.ref.is_current() && is_idle(*held.ref.entry, now))
			bytes += held.ref.entry->reserved;
	return bytes;
}

/* Idle copies go only if that makes enough room. */
Refusal make_room(uint64 bytes)
{
	drop_copies_of_removed_files();
	look_at_memory();
	while (const uint64 over = bytes_over_limit(bytes))
		if (over > idle_bytes() || !evict_copy(Refusal::kNone, "It is idle, and another index needs the room."))
			return Refusal::kOverLimit;
	const MachineMemory memory = look_at_memory();
	return bytes + memory.total / kReserveDivisor <= memory.available ? Refusal::kNone : Refusal::kLowMemory;
}

void serve_request(CopyEntry &entry, HeldCopy &held)
{
	const EntryRef ref = {&entry, entry.generation};
	CopyShape shape = {};
	uint64 bytes = 0;
	with_directory([&](CopyDirectory &) {
		shape = entry.shape;
		bytes = ref.state() == CopyState::kRequested ? entry.reserved : 0;
	});
	if (bytes == 0)
		return;
	if (const Refusal refusal = make_room(bytes); refusal != Refusal::kNone) {
		drop_copy(ref, refusal);
		return;
	}
	const platform::Segment segment = platform::create_segment(segment_bytes(shape));
	if (segment.memory == nullptr) {
		ereport(LOG, (errmsg("could not create a shared memory segment of %llu bytes for a packed copy: %m",
							 static_cast<unsigned long long>(segment_bytes(shape)))));
		drop_copy(ref, Refusal::kNoSegment);
		return;
	}
	held = {ref, segment, shape.replayed_blocks != 0};
	with_directory([&](CopyDirectory &) {
		if (!ref.is_current())
			return;
		entry.segment = segment.id;
		entry.refusal = Refusal::kNone;
		entry.state = CopyState::kBuilding;
	});
}

bool has_requested_copy(CopyDirectory &directory)
{
	const auto is_requested = [](const CopyEntry &entry) { return entry.state == CopyState::kRequested; };
	return std::ranges::any_of(directory.in_use(), is_requested);
}

/* False if there is nothing to keep, or the keeper of an older library is still at work. */
bool take_office()
{
	bool is_keeper = false;
	with_directory([&](CopyDirectory &directory) {
		if (directory.keeper == nullptr && has_requested_copy(directory))
			directory.keeper = MyLatch;
		is_keeper = directory.keeper == MyLatch;
	});
	return is_keeper;
}

/* A request either comes before this or finds no keeper and starts one. */
bool resign_if_idle()
{
	bool idle = true;
	with_directory([&](CopyDirectory &directory) {
		for (const CopyEntry &entry : directory.in_use())
			idle = idle && entry.state < CopyState::kRequested;
		if (idle)
			directory.keeper = nullptr;
	});
	return idle;
}

void drop_held_copies(int, Datum)
{
	for (const HeldCopy &held : held_copies)
		drop_copy(held.ref);
	free_dropped_copies();
	with_directory([](CopyDirectory &directory) {
		if (directory.keeper == MyLatch)
			directory.keeper = nullptr;
	});
}

void inspect_copies(CopyDirectory &directory)
{
	drop_copies_of_removed_files();
	drop_copies_after_promotion();
	enforce_limits();
	read_replayed_wal(); /* the first copy of a standby starts from here */
	for (CopyEntry &entry : directory.in_use())
		serve_request(entry, held_copies[&entry - directory.entries]);
	free_dropped_copies();
}

/* The launcher also wakes for each job, and an inspection costs a system call for each copy. */
workers::Milliseconds keep_copies()
{
	static workers::Milliseconds inspected_at;
	static uint32 inspected_drops;
	static bool has_exit_callback;
	if (copy_directory() == nullptr || !take_office())
		return workers::kNoMoreWork;
	if (!std::exchange(has_exit_callback, true))
		before_shmem_exit(drop_held_copies, 0);
	CopyDirectory &directory = *copy_directory();
	const workers::Milliseconds now = workers::clock_now();
	if (now - inspected_at >= kBetweenInspections || directory.drops != inspected_drops ||
		has_requested_copy(directory)) {
		inspected_at = now;
		inspected_drops = directory.drops;
		inspect_copies(directory);
		if (resign_if_idle()) {
			free_dropped_copies();
			return workers::kNoMoreWork;
		}
	}
	if (read_replayed_wal())
		return 0;
	return RecoveryInProgress() ? kBetweenWalReads : kBetweenInspections - (now - inspected_at);
}

} /* namespace */

void define_copy_keeper()
{
	workers::define_duty(keep_copies);
}

void request_segment(const EntryRef &ref, const CopyShape &shape, uint64 bytes)
{
	constexpr uint32 kPatienceSeconds = 30;
	Latch *keeper = nullptr;
	with_directory([&](CopyDirectory &directory) {
		keeper = directory.keeper;
		if (ref.state() != CopyState::kWanted)
			return;
		ref.entry->shape = shape;
		ref.entry->reserved = bytes;
		ref.entry->state = CopyState::kRequested;
	});
	if (keeper != nullptr)
		SetLatch(keeper);
	bool comes = keeper != nullptr || workers::call_launcher();
	const uint32 end = now_in_seconds() + kPatienceSeconds;
	while (comes && ref.state() == CopyState::kRequested && now_in_seconds() < end) {
		nap(2);
		/* The caller has locked the index, so it does not wait for a keeper that has gone. */
		if (keeper != nullptr)
			with_directory([&](CopyDirectory &directory) { comes = directory.keeper != nullptr; });
	}
	if (ref.state() == CopyState::kRequested)
		drop_copy(ref, Refusal::kNoKeeper);
}

} /* namespace vecext::hnsw */
