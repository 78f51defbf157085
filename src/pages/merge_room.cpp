/*
 * merge_room.cpp: see merge_room.h.
 */
#include "pages/merge_room.h"

#include <climits>
#include <sys/statvfs.h>

#include "pg/compat.h"

extern "C" {
#include "access/table.h"
#include "catalog/objectaddress.h"
#include "miscadmin.h"
#include "storage/freespace.h"
#include "utils/acl.h"
#include "utils/guc.h"
#include "utils/rel.h"
}

#include "pages/free_space.h"
#include "pg/settings.h"

namespace vecext::pages {

namespace {

int merge_min_free_space = 0;

uint64_t bytes_to_keep()
{
	return static_cast<uint64_t>(merge_min_free_space) << 20;
}

/* A disk that tells nothing about itself counts as empty. */
uint64_t free_disk_bytes()
{
	struct statvfs disk = {};
	const bool is_known = merge_min_free_space > 0 && statvfs(DataDir, &disk) == 0 && disk.f_blocks > 0;
	return is_known ? uint64_t{disk.f_bavail} * disk.f_frsize : UINT64_MAX;
}

/* By a sample of the larger of the table and its TOAST table. VACUUM tells the free space map of deleted rows, but
 * writers find those pages only when it has ended. */
uint64_t room_of_deleted_rows(Relation table)
{
	constexpr BlockNumber kSample = 256;
	Relation toast =
		OidIsValid(table->rd_rel->reltoastrelid) ? table_open(table->rd_rel->reltoastrelid, AccessShareLock) : nullptr;
	Relation larger = toast && RelationGetNumberOfBlocks(toast) > RelationGetNumberOfBlocks(table) ? toast : table;
	const bool is_usable = GetPageWithFreeSpace(larger, BLCKSZ / 4) != InvalidBlockNumber;
	const int64 bytes = is_usable ? reusable_bytes(larger, kSample) : 0;
	if (toast)
		table_close(toast, AccessShareLock);
	return bytes;
}

} /* namespace */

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

/* The room of deleted rows counts as free. But their vacuum needs half of the kept space on the disk itself. */
VECEXT_FUNCTION(vecext_has_room)
{
	Relation table = table_open(PG_GETARG_OID(0), AccessShareLock);
	if (const AclResult access = pg_class_aclcheck(RelationGetRelid(table), GetUserId(), ACL_INSERT);
		access != ACLCHECK_OK)
		aclcheck_error(access, OBJECT_TABLE, RelationGetRelationName(table));
	const uint64_t free = free_disk_bytes();
	const bool has_room =
		free >= bytes_to_keep() || (free >= bytes_to_keep() / 16 * 9 && RELKIND_HAS_STORAGE(table->rd_rel->relkind) &&
									free + room_of_deleted_rows(table) >= bytes_to_keep());
	table_close(table, NoLock);
	PG_RETURN_BOOL(has_room);
}

} /* namespace vecext::pages */
