/*
 * core_threads.h: what a backend needs while threads of the core work for it.
 */
#pragma once

#include <algorithm>

#include <unistd.h>

#include "pg/compat.h"

extern "C" {
#include "miscadmin.h"
}

#include "vecext/threads.h"

namespace vecext::pg {

/* How many threads maintenance work may use, the backend's own among them. */
inline int maintenance_threads()
{
	const int cpus = static_cast<int>(sysconf(_SC_NPROCESSORS_ONLN));
	return startable_threads(Max(1, Min(1 + max_parallel_maintenance_workers, cpus)));
}

/* The same for a graph of so many rows. OpenMP's threads spin for milliseconds between jobs, so each must get far
 * more work than that. */
inline int threads_for_rows(uint64 rows, uint32 dims)
{
	constexpr uint64 kElementsPerThread = 1 << 20, kLeastDims = 512, kMostDims = 4096;
	const uint64 useful = rows * std::clamp<uint64>(dims, kLeastDims, kMostDims) / kElementsPerThread;
	return useful <= 1 ? 1 : static_cast<int>(std::min<uint64>(useful, maintenance_threads()));
}

/* Returns the error that f() raises, in the current context, or null. An error must not leave while other threads
 * are at work. The caller ends them, and then calls ReThrowError(). */
template <class F> ErrorData *catch_error(F f) noexcept
{
	MemoryContext context = CurrentMemoryContext;
	ErrorData *volatile error = nullptr;
	PG_TRY();
	{
		f();
	}
	PG_CATCH();
	{
		MemoryContextSwitchTo(context);
		error = CopyErrorData();
		FlushErrorState();
	}
	PG_END_TRY();
	return error;
}

} /* namespace vecext::pg */
