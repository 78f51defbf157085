/*
 * embed_route.cpp: see embed_route.h.
 */
#include "api/rest/embed_route.h"

#include <algorithm>

#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "base/scheduling/lanes.h"

namespace vecext::api::rest {

namespace {

model::InferenceInput decode_embed_query(const Node &root)
{
	model::InferenceInput query;
	query.model = root.required("model").text();
	query.text = root.required("text").text();
	return query;
}

Answer embed_query(const EmbedQuery &embed, const Call &call)
{
	constexpr uint64_t kUsualSeconds = 60, kMostSeconds = 1'000'000;
	const auto until =
		std::chrono::steady_clock::now() +
		std::chrono::seconds(std::min(query_integer(call, "timeout", 1).value_or(kUsualSeconds), kMostSeconds));
	const model::InferenceInput query = decoded(call, decode_embed_query);
	scheduling::Worker::enter_lane("embeddings by model `" + query.model + "`", until);
	JsonWriter out;
	out.array(embed(query.model, query.text, {until, scheduling::Worker::watch_client()}),
			  [](JsonWriter &list, float number) { list.number32(number); });
	return result(out);
}

} /* namespace */

/* Any key can already search by a text. */
Route embed_route(EmbedQuery embed)
{
	return {http::Method::kPost, "/inference/embed", auth::Need::kAnyAccess,
			[embed = std::move(embed)](const Call &call) { return embed_query(embed, call); }};
}

} /* namespace vecext::api::rest */
