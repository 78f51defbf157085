/*
 * read_admission.cpp: see read_admission.h.
 */
#include "collection/limits/read_admission.h"

#include "collection/limits/read_cost.h"

namespace vecext::collection {

namespace {

using QueryBatch = std::vector<model::QueryRequest>;

struct CheckBounds {
	const StrictMode &strict;

	void operator()(const model::RetrieveRequest *) const {}
	void operator()(const model::QueryGroupsRequest *request) const { strict.check_groups(*request); }
	void operator()(const model::MatrixRequest *request) const { strict.check_matrix(*request); }
	void operator()(const model::IndexesRequest *) const {}
	void operator()(const model::RecallRequest *request) const { strict.check_recall(*request); }

	void operator()(const QueryBatch *batch) const
	{
		strict.check_batch(batch->size());
		for (const model::QueryRequest &request : *batch)
			strict.check_search(request);
	}

	/* A scroll, a count or a facet. */
	template <class Request> void operator()(const Request *request) const
	{
		if constexpr (requires { request->limit; })
			if (!request->has_default_limit)
				strict.check_limit("limit", request->limit);
		strict.check_retrieve_filter(request->filter);
		strict.check_tenant(request->filter);
		if constexpr (requires { request->exact; })
			strict.check_exact(request->exact);
	}
};

struct ReadTokens {
	uint64_t operator()(const model::RetrieveRequest *request) const { return request->ids.size(); }
	uint64_t operator()(const model::QueryGroupsRequest *request) const { return query_cost(request->query); }
	uint64_t operator()(const model::IndexesRequest *) const { return 1; }
	uint64_t operator()(const model::RecallRequest *request) const { return request->sample * request->efs.size(); }

	/* Its sample has one more condition: that points have the vector. */
	uint64_t operator()(const model::MatrixRequest *request) const { return read_cost(request->filter) + 1; }

	uint64_t operator()(const QueryBatch *batch) const
	{
		uint64_t cost = 0;
		for (const model::QueryRequest &request : *batch)
			cost += query_cost(request);
		return cost;
	}

	template <class Request> uint64_t operator()(const Request *request) const { return read_cost(request->filter); }
};

} /* namespace */

void admit_read(ClientRead read, const model::ReadParams &params, const StrictMode &strict, RateLimiter *limiter)
{
	strict.check_timeout(params.timeout_seconds);
	std::visit(CheckBounds{strict}, read);
	if (strict.limits())
		limiter->take("Read", strict.limits()->read_rate_limit, std::visit(ReadTokens(), read));
}

} /* namespace vecext::collection */
