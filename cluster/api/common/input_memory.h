/*
 * input_memory.h: what the parts of a request will take on their way into PostgreSQL.
 *
 * The decoders of both APIs charge it to the request's account (base/scheduling/memory_account.h), so these functions
 * throw as its charges do. test/e2e/cluster/memory_limit.py compares the estimates with what the processes take.
 */
#pragma once

#include <string>

#include "auth/access.h"
#include "base/scheduling/memory_account.h"
#include "model/json_writer.h"
#include "model/vector.h"

namespace vecext::api {

scheduling::RequestKind request_kind(auth::Need need);

void charge_items(size_t count); /* of any list outside of payloads and vectors */
void charge_clause();            /* a condition, search, prefetch or operation */
void charge_vector(const model::Vector &vector);

/* Writes a number of a payload. It has no exponent there, so five bytes can become three hundred. */
void write_charged_float(double value, model::JsonWriter &out);
std::string charged_json(model::JsonWriter &whole);

} /* namespace vecext::api */
