/*
 * method.h: one call of the gRPC API: its name, what the caller must be allowed to
 * do, and the function that answers it.
 *
 * Request and response live on the arena of the call; `time` and `usage` of the response,
 * where it has them, are filled in here. Handlers throw model::Error, caught in the Router.
 */
#pragma once

#include <google/protobuf/arena.h>
#include <google/protobuf/message.h>

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "api/common/unknown_fields.h"
#include "api/grpc/unknown_numbers.h"
#include "audit/visit.h"
#include "auth/access.h"
#include "base/scheduling/memory_account.h"
#include "model/query.h"
#include "model/usage.h"

namespace vecext::api::grpc {

/* A request on its way through a handler. */
struct Call {
	const auth::Access &access;
	model::Deadline patience;
	std::chrono::steady_clock::time_point start;
	std::string &collection; /* written here: what the request names, if anything */
	std::string_view affinity{};
	const google::protobuf::Message **request = nullptr; /* written here unless it is null, once it is parsed */
	audit::Visit *visit = nullptr;
};

struct Method {
	std::string_view name; /* "/qdrant.Points/Upsert"; static storage */
	auth::Need need;       /* about the field collection_name where there is one */
	std::function<const google::protobuf::Message *(const Call &, std::string_view, google::protobuf::Arena &)> handle;
};

/* Throws kMalformed. What the message's arena takes is charged to the request. */
void parse(google::protobuf::Message &message, std::string_view bytes);

/* Throws kValidation for a name that no collection can have. */
void check_collection_name(std::string_view name);

template <class Response> void encode_usage(const model::RequestUsage &usage, Response *response)
{
	if (const std::optional<model::HardwareUsage> &used = usage.hardware()) {
		auto *out = response->mutable_usage()->mutable_hardware();
		out->set_cpu(used->microseconds);
		out->set_payload_io_read(used->payload_bytes_read);
		out->set_payload_io_write(used->payload_bytes_written);
		out->set_payload_index_io_read(0);
		out->set_payload_index_io_write(0);
		out->set_vector_io_read(used->vector_bytes_read);
		out->set_vector_io_write(used->vector_bytes_written);
	}
	for (const auto &used : usage.tokens())
		(*response->mutable_usage()->mutable_inference()->mutable_models())[used.first].set_tokens(used.second);
}

/* `work(call, request, response)` answers one request. */
template <class Request, class Response, class Work> Method unary(std::string_view name, auth::Need need, Work work)
{
	return {name, need,
			[name, need, work](const Call &call, std::string_view bytes,
							   google::protobuf::Arena &arena) -> const google::protobuf::Message * {
				auto *request = google::protobuf::Arena::CreateMessage<Request>(&arena);
				auto *response = google::protobuf::Arena::CreateMessage<Response>(&arena);
				parse(*request, bytes);
				if (call.request)
					*call.request = request;
				if constexpr (requires { request->timeout(); })
					if (scheduling::MemoryAccount *account = scheduling::MemoryAccount::current())
						account->limit_waits(request->timeout());
				if constexpr (requires { request->collection_name(); }) {
					call.collection = request->collection_name();
					check_collection_name(request->collection_name());
					call.access.require(need, request->collection_name());
				} else {
					call.access.require(need);
				}
				if (call.visit)
					call.visit->allow(call.collection);
				static const KnownNumbers &known = known_numbers(*Request::descriptor());
				find_unknown_numbers(known, bytes,
									 [name](const std::string &field) { unknown_fields().note(field, name); });
				model::RequestUsage usage;
				work(call, *request, *response);
				if constexpr (requires { response->mutable_usage(); })
					encode_usage(usage, response);
				if constexpr (requires { response->set_time(0.0); })
					response->set_time(
						std::chrono::duration<double>(std::chrono::steady_clock::now() - call.start).count());
				return response;
			}};
}

} /* namespace vecext::api::grpc */
