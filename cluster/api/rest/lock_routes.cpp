/*
 * lock_routes.cpp: /locks, the write lock that Qdrant had up to version 1.15.
 */
#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "api/rest/service_routes.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using http::Method;

/* In bytes. gRPC sends an error's text percent-encoded in its trailers, of which clients take 8 kB. */
constexpr size_t kLongestLockMessage = 1024;

std::optional<model::WriteLock> decode_lock(const Node &root)
{
	const bool is_locked = root.required("write").boolean();
	const std::optional<Node> message = root.field("error_message");
	if (!message)
		return is_locked ? std::optional(model::WriteLock{}) : std::nullopt;
	const std::string_view text = message->text();
	if (text.size() > kLongestLockMessage)
		message->violation("text of " + std::to_string(text.size()) + " bytes invalid, must be at most " +
						   std::to_string(kLongestLockMessage));
	return is_locked ? std::optional(model::WriteLock{std::string(text)}) : std::nullopt;
}

Answer lock_answer(const std::optional<model::WriteLock> &lock)
{
	JsonWriter out;
	out.begin_object();
	out.name("error_message");
	if (lock && lock->message)
		out.text(*lock->message);
	else
		out.null();
	out.boolean("write", lock.has_value());
	out.end_object();
	return result(out);
}

Answer change_lock(dispatch::Dispatcher &dispatcher, const Call &call)
{
	const dispatch::Timeout timeout = query_integer(call, "timeout", 1);
	return lock_answer(dispatcher.set_write_lock(decoded(call, decode_lock), timeout));
}

} /* namespace */

std::vector<Route> lock_routes(const std::shared_ptr<const Service> &service)
{
	return {
		{Method::kGet, "/locks", Need::kGlobalRead,
		 [service](const Call &) { return lock_answer(service->dispatcher->write_lock()); }},
		{Method::kPost, "/locks", Need::kManage,
		 [service](const Call &call) { return change_lock(*service->dispatcher, call); }},
	};
}

} /* namespace vecext::api::rest */
