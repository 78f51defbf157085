/*
 * unsupported_routes.cpp: routes that Qdrant has and this version refuses. One table,
 * so that callers learn what is missing and what access it would take.
 */
#include "api/rest/service_routes.h"
#include "model/error.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using http::Method;

enum class Why : uint8_t { kPartialSnapshots, kDebugging };

model::Error refusal_for(Why why)
{
	switch (why) {
	case Why::kPartialSnapshots:
		return model::unsupported("A partial snapshot");
	case Why::kDebugging:
		break;
	}
	return model::unsupported("The debugging API");
}

struct Refused {
	Method method;
	std::string_view pattern;
	Need need;
	Why why;
};

constexpr Refused kRefused[] = {
	{Method::kGet, "/collections/{collection_name}/shards/{shard_id}/snapshot/partial/manifest", Need::kManage,
	 Why::kPartialSnapshots},
	{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/snapshot/partial/create", Need::kManage,
	 Why::kPartialSnapshots},
	{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/snapshot/partial/recover", Need::kManage,
	 Why::kPartialSnapshots},
	{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/snapshot/partial/recover_from", Need::kManage,
	 Why::kPartialSnapshots},
	{Method::kGet, "/stacktrace", Need::kManage, Why::kDebugging},
	{Method::kGet, "/debugger", Need::kManage, Why::kDebugging},
	{Method::kPatch, "/debugger", Need::kManage, Why::kDebugging},
};

} /* namespace */

std::vector<Route> unsupported_routes()
{
	std::vector<Route> routes;
	for (const Refused &refused : kRefused)
		routes.push_back({refused.method, refused.pattern, refused.need,
						  [error = refusal_for(refused.why)](const Call &) -> Answer { throw error; }});
	return routes;
}

} /* namespace vecext::api::rest */
