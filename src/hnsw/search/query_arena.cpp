/*
 * query_arena.cpp: see query_arena.h.
 */
#include <functional>

#include "hnsw/search/query_arena.h"

namespace vecext::hnsw {

namespace {

constexpr size_t kAlignment = 64;

/* Only what is touched takes memory. */
alignas(kAlignment) char buffer[size_t{1} << 20];
size_t used;
MemoryContext borrower;
MemoryContextCallback on_reset;

void *allocate(void *context, size_t bytes)
{
	if (bytes >= sizeof buffer - used)
		return pg::allocate_in_context(context, bytes);
	void *block = buffer + used;
	used += TYPEALIGN(kAlignment, bytes);
	return block;
}

void release(void *block)
{
	const std::less<const void *> is_before;
	if (is_before(block, buffer) || !is_before(block, buffer + sizeof buffer))
		pfree(block);
}

void take_back(void *)
{
	borrower = nullptr;
	used = 0;
}

} /* namespace */

Arena query_arena(MemoryContext context)
{
	if (borrower == nullptr) {
		on_reset = {take_back, nullptr, nullptr};
		MemoryContextRegisterResetCallback(context, &on_reset);
		borrower = context;
	}
	return borrower == context ? Arena{allocate, context, release} : pg::context_arena(context);
}

} /* namespace vecext::hnsw */
