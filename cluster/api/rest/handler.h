/*
 * handler.h: what handlers of every route are written with.
 */
#pragma once

#include "api/common/unknown_fields.h"
#include "api/rest/json_reader.h"
#include "api/rest/late_parts.h"
#include "api/rest/lifted_vectors.h"
#include "api/rest/route.h"
#include "base/scheduling/memory_account.h"
#include "model/json_writer.h"
#include "tracing/span.h"

namespace vecext::api::rest {

using model::JsonWriter;

/* The request's body, decoded and checked. */
template <class Decode> auto decoded(const Call &call, Decode decode)
{
	const tracing::Span span("decode");
	return decode_lifted(call.request.body, decode,
						 [&call](std::string_view name) { unknown_fields().note(name, call.request.path); });
}

inline const std::string &collection_of(const Call &call)
{
	return call.path("collection_name");
}

inline Answer result(JsonWriter &out)
{
	return {Answer::kResult, out.take(), 200, "application/json"};
}

/* What write(out, values...) writes. */
template <class Write, class... Values> Answer result_of(const Write &write, const Values &...values)
{
	JsonWriter out;
	write(out, values...);
	return result(out);
}

/* As result_of(), for what has points. A large answer keeps them until it is sent. */
template <class Write, class Found, class... Values>
Answer found_result(const Write &write, Found found, const Values &...values)
{
	if (!scheduling::MemoryAccount::has_large_answer())
		return result_of(write, found, values...);
	const auto kept = std::make_shared<const Found>(std::move(found));
	const auto late = std::make_shared<LateParts>(kept);
	const LateParts::Outlining outlining(*late);
	Answer answer = result_of(write, *kept, values...);
	answer.late = late;
	return answer;
}

} /* namespace vecext::api::rest */
