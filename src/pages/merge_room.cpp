/*
 * merge_room.cpp: see merge_room.h.
 */
#include "pages/merge_room.h"

#include <climits>
#include <sys/statvfs.h>

#include "pg/compat.h"
#include "pg/settings.h"

namespace vecext::pages {

namespace {

int merge_min_free_space = 0;

} /* namespace */

uint64_t bytes_to_keep()
{
	return static_cast<uint64_t>(merge_min_free_space) << 20;
}

uint64_t free_disk_bytes()
{
	struct statvfs disk = {};
	const bool is_known = merge_min_free_space > 0 && statvfs(DataDir, &disk) == 0 && disk.f_blocks > 0;
	return is_known ? uint64_t{disk.f_bavail} * disk.f_frsize : UINT64_MAX;
}

void define_merge_room()
{
	pg::define_setting(DefineCustomIntVariable, "vecext.merge_min_free_space",
					   "Sets the disk space that merges leave free.",
					   "With less on the disk of the data directory, rows stay pending. 0 turns this off.",
					   &merge_min_free_space, 0, 0, INT_MAX, PGC_SUSET, GUC_UNIT_MB, nullptr, nullptr, nullptr);
}

bool has_room_to_merge(uint64_t new_pages)
{
	return free_disk_bytes() >= bytes_to_keep() + new_pages * BLCKSZ;
}

} /* namespace vecext::pages */
