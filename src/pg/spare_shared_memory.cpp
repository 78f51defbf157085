/*
 * spare_shared_memory.cpp: see spare_shared_memory.h.
 */
#include "pg/spare_shared_memory.h"

extern "C" {
#include "storage/shmem.h"
}

namespace vecext::pg {

/* The lock table may have used up the spare room. ShmemInitStruct() holds nothing when it raises that
 * error, so it can be ignored without a subtransaction. */
void *spare_shared_memory(const char *name, Size bytes)
{
	MemoryContext context = CurrentMemoryContext;
	const uint32 interrupts_held = InterruptHoldoffCount, cancels_held = QueryCancelHoldoffCount;
	void *volatile memory = nullptr;
	PG_TRY();
	{
		bool found;
		memory = ShmemInitStruct(name, bytes, &found);
	}
	PG_CATCH();
	{
		InterruptHoldoffCount = interrupts_held;
		QueryCancelHoldoffCount = cancels_held;
		MemoryContextSwitchTo(context);
		FlushErrorState();
	}
	PG_END_TRY();
	return memory;
}

} /* namespace vecext::pg */
