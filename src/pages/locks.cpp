/*
 * locks.cpp: see locks.h.
 */
#include "pages/locks.h"

extern "C" {
#include "pgstat.h"
#include "storage/latch.h"
}

namespace vecext::pages {

bool is_held_by_another(Relation index, BlockNumber lock)
{
	if (!ConditionalLockPage(index, lock, ShareLock))
		return true;
	UnlockPage(index, lock, ShareLock);
	return false;
}

bool vacuum_goes_on(Relation index)
{
	return is_held_by_another(index, kVacuumLock);
}

bool lock_writer_unless_vacuum(Relation index)
{
	if (ConditionalLockPage(index, kWriterLock, ExclusiveLock))
		return true;
	if (vacuum_goes_on(index))
		return false;
	LockPage(index, kWriterLock, ExclusiveLock);
	return true;
}

void lock_writer_after_vacuum(Relation index, LOCKMODE mode)
{
	constexpr long kNapMilliseconds = 20;
	while (vacuum_goes_on(index))
		nap(kNapMilliseconds);
	LockPage(index, kWriterLock, mode);
}

void nap(long milliseconds)
{
	(void)WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, milliseconds, PG_WAIT_EXTENSION);
	ResetLatch(MyLatch);
	CHECK_FOR_INTERRUPTS();
}

} /* namespace vecext::pages */
