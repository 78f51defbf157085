/*
 * router.cpp: see router.h.
 */
#include "api/grpc/router.h"

#include <spdlog/spdlog.h>

#include "api/common/input_memory.h"
#include "api/grpc/call_trace.h"
#include "base/scheduling/caller.h"
#include "model/error.h"

namespace vecext::api::grpc {

namespace {

using Clock = std::chrono::steady_clock;

Reply refusal(const auth::Refusal &refusal)
{
	const bool is_known = refusal.http_status == 403;
	return {is_known ? GrpcCode::kPermissionDenied : GrpcCode::kUnauthenticated, refusal.text, "", nullptr};
}

Reply failure(const model::Error &error, const model::Deadline &patience)
{
	const bool is_late = Clock::now() >= patience.time;
	if (!is_late && patience.gone && *patience.gone)
		return {GrpcCode::kCancelled, "the caller has gone away", "", nullptr};
	if (http_status(error.kind()) >= 500)
		tracing::current().fail(error.what());
	Reply reply{grpc_code(error.kind()), error.what(), "", nullptr};
	if (error.retry_after_seconds)
		reply.retry_after = retry_after_header(*error.retry_after_seconds);
	return reply;
}

} /* namespace */

Router::Router(std::vector<Method> methods, std::shared_ptr<const auth::Authenticator> authenticator,
			   std::shared_ptr<telemetry::RequestStatistics> statistics, std::shared_ptr<audit::Log> audit_log)
	: methods_(std::move(methods)), authenticator_(std::move(authenticator)), statistics_(std::move(statistics)),
	  audit_log_(std::move(audit_log))
{
}

Reply Router::handle(size_t method, const Metadata &metadata, const model::Deadline &patience, std::string_view bytes,
					 google::protobuf::Arena &arena) const
{
	const auto start = Clock::now();
	Reply reply;
	std::string collection;
	const google::protobuf::Message *request = nullptr;
	tracing::Trace trace(metadata.trace);
	try {
		reply = answer(methods_[method], metadata, patience, bytes, arena, collection, &request);
	} catch (const model::Error &error) {
		reply = failure(error, patience);
	} catch (const std::exception &error) {
		reply = failure(model::internal(error.what()), patience);
	}
	record(methods_[method], reply.code, collection, Clock::now() - start);
	finish_trace(trace, methods_[method].name, reply.code, collection, request);
	return reply;
}

void Router::record(const Method &method, GrpcCode code, const std::string &collection, Clock::duration duration) const
{
	const auto status = static_cast<unsigned>(code);
	statistics_->record({"", method.name, status}, collection, duration);
	if (method.name == "/qdrant.Collections/Delete")
		statistics_->forget(collection);
	if (spdlog::should_log(spdlog::level::debug))
		spdlog::debug("gRPC {} {} {:.6f} trace={}", method.name, status,
					  std::chrono::duration<double>(duration).count(),
					  tracing::hex_of(tracing::current().recorder->trace()));
}

Reply Router::answer(const Method &method, const Metadata &metadata, const model::Deadline &patience,
					 std::string_view bytes, google::protobuf::Arena &arena, std::string &collection,
					 const google::protobuf::Message **request) const
{
	const auto start = Clock::now();
	auth::Access access = auth::Access::full();
	audit::Visit visit(method.need == auth::Need::kNothing ? nullptr : audit_log_.get(), {"", method.name, method.name},
					   metadata.origin);
	if (method.need != auth::Need::kNothing) {
		auto authentication = authenticator_->authenticate(metadata.api_key, metadata.authorization);
		if (const auto *refused = std::get_if<auth::Refusal>(&authentication)) {
			visit.deny("", refused->text);
			return refusal(*refused);
		}
		access = std::get<auth::Access>(authentication);
		if (!authenticator_->is_open())
			visit.identify(access.claims());
	}
	if (start >= patience.time)
		throw model::Error(model::ErrorKind::kTimeout, "the deadline passed while the call waited");
	const scheduling::Caller caller(access.claims());
	const Call call{access, patience, start, collection, metadata.affinity, request, &visit};
	try {
		Reply reply;
		scheduling::within_memory(request_kind(method.need), [&] {
			try {
				reply.response = method.handle(call, bytes, arena);
			} catch (const model::Error &) {
				if (scheduling::MemoryAccount::has_run_out()) { /* it must not wait with its messages */
					*request = nullptr;
					arena.Reset();
				}
				throw;
			}
		});
		return reply;
	} catch (const model::Error &error) {
		visit.fail(collection, error);
		throw;
	}
}

} /* namespace vecext::api::grpc */
