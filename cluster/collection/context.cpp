/*
 * context.cpp: see context.h.
 */
#include "collection/context.h"

#include <algorithm>

namespace vecext::collection {

uint64_t CollectionContext::timeout_seconds(const model::ReadParams &params) const
{
	constexpr uint64_t most = 1'000'000;
	return std::min(params.timeout_seconds.value_or(settings.search_timeout_seconds), most);
}

model::Deadline CollectionContext::deadline(const model::ReadParams &params) const
{
	const model::Deadline patience = params.patience;
	return patience.not_after(std::chrono::steady_clock::now() + std::chrono::seconds(timeout_seconds(params)));
}

/* A read that waits for a peer takes no core. */
size_t CollectionContext::read_width(size_t queries) const
{
	return network || queries <= 1 ? pool->size() : pool->useful_width();
}

model::Error CollectionContext::timed_out(const std::string &operation, const model::ReadParams &params) const
{
	return model::Error(model::ErrorKind::kTimeout, "Timeout error: Operation '" + operation + "' timed out after " +
														std::to_string(timeout_seconds(params)) + "s");
}

} /* namespace vecext::collection */
