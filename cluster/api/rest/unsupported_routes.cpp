/*
 * unsupported_routes.cpp: routes that Qdrant has and this version refuses. One table,
 * so that callers learn what is missing and what access it would take.
 */
#include "api/common/cluster_answers.h"
#include "api/rest/service_routes.h"
#include "model/error.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using http::Method;

enum class Why : uint8_t {
	kPartialSnapshots,
	kAudit,
	kDebugging,
	kShards,
	kTransfers,
	kCustomSharding,
	kClusterTelemetry
};

model::Error refusal_for(Why why, const config::ClusterSettings &cluster)
{
	const auto of_peer = [&](const char *feature) {
		return cluster.enabled ? model::unsupported(feature) : standalone_error();
	};
	switch (why) {
	case Why::kPartialSnapshots:
		return model::unsupported("A partial snapshot");
	case Why::kAudit:
		return model::unsupported("The audit log");
	case Why::kDebugging:
		return model::unsupported("The debugging API");
	case Why::kShards:
		return model::unsupported("The API of single shards");
	case Why::kTransfers:
		return of_peer(kShardChanges);
	case Why::kCustomSharding:
		return of_peer(kShardKeys);
	case Why::kClusterTelemetry:
		break;
	}
	return of_peer("Telemetry of the whole cluster");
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
	{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/points", Need::kRead, Why::kShards},
	{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/points/count", Need::kRead, Why::kShards},
	{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/points/scroll", Need::kRead, Why::kShards},
	{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/cleanup", Need::kManage, Why::kShards},
	{Method::kPost, "/collections/{collection_name}/cluster", Need::kManage, Why::kTransfers},
	{Method::kPut, "/collections/{collection_name}/shards", Need::kManage, Why::kCustomSharding},
	{Method::kPost, "/collections/{collection_name}/shards/delete", Need::kManage, Why::kCustomSharding},
	{Method::kGet, "/cluster/telemetry", Need::kAnyAccess, Why::kClusterTelemetry},
	{Method::kPost, "/audit/logs", Need::kManage, Why::kAudit},
	{Method::kGet, "/stacktrace", Need::kManage, Why::kDebugging},
	{Method::kGet, "/debugger", Need::kManage, Why::kDebugging},
	{Method::kPatch, "/debugger", Need::kManage, Why::kDebugging},
	{Method::kGet, "/profiler/slow_requests", Need::kManage, Why::kDebugging},
};

} /* namespace */

std::vector<Route> unsupported_routes(const config::ClusterSettings &cluster)
{
	std::vector<Route> routes;
	for (const Refused &refused : kRefused)
		routes.push_back({refused.method, refused.pattern, refused.need,
						  [error = refusal_for(refused.why, cluster)](const Call &) -> Answer { throw error; }});
	return routes;
}

} /* namespace vecext::api::rest */
