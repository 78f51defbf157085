/*
 * found_memory.h: what points that were found take in their request's account.
 */
#pragma once

#include "base/scheduling/memory_account.h"
#include "collection/usage_meter.h"

namespace vecext::collection {

/* `found` has so many points. */
template <class Found> uint64_t memory_of(const Found &found, size_t points)
{
	const Traffic traffic = traffic_of(found);
	return (scheduling::kFoundRowBytes * points) +
		   (scheduling::kFoundCopies * (traffic.payload_bytes + traffic.vector_bytes));
}

} /* namespace vecext::collection */
