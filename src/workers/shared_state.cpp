/*
 * shared_state.cpp: see shared_state.h.
 */
#include "workers/shared_state.h"

extern "C" {
#include "storage/shmem.h"
}

#include "pg/spare_shared_memory.h"

namespace vecext::workers {

namespace {

/* Another layout needs another name, because sessions with an older library may have made theirs. */
constexpr const char *kStateName = "vecext workers";

SharedState *attached_state;
bool has_looked_for_state;

} /* namespace */

void request_shared_state()
{
	RequestAddinShmemSpace(sizeof(SharedState));
}

void create_shared_state()
{
	has_looked_for_state = true;
	attached_state = static_cast<SharedState *>(pg::spare_shared_memory(kStateName, sizeof(SharedState)));
	if (attached_state == nullptr) {
		ereport(LOG, (errmsg("vecext cannot start background workers, because the shared memory is used up"),
					  errhint("Restart the server, or add vecext to shared_preload_libraries.")));
		return;
	}
	LWLockAcquire(AddinShmemInitLock, LW_EXCLUSIVE);
	if (!attached_state->is_ready)
		LWLockInitialize(&attached_state->lock, LWLockNewTrancheId());
	attached_state->is_ready = true;
	LWLockRelease(AddinShmemInitLock);
}

SharedState *shared_state()
{
	if (!has_looked_for_state)
		create_shared_state();
	return attached_state;
}

} /* namespace vecext::workers */
