/*
 * service_methods.cpp: calls about the server itself.
 */
#include "api/grpc/methods.h"
#include "collections_service.pb.h"
#include "config/commit.h"
#include "config/version.h"
#include "health_check.pb.h"
#include "model/error.h"
#include "points_service.pb.h"
#include "qdrant.pb.h"

namespace vecext::api::grpc {

namespace {

namespace health = ::grpc::health::v1;
namespace pb = ::qdrant;
using auth::Need;

/* "" asks for the server as a whole. */
void check_health(const health::HealthCheckRequest &request, health::HealthCheckResponse &response)
{
	const std::string &service = request.service();
	const auto *pool = google::protobuf::DescriptorPool::generated_pool();
	if (!service.empty() && !pool->FindServiceByName(service))
		throw model::not_found("unknown service " + service);
	response.set_status(health::HealthCheckResponse::SERVING);
}

void tell_version(const std::string &version, pb::HealthCheckReply &response)
{
	response.set_title(config::kTitle);
	response.set_version(version);
	if (!config::commit().empty())
		response.set_commit(std::string(config::commit()));
}

bool works_in_recovery(std::string_view name)
{
	constexpr std::string_view working[] = {
		"/qdrant.Collections/List",          "/qdrant.Collections/Delete",
		"/qdrant.Collections/UpdateAliases", "/qdrant.Collections/CollectionExists",
		"/qdrant.Collections/ListAliases",   "/qdrant.Collections/ListCollectionAliases",
		"/qdrant.Collections/Update",        "/qdrant.Collections/CollectionClusterInfo",
		"/qdrant.Collections/ListShardKeys"};
	for (const std::string_view one : working)
		if (name == one)
			return true;
	return !name.starts_with("/qdrant.Collections/") && !name.starts_with("/qdrant.Points/") &&
		   !name.starts_with("/qdrant.Snapshots/Create");
}

} /* namespace */

std::vector<Method> service_methods(const std::string &version)
{
	return {
		unary<pb::HealthCheckRequest, pb::HealthCheckReply>(
			"/qdrant.Qdrant/HealthCheck", Need::kNothing,
			[version](const Call &, const auto &, auto &response) { tell_version(version, response); }),
		unary<health::HealthCheckRequest, health::HealthCheckResponse>(
			"/grpc.health.v1.Health/Check", Need::kNothing,
			[](const Call &, const auto &request, auto &response) { check_health(request, response); }),
	};
}

void restrict_to_recovery(std::vector<Method> &methods, const std::string &text)
{
	for (Method &method : methods)
		if (!works_in_recovery(method.name))
			method.handle = [text](const Call &, std::string_view, auto &) -> const google::protobuf::Message * {
				throw model::internal(text);
			};
}

} /* namespace vecext::api::grpc */
