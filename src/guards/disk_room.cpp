/*
 * disk_room.cpp: see disk_room.h.
 */
#include "guards/disk_room.h"

#include <algorithm>
#include <csignal>
#include <string_view>
#include <sys/time.h>
#include <utility>

extern "C" {
#include "access/parallel.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_largeobject_d.h"
#include "catalog/pg_type_d.h"
#include "executor/instrument.h"
#include "storage/freespace.h"
#include "utils/backend_status.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
}

#include "guards/storage_guard.h"
#include "pages/free_space.h"
#include "pages/merge_room.h"
#include "pg/pauses.h"

namespace vecext::guards {

namespace {

/* By a sample of the larger of the table and its TOAST table. VACUUM tells the free space map of deleted rows, but
 * writers find those pages only when it has ended. */
uint64_t room_of_deleted_rows(Relation table)
{
	constexpr BlockNumber kSample = 256;
	Relation toast =
		OidIsValid(table->rd_rel->reltoastrelid) ? table_open(table->rd_rel->reltoastrelid, AccessShareLock) : nullptr;
	Relation larger = toast && RelationGetNumberOfBlocks(toast) > RelationGetNumberOfBlocks(table) ? toast : table;
	const bool is_usable = GetPageWithFreeSpace(larger, BLCKSZ / 4) != InvalidBlockNumber;
	const int64 bytes = is_usable ? pages::reusable_bytes(larger, kSample) : 0;
	if (toast)
		table_close(toast, AccessShareLock);
	return bytes;
}

/* The vacuum of deleted rows needs half of the kept space on the disk itself. */
uint64_t least_free_bytes()
{
	return pages::bytes_to_keep() / 16 * 9;
}

/* The room of deleted rows counts as free. */
bool has_room(Relation table, uint64_t free)
{
	return free >= pages::bytes_to_keep() ||
		   (free >= least_free_bytes() && RELKIND_HAS_STORAGE(table->rd_rel->relkind) &&
			free + room_of_deleted_rows(table) >= pages::bytes_to_keep());
}

bool is_judged_session()
{
	return pg::is_embedded_server() && IsNormalProcessingMode() && (MyBackendType == B_BACKEND || IsParallelWorker()) &&
		   !std::string_view(application_name).starts_with("vecextd");
}

/* Statements and transactions are told apart by their start. The signal handler uses these too. */
volatile TimestampTz growing_statement = 0;
volatile TimestampTz large_object_writer = 0; /* a transaction: PL/pgSQL announces only its first call of lowrite() */
volatile uint64_t cancel_below = 0;           /* free bytes */

bool is_growing()
{
	return growing_statement == GetCurrentStatementStartTimestamp();
}

/* A statement that begins within the kept space gets a share of the rest, since its WAL needs some. */
void note_growth(uint64_t free)
{
	cancel_below = std::min(pages::bytes_to_keep(), free) / 8 * 5;
	growing_statement = GetCurrentStatementStartTimestamp();
}

void admit(bool is_allowed, uint64_t free)
{
	if (!is_allowed)
		ereport(ERROR, errcode(ERRCODE_DISK_FULL), errmsg("the disk is almost full"),
				errdetail("%.0f MB are free, and %.0f MB are kept for deletions and recovery.",
						  static_cast<double>(free >> 20), static_cast<double>(pages::bytes_to_keep() >> 20)),
				errhint("Delete rows and run VACUUM, drop a table, or enlarge the disk."));
	note_growth(free);
}

/* A signal handler. */
void cancel_if_disk_fills(int /*signal*/)
{
	static TimestampTz last_statement = 0;
	static int64 last_spilled = 0;
	const int saved_errno = errno;
	const TimestampTz statement = GetCurrentStatementStartTimestamp();
	const bool is_same = std::exchange(last_statement, statement) == statement;
	const bool has_spilled =
		std::exchange(last_spilled, pgBufferUsage.temp_blks_written) != pgBufferUsage.temp_blks_written;
	const bool builds_index = MyBEEntry != nullptr && MyBEEntry->st_progress_command == PROGRESS_COMMAND_CREATE_INDEX;
	if (((has_spilled && is_same) || builds_index) && !is_growing())
		note_growth(pages::free_disk_bytes());
	const bool is_watched = is_growing() || large_object_writer == GetCurrentTransactionStartTimestamp();
	if (is_watched && pages::free_disk_bytes() < cancel_below) {
		growing_statement = 0;
		QueryCancelPending = true;
		InterruptPending = true;
	}
	errno = saved_errno;
}

void watch_disk()
{
	constexpr itimerval kEveryTick = {{0, 1000}, {0, 1000}}; /* the kernel rounds it up */
	static bool is_watching = false;
	if (is_watching)
		return;
	struct sigaction action = {};
	action.sa_handler = cancel_if_disk_fills;
	action.sa_flags = SA_RESTART;
	if (sigaction(SIGPROF, &action, nullptr) != 0 || setitimer(ITIMER_PROF, &kEveryTick, nullptr) != 0)
		elog(ERROR, "could not start the timer that watches the disk: %m");
	is_watching = true;
}

/* A trigger may serve a DELETE, and a partition may have the room of deleted rows. */
bool may_add_rows(Relation table, uint64_t free)
{
	const bool is_in_trigger = DatumGetInt32(DirectFunctionCall1(pg_trigger_depth, 0)) > 0;
	return is_in_trigger || table->rd_rel->relkind == RELKIND_PARTITIONED_TABLE ? free >= least_free_bytes()
																				: has_room(table, free);
}

bool may_write_large_object(Oid function)
{
	return function == F_LOWRITE || function == F_LO_PUT ||
		   large_object_writer == GetCurrentTransactionStartTimestamp();
}

} /* namespace */

void require_room_for_rows(Oid id)
{
	if (!is_judged_session() || is_growing())
		return;
	const char kind = get_rel_relkind(id);
	if (kind == RELKIND_VIEW || kind == RELKIND_FOREIGN_TABLE ||
		get_rel_namespace(id) == get_namespace_oid(kStorageSchema, true))
		return;
	const uint64_t free = pages::free_disk_bytes();
	Relation table = table_open(id, AccessShareLock);
	const bool is_allowed = may_add_rows(table, free);
	table_close(table, NoLock);
	admit(is_allowed, free);
}

/* VACUUM FULL can make room, so it is not refused. Its copy of the table counts as internal, but the row type does not. */
void require_room_for_access(ObjectAccessType access, Oid catalog, Oid id, const void *argument)
{
	if (!is_judged_session())
		return;
	watch_disk();
	if (access == OAT_FUNCTION_EXECUTE && may_write_large_object(id)) {
		require_room_for_rows(LargeObjectRelationId);
		large_object_writer = GetCurrentTransactionStartTimestamp();
	}
	if (access != OAT_POST_CREATE || catalog == TypeRelationId || is_growing())
		return;
	const uint64_t free = pages::free_disk_bytes();
	admit(free >= least_free_bytes() || static_cast<const ObjectAccessPostCreate *>(argument)->is_internal, free);
}

VECEXT_FUNCTION(vecext_has_room)
{
	Relation table = table_open(PG_GETARG_OID(0), AccessShareLock);
	if (const AclResult access = pg_class_aclcheck(RelationGetRelid(table), GetUserId(), ACL_INSERT);
		access != ACLCHECK_OK)
		aclcheck_error(access, OBJECT_TABLE, RelationGetRelationName(table));
	const bool result = has_room(table, pages::free_disk_bytes());
	table_close(table, NoLock);
	PG_RETURN_BOOL(result);
}

} /* namespace vecext::guards */
