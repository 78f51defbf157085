/*
 * directory.h: the server's list of packed copies (README.md), in PostgreSQL's main shared memory.
 *
 * Zero bytes are an empty directory, so nobody initializes it. The spinlock guards every change of
 * a key, a state or a reservation. Searches read the atomic members without it. No other lock is
 * taken under it, and nothing here raises an error, so it can be used with buffers locked.
 */
#pragma once

#include <atomic>
#include <span>

#include "pg/compat.h"

extern "C" {
#include "storage/latch.h"
#include "storage/spin.h"
}

#include "vecext/packed/graph.h"

namespace vecext::hnsw {

constexpr uint32 kMostCopies = 512;

enum class CopyState : uint8 {
	kUnused,
	kAbsent,    /* searches on pages are counted */
	kWanted,    /* a worker is to request it */
	kRequested, /* the keeper is to make its segment */
	kBuilding,  /* writers note their changes, and the builder applies them */
	kReady,     /* writers apply their changes themselves */
};

/* Why a copy is absent, beyond that nobody has built it. */
enum class Refusal : uint8 { kNone, kOverLimit, kLowMemory, kNoKeeper, kNoSegment, kDamage };

/* What a segment has room for. */
struct CopyShape {
	packed::Shape graph;
	uint32 replayed_blocks;  /* on a standby, block numbers lie below this; 0 on a primary */
	bool can_shrink = false; /* a lean copy can take its place */
	bool is_sparse = false;  /* it takes memory page by page, and not in whole extents */
};

struct CopyEntry {
	std::atomic<Oid> file; /* with the next two: the index's file */
	Oid tablespace, database;
	std::atomic<Oid> index;         /* for the follower; invalid until a search has asked for it */
	std::atomic<uint32> generation; /* grows whenever a copy is dropped or the entry changes hands */
	std::atomic<CopyState> state;
	std::atomic<Refusal> refusal;
	std::atomic<bool> keep; /* it never gives way to another copy */

	/* From kRequested on. */
	CopyShape shape;
	uint64 reserved; /* bytes that count against the limit */
	int segment;     /* from kBuilding on */
	/* The metapage's LSN as a primary's copy knows it. Read and written under that page's lock. */
	std::atomic<XLogRecPtr> stamp;

	uint64 full_bytes;                /* what a full copy needed when it last had no room; else 0 */
	uint32 least_records;             /* the capacity that the last copy outgrew */
	std::atomic<int> refused_under;   /* vecext.copy_memory at the last refusal */
	std::atomic<uint32> last_used;    /* seconds, as now_in_seconds() counts them */
	std::atomic<uint32> busy_until;   /* with searches of any kind, in tenths of such seconds; it wraps */
	std::atomic<uint32> asked_at;     /* for a worker */
	std::atomic<uint32> quiet_until;  /* the last refusal holds until then */
	std::atomic<uint64> records_read; /* on pages, since the last copy */
	std::atomic<uint64> copy_searches, page_searches;

	bool is_refused(uint32 now) const;
	bool lacked_room() const;
	bool has_segment() const { return state >= CopyState::kBuilding; }
};

struct CopyDirectory {
	slock_t mutex;
	std::atomic<uint32> used;  /* entries beyond have never been used */
	std::atomic<uint32> drops; /* tells processes to look for segments to detach */
	Latch *keeper;             /* null while none runs */
	/* Set by the keeper, in bytes: the limit of all reservations, and what the machine can still spare. */
	uint64 limit, spare;
	CopyEntry entries[kMostCopies];

	/* On a standby. Whoever has set `reads_wal` owns the next two (replay.h). */
	std::atomic<bool> reads_wal;
	std::atomic<XLogRecPtr> wal_read; /* the changes before it are queued in the copies */
	TimeLineID timeline;
	Oid unused[kMostCopies]; /* sessions that still have the library of 0.4.0 share the directory, and expect these */

	std::span<CopyEntry> in_use() { return {entries, used.load()}; }
};

/* vecext.copy_memory, in megabytes; kCopyMemoryAuto: up to a quarter of the memory. */
constexpr int kCopyMemoryAuto = -1;
extern int copy_memory;

/* Null if the main shared memory has no room for it. Then no process has it, and there are no copies. */
CopyDirectory *copy_directory();

/* Runs work() under the directory's spinlock. */
template <class Work> void with_directory(Work work)
{
	CopyDirectory &directory = *copy_directory();
	SpinLockAcquire(&directory.mutex);
	work(directory);
	SpinLockRelease(&directory.mutex);
}

uint32 now_in_seconds();

/* Whether a copy gives way to another one. */
bool is_idle(const CopyEntry &entry, uint32 now);

/* An entry, for as long as its generation stays. */
struct EntryRef {
	CopyEntry *entry; /* null: there is none */
	uint32 generation;

	bool is_current() const { return entry != nullptr && entry->generation == generation; }
	CopyState state() const
	{
		const CopyState read = entry != nullptr ? entry->state.load() : CopyState::kUnused;
		return is_current() ? read : CopyState::kUnused;
	}
	bool operator==(const EntryRef &) const = default;
};

EntryRef find_entry(const pg::RelationFile &file);
EntryRef find_entry(Relation index);

/* Makes an entry if there is none. It may take that of another index without a copy, or with an idle one. */
EntryRef find_or_add_entry(Relation index);

/* Moves an entry from one state to the next. False if it was not in the first. */
bool advance_entry(const EntryRef &ref, CopyState from, CopyState to);

/* Makes a copy absent at once, in whatever state it is. The keeper then frees its memory. After a
 * refusal, searches do not ask for it again for some minutes, unless vecext.copy_memory changes or it can shrink. */
void drop_copy(const EntryRef &ref, Refusal refusal = Refusal::kNone);

/* Drops a copy that is lean for lack of room, if the full one would fit now. */
void drop_needlessly_lean(const EntryRef &ref);

/* Accounts for a copy that is about to touch `more` bytes, `total` in all. */
Refusal reserve_copy_memory(const EntryRef &ref, uint64 total, uint64 more);

/* Of all entries. Call it under the spinlock. */
uint64 reserved_bytes(CopyDirectory &directory);

} /* namespace vecext::hnsw */
