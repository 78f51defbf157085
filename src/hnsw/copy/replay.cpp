/*
 * replay.cpp: see replay.h.
 */
#include <algorithm>

#include "hnsw/copy/replay.h"

#include <fcntl.h>
#include <unistd.h>

extern "C" {
#include "access/xlog.h"
#include "access/xlog_internal.h"
#include "access/xlogrecovery.h"
#include "catalog/storage_xlog.h"
#include "storage/fd.h"
}

#include "hnsw/copy/changes.h"
#include "pg/injection.h"

namespace vecext::hnsw {

namespace {

/* What the keeper reads at a time, and the most that a search reads. */
constexpr uint64 kWalBytesAtOnce = uint64{256} << 10;

/* Replay has finished the records up to `done`, and has begun those up to `begun`. */
struct ReplayPosition {
	XLogRecPtr done, begun;
	TimeLineID timeline;
};

ReplayPosition replay_position()
{
	ReplayPosition position = {};
	position.done = GetXLogReplayRecPtr(nullptr);
	position.begun = GetCurrentReplayRecPtr(&position.timeline);
	return position;
}

/* ---- files ---- */

/* One at a time is open, and only during a portion. */
struct WalFile {
	ReplayPosition position;
	int descriptor;
	XLogSegNo number;
};

void close_wal_file(WalFile &file)
{
	if (file.descriptor >= 0)
		close(file.descriptor);
	file.descriptor = -1;
}

/* PostgreSQL's own callbacks raise errors, and do not read the record that is being replayed. */
int read_wal_page(XLogReaderState *reader, XLogRecPtr page, int needed, XLogRecPtr, char *bytes)
{
	WalFile &file = *static_cast<WalFile *>(reader->private_data);
	if (page + needed > file.position.begun)
		return -1;
	const XLogSegNo number = page / wal_segment_size;
	if (file.descriptor < 0 || file.number != number) {
		close_wal_file(file);
		char path[MAXPGPATH];
		XLogFilePath(path, file.position.timeline, number, wal_segment_size);
		file.descriptor = BasicOpenFile(path, O_RDONLY | PG_BINARY);
		file.number = number;
	}
	const auto length = static_cast<int>(Min(file.position.begun - page, uint64{XLOG_BLCKSZ}));
	const auto offset = static_cast<off_t>(page % wal_segment_size);
	return file.descriptor >= 0 && pread(file.descriptor, bytes, length, offset) == length ? length : -1;
}

/* ---- records ---- */

/* Filling or freeing a slot changes PageOpaque::slots_used. Generic WAL has runs of offset, length and bytes. */
bool may_change_slots(const DecodedBkpBlock &block)
{
	if (block.has_image || !block.has_data)
		return true;
	OffsetNumber run[2] = {};
	for (size_t at = 0; at + sizeof run <= block.data_len; at += sizeof run + run[1]) {
		memcpy(run, block.data + at, sizeof run);
		if (size_t{run[0]} + run[1] > BLCKSZ - sizeof(PageOpaque))
			return true;
	}
	return false;
}

/* Indexes log generic records and images of pages. */
bool may_change_index(const DecodedXLogRecord &record)
{
	return record.max_block_id >= 0 && (record.header.xl_rmid == RM_GENERIC_ID || record.header.xl_rmid == RM_XLOG_ID);
}

void queue_blocks_of(const DecodedXLogRecord &record)
{
	for (int i = 0; i <= record.max_block_id; i++) {
		const DecodedBkpBlock &block = record.blocks[i];
		if (!block.in_use || block.forknum != MAIN_FORKNUM)
			continue;
		const SharedCopy *copy = find_copy_to_notify(find_entry(pg::file_of_block(block)));
		if (copy != nullptr && copy->follows_replay())
			queue_replayed_block(*copy, block.blkno, may_change_slots(block) ? kBlockSlotsChanged : 0);
	}
}

/* InvalidOid stands for all databases. */
void drop_copies_of_database(Oid database)
{
	for (CopyEntry &entry : copy_directory()->in_use()) {
		const EntryRef ref = {&entry, entry.generation};
		if (ref.state() >= CopyState::kBuilding && (database == InvalidOid || entry.database == database))
			drop_copy(ref);
	}
}

/* The keeper looks for removed files once a second. Replay can remove a file and use its name again in less. */
void drop_copies_of_new_files(const DecodedXLogRecord &record)
{
	const bool creates_file =
		record.header.xl_rmid == RM_SMGR_ID && (record.header.xl_info & XLR_RMGR_INFO_MASK) == XLOG_SMGR_CREATE;
	if (creates_file) {
		pg::RelationFile file = {};
		memcpy(&file, record.main_data, sizeof file);
		drop_copy(find_entry(file));
	} else if (record.header.xl_rmid == RM_DBASE_ID) {
		Oid database = InvalidOid; /* every such record begins with it */
		memcpy(&database, record.main_data, sizeof database);
		drop_copies_of_database(database);
	}
}

/* Stops before a change that replay has not finished: a refresh could read its page too early. It passes
 * other unfinished records, because replay can wait long at those. False if the WAL cannot be read. */
bool read_records(XLogReaderState *reader, const ReplayPosition &position)
{
	std::atomic<XLogRecPtr> &read = copy_directory()->wal_read;
	const XLogRecPtr end = Min(position.begun, read + kWalBytesAtOnce);
	/* A record can end with its page. The next one then begins after a page header. */
	XLogRecPtr first = read;
	if (first % XLOG_BLCKSZ == 0)
		first += XLogSegmentOffset(first, wal_segment_size) == 0 ? SizeOfXLogLongPHD : SizeOfXLogShortPHD;
	XLogBeginRead(reader, first);
	while (read < end) {
		char *message = nullptr;
		if (XLogReadRecord(reader, &message) == nullptr)
			return false;
		const DecodedXLogRecord &record = *reader->record;
		if (may_change_index(record) && reader->EndRecPtr > position.done)
			break;
		if (may_change_index(record))
			queue_blocks_of(record);
		drop_copies_of_new_files(record);
		read = reader->EndRecPtr;
	}
	return true;
}

bool read_from(WalFile &file)
{
	XLogReaderRoutine routine = {};
	routine.page_read = read_wal_page;
	XLogReaderState *reader = XLogReaderAllocate(wal_segment_size, nullptr, &routine, &file);
	if (reader == nullptr)
		return false;
	const bool readable = read_records(reader, file.position);
	XLogReaderFree(reader);
	return readable;
}

void read_portion(WalFile &file)
{
	CopyDirectory &directory = *copy_directory();
	file.position = replay_position();
	const bool has_copies = std::ranges::any_of(directory.in_use(), &CopyEntry::has_segment);
	const bool same_timeline = directory.timeline == file.position.timeline;
	if (has_copies && same_timeline && read_from(file))
		return;
	if (has_copies) {
		drop_copies_of_database(InvalidOid);
		const XLogRecPtr lost = directory.wal_read;
		ereport(LOG, (errmsg("dropping the packed copies of all hnsw indexes"),
					  same_timeline ? errdetail("The replayed WAL at %X/%X cannot be read.",
												static_cast<uint32>(lost >> 32), static_cast<uint32>(lost))
									: errdetail("Replay has switched to timeline %u.", file.position.timeline)));
	}
	/* A copy that begins later reads pages that have all changes up to here. */
	directory.timeline = file.position.timeline;
	directory.wal_read = file.position.done;
}

/* Interrupts are held, so the process cannot end while it has the flag. */
void read_portion_if_free()
{
	static WalFile file = {{}, -1, 0};
	std::atomic<bool> &reads_wal = copy_directory()->reads_wal;
	if (reads_wal.exchange(true))
		return;
	HOLD_INTERRUPTS();
	PG_TRY();
	{
		read_portion(file);
	}
	PG_FINALLY();
	{
		close_wal_file(file);
		reads_wal = false;
	}
	PG_END_TRY();
	RESUME_INTERRUPTS();
}

} /* namespace */

bool read_replayed_wal()
{
	detach_dropped_copies();
	if (!RecoveryInProgress() || TEST_SETTING("keeper_skips_wal", 0) != 0)
		return false;
	const std::atomic<XLogRecPtr> &read = copy_directory()->wal_read;
	const XLogRecPtr before = read;
	if (before < GetCurrentReplayRecPtr(nullptr))
		read_portion_if_free();
	return read >= before + kWalBytesAtOnce;
}

/* The order matters. The last refresh may have read a page that is newer than the WAL read by then. That
 * change lies before `begun`, so it is counted in `queued`. */
bool is_level_with_replay(const SharedCopy &copy)
{
	const uint64 applied = copy.header->applied;
	const XLogRecPtr begun = GetCurrentReplayRecPtr(nullptr);
	const std::atomic<XLogRecPtr> &read = copy_directory()->wal_read;
	if (read < begun && begun <= read + kWalBytesAtOnce)
		read_portion_if_free();
	return read >= begun && copy.header->queued == applied && copy.ref.is_current();
}

uint64 replay_backlog(const SharedCopy &copy)
{
	const uint64 applied = copy.header->applied;
	return copy.header->queued - applied;
}

} /* namespace vecext::hnsw */
