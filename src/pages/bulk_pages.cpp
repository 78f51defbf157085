/* bulk_pages.cpp: logging, writing and syncing pages of an index under construction. */
#include "pages/bulk_pages.h"

extern "C" {
#include "access/xlog.h"
#include "access/xloginsert.h"
#include "storage/bufmgr.h"
#include "storage/bufpage.h"
#include "storage/proc.h"
#include "storage/smgr.h"
#include "utils/rel.h"
}

#include "pages/page_change.h"

namespace vecext::pages {

namespace {

constexpr uint32 kPagesPerRecord = 32;
constexpr Size kIoAlignment = 4096;

void log_compressed(Relation index, int count, BlockNumber *blocks, char **pages)
{
	const int server_compression = wal_compression, compression = image_compression();
	PG_TRY();
	{
		wal_compression = compression;
		pg::log_new_pages(index, count, blocks, pages);
	}
	PG_FINALLY();
	{
		wal_compression = server_compression;
	}
	PG_END_TRY();
}

} /* namespace */

void BulkPages::init(Relation index, bool logged)
{
	index_ = index;
	logged_ = logged;
	redo_ = GetRedoRecPtr();
	first_ = next_ = RelationGetNumberOfBlocks(index);
	pages_ = static_cast<char *>(palloc(Size{2 * kPagesAtOnce} * BLCKSZ + kIoAlignment));
	pages_ = reinterpret_cast<char *>(TYPEALIGN(kIoAlignment, pages_));
}

/* Also leaves the record's position on the pages. */
void BulkPages::log(int half, uint32 count)
{
	BlockNumber blocks[kPagesPerRecord];
	char *images[kPagesPerRecord];
	for (uint32 done = 0; done < count; done += kPagesPerRecord) {
		const uint32 part = Min(kPagesPerRecord, count - done);
		for (uint32 i = 0; i < part; i++) {
			blocks[i] = next_ + done + i;
			images[i] = page(half, done + i);
		}
		log_compressed(index_, static_cast<int>(part), blocks, images);
	}
	/* Wakes the WAL writer: else this process would itself write what it logged, and make
	 * the files for it, which takes longer than all else here. */
	XLogSetAsyncXactLSN(XactLastRecEnd);
}

void BulkPages::append(int half, uint32 count)
{
	Assert(count <= kPagesAtOnce);
	if (logged_)
		log(half, count);
	for (uint32 i = 0; i < count; i++, next_++) {
		PageSetChecksumInplace(page(half, i), next_);
		smgrextend(RelationGetSmgr(index_), MAIN_FORKNUM, next_, page(half, i), true);
	}
}

void BulkPages::replace(BlockNumber block, Page image)
{
	Assert(block >= first_ && block < next_);
	if (logged_)
		log_compressed(index_, 1, &block, &image);
	PageSetChecksumInplace(image, block);
	smgrwrite(RelationGetSmgr(index_), MAIN_FORKNUM, block, image, true);
}

/* A write that the checkpointer hears of, once for every file that was written:
 * of the page that is there. */
void BulkPages::request_sync()
{
	for (BlockNumber block = first_; block < next_; block += RELSEG_SIZE - block % RELSEG_SIZE) {
		smgrread(RelationGetSmgr(index_), MAIN_FORKNUM, block, page(0, 0));
		smgrwrite(RelationGetSmgr(index_), MAIN_FORKNUM, block, page(0, 0), false);
	}
}

void BulkPages::finish()
{
	if (first_ == next_ || RelationUsesLocalBuffers(index_))
		return;
	/* No checkpoint may begin between our look and the request. */
	MyProc->delayChkptFlags |= DELAY_CHKPT_START;
	const bool missed = GetRedoRecPtr() != redo_;
	if (!missed)
		request_sync();
	MyProc->delayChkptFlags &= ~DELAY_CHKPT_START;
	if (missed)
		smgrimmedsync(RelationGetSmgr(index_), MAIN_FORKNUM);
}

} /* namespace vecext::pages */
