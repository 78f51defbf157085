/*
 * encode_usage.h: what requests have used, as JSON.
 */
#pragma once

#include "model/json_writer.h"
#include "model/usage.h"

namespace vecext::api::rest {

void write_hardware_usage(model::JsonWriter &out, const model::HardwareUsage &usage);

/* The member `usage` of an answer, unless there is nothing to tell. */
void write_request_usage(model::JsonWriter &out, const model::RequestUsage &usage);

} /* namespace vecext::api::rest */
