/*
 * read_admission.h: what a client's read must pass before any shard is asked. In this order:
 * strict mode's bound on the timeout, its bounds on the request, the shard key, the rate limit.
 * So a refused read takes no tokens. Only the peer that the client called checks these.
 */
#pragma once

#include <variant>
#include <vector>

#include "collection/limits/rate_limiter.h"
#include "collection/limits/strict_mode.h"
#include "model/inspection.h"
#include "model/query.h"

namespace vecext::collection {

/* Never null. */
using ClientRead =
	std::variant<const model::RetrieveRequest *, const model::ScrollRequest *, const model::CountRequest *,
				 const model::FacetRequest *, const std::vector<model::QueryRequest> *,
				 const model::QueryGroupsRequest *, const model::MatrixRequest *, const model::IndexesRequest *,
				 const model::RecallRequest *>;

/* Throws kBadRequest or kRateLimited. */
void admit_read(ClientRead read, const model::ReadParams &params, const StrictMode &strict, RateLimiter *limiter);

} /* namespace vecext::collection */
