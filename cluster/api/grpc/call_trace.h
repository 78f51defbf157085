/*
 * call_trace.h: the root span of a gRPC call.
 */
#pragma once

#include <google/protobuf/message.h>

#include "api/error_status.h"
#include "tracing/trace.h"

namespace vecext::api::grpc {

/* `method`: "/qdrant.Points/Query". `request` is null if it was not read. Health checks and callers
 * without a key leave no trace. */
void finish_trace(tracing::Trace &trace, std::string_view method, GrpcCode code, std::string_view collection,
				  const google::protobuf::Message *request);

} /* namespace vecext::api::grpc */
