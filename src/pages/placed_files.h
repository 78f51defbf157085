/*
 * placed_files.h: the list of indexes that are not cold, which sessions, the placement keeper and the loader share.
 *
 * It needs no preloaded library. The list is a dynamic segment that the first loader makes, and it ends with the
 * server. No other lock is taken under its LWLock.
 */
#pragma once

#include <span>

#include "pages/placement.h"
#include "workers/catalog.h"

namespace vecext::pages {

constexpr uint32 kMostPlacedFiles = 16384;

enum class LoadState : uint8 { kDue, kLoading, kLoaded, kFailed };

struct PlacedFile {
	pg::RelationFile file;
	Oid index;
	Placement placement;
	LoadState state;
	BlockNumber blocks;         /* that are to be placed, when the loader last looked */
	BlockNumber pinned;         /* so many of the first are kept in shared buffers */
	BlockNumber cached;         /* so many were loaded, the pinned ones included */
	BlockNumber pinned_end = 0; /* the pinned ones lie below it */
	uint64 filter = 0;          /* see PlacedBlocks */

	bool fits() const { return (placement == Placement::kPinned ? pinned : cached) == blocks; }
};

struct PlacedFiles {
	LWLock lock;
	BlockNumber pinned_room; /* for all files. The keeper sets it, so a loader never goes by an older setting. */
	uint32 count;
	PlacedFile files[kMostPlacedFiles];

	std::span<PlacedFile> all() { return {files, count}; }
	PlacedFile *find(Oid index); /* in this database; null if it is not listed */
};

/* Null until there was a loader. */
PlacedFiles *placed_files();

/* For the loader. It does nothing if the list exists. */
void create_placed_files();

/* For the keeper and the loader. `databases` are those of workers::list_databases(). */
void forget_dropped_databases(std::span<const workers::Database> databases);

/* For the keeper and the loader. `f` must not wait. */
template <class F> void change_placed_files(F f)
{
	PlacedFiles *list = placed_files();
	LWLockAcquire(&list->lock, LW_EXCLUSIVE);
	f(*list);
	LWLockRelease(&list->lock);
}

/* Copies the entry of an index of this database. False if there is none. */
bool find_placed_file(Oid index, PlacedFile *copy);
bool are_placed_files_full();

/* How far the placement of an index is carried out, in the words of docs/operations/memory.md. Null if it is cold. */
const char *placement_state(Relation index);

} /* namespace vecext::pages */
