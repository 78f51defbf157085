/*
 * point_routes.cpp: handlers of points. Each decodes, checks that a second
 * collection that the request names may be read, calls the dispatcher, encodes.
 */
#include "api/rest/point_routes.h"

#include "api/common/lookup_access.h"
#include "api/rest/decode.h"
#include "api/rest/encode.h"
#include "api/rest/handler.h"
#include "api/rest/long_numbers.h"
#include "api/rest/parameters.h"
#include "model/error.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using dispatch::Dispatcher;
using http::Method;

template <class Decode> auto decoded_update(Dispatcher &dispatcher, const Call &call, Decode decode)
{
	auto request = decoded(call, decode);
	if (dispatcher.is_attached(collection_of(call)))
		refuse_long_numbers(call.request.body);
	return request;
}

/* A handler of one kind of update. */
template <class Decode> auto update(Decode decode)
{
	return [decode](Dispatcher &dispatcher, const Call &call) {
		model::UpdateOperation operation = decoded_update(dispatcher, call, decode);
		return result_of(write_update_result,
						 dispatcher.update(collection_of(call), std::move(operation), update_params(call)));
	};
}

Answer update_batch(Dispatcher &dispatcher, const Call &call)
{
	auto operations = decoded_update(dispatcher, call, decode_update_batch);
	JsonWriter out;
	out.array(dispatcher.update_batch(collection_of(call), std::move(operations), update_params(call)),
			  write_update_result);
	return result(out);
}

Answer get_point(Dispatcher &dispatcher, const Call &call)
{
	const std::string &text = call.path("id");
	const auto id = model::parse_point_id(text);
	if (!id)
		throw model::wrong_input("Can not recognize \"" + text + "\" as point id");
	model::RetrieveRequest request;
	request.ids = {*id};
	request.with_payload.kind = model::PayloadSelection::kAll;
	request.with_vectors.kind = model::VectorSelection::kAll;
	auto records = dispatcher.retrieve(collection_of(call), request, read_params(call));
	if (records.empty())
		throw model::not_found("Point with id " + text + " does not exists!");
	return found_result(write_record, std::move(records.front()));
}

Answer retrieve(Dispatcher &dispatcher, const Call &call)
{
	const auto request = decoded(call, decode_retrieve);
	auto records = dispatcher.retrieve(collection_of(call), request, read_params(call));
	const tracing::Span span("encode");
	return found_result(write_records, std::move(records));
}

Answer scroll(Dispatcher &dispatcher, const Call &call)
{
	const auto request = decoded(call, decode_scroll);
	model::ScrollResult page = dispatcher.scroll(collection_of(call), request, read_params(call));
	const tracing::Span span("encode");
	return found_result(write_scroll_result, std::move(page));
}

Answer count(Dispatcher &dispatcher, const Call &call)
{
	const auto request = decoded(call, decode_count);
	const uint64_t points = dispatcher.count(collection_of(call), request, read_params(call));
	return {Answer::kResult, model::json_object().unsigned_integer("count", points).take_object()};
}

Answer facet(Dispatcher &dispatcher, const Call &call)
{
	const auto request = decoded(call, decode_facet);
	return result_of(write_facet_hits, dispatcher.facet(collection_of(call), request, read_params(call)));
}

/* The universal query answers {"points": [...]}, the older calls a bare list. */
enum class Shape : uint8_t { kPoints, kList };

void write_hits(JsonWriter &out, const model::QueryOutcome &outcome, Shape shape)
{
	const tracing::Span span("encode");
	if (shape == Shape::kList)
		write_scored_points(out, outcome.points);
	else
		write_query_outcome(out, outcome);
}

void write_batch_hits(JsonWriter &out, const std::vector<model::QueryOutcome> &outcomes, Shape shape)
{
	out.array(outcomes, [shape](JsonWriter &list, const auto &outcome) { write_hits(list, outcome, shape); });
}

template <class Decode> auto search_route(Decode decode, Shape shape)
{
	return [decode, shape](Dispatcher &dispatcher, const Call &call) {
		const model::QueryRequest request = decoded(call, decode);
		require_lookups(call.access, call.visit, request);
		return found_result(
			write_hits, model::QueryOutcome{dispatcher.query(collection_of(call), request, read_params(call))}, shape);
	};
}

template <class Decode> auto batch_route(Decode decode, Shape shape)
{
	return [decode, shape](Dispatcher &dispatcher, const Call &call) {
		const model::QueryBatch batch = decoded(call, decode);
		for (const model::QueryRequest &request : batch.requests)
			require_lookups(call.access, call.visit, request);
		return found_result(write_batch_hits, dispatcher.query_batch(collection_of(call), batch, read_params(call)),
							shape);
	};
}

auto older_batch(model::QueryRequest (*decode_one)(const Node &))
{
	return batch_route([decode_one](const Node &node) { return model::QueryBatch{decode_searches(node, decode_one)}; },
					   Shape::kList);
}

template <class Decode> auto groups(Decode decode)
{
	return [decode](Dispatcher &dispatcher, const Call &call) {
		const model::QueryGroupsRequest request = decoded(call, decode);
		require_lookups(call.access, call.visit, request);
		auto found = dispatcher.query_groups(collection_of(call), request, read_params(call));
		const tracing::Span span("encode");
		return found_result(write_groups, std::move(found));
	};
}

template <class Write> auto matrix(Write write)
{
	return [write](Dispatcher &dispatcher, const Call &call) {
		const model::MatrixRequest request = decoded(call, decode_matrix);
		JsonWriter out;
		write(out, dispatcher.search_matrix(collection_of(call), request, read_params(call)));
		return result(out);
	};
}

} /* namespace */

std::vector<Route> point_routes(std::shared_ptr<Dispatcher> dispatcher)
{
	const auto with = [dispatcher](auto handler) {
		return [dispatcher, handler](const Call &call) { return handler(*dispatcher, call); };
	};
	const auto read = [&](Method method, std::string_view pattern, auto handler) {
		return Route{method, pattern, Need::kRead, with(handler)};
	};
	const auto write = [&](Method method, std::string_view pattern, auto handler) {
		return Route{method, pattern, Need::kPointsWrite, with(handler)};
	};
	return {
		write(Method::kPut, "/collections/{collection_name}/points", update(decode_upsert)),
		write(Method::kPost, "/collections/{collection_name}/points/batch", update_batch),
		write(Method::kPost, "/collections/{collection_name}/points/delete", update(decode_delete)),
		write(Method::kPut, "/collections/{collection_name}/points/vectors", update(decode_update_vectors)),
		write(Method::kPost, "/collections/{collection_name}/points/vectors/delete", update(decode_delete_vectors)),
		write(Method::kPost, "/collections/{collection_name}/points/payload", update(decode_set_payload)),
		write(Method::kPut, "/collections/{collection_name}/points/payload", update(decode_overwrite_payload)),
		write(Method::kPost, "/collections/{collection_name}/points/payload/delete", update(decode_delete_payload)),
		write(Method::kPost, "/collections/{collection_name}/points/payload/clear", update(decode_clear_payload)),
		read(Method::kPost, "/collections/{collection_name}/points", retrieve),
		read(Method::kPost, "/collections/{collection_name}/points/scroll", scroll),
		read(Method::kPost, "/collections/{collection_name}/points/count", count),
		read(Method::kPost, "/collections/{collection_name}/facet", facet),
		read(Method::kPost, "/collections/{collection_name}/points/query",
			 search_route(decode_query_request, Shape::kPoints)),
		read(Method::kPost, "/collections/{collection_name}/points/query/batch",
			 batch_route(decode_query_batch, Shape::kPoints)),
		read(Method::kPost, "/collections/{collection_name}/points/query/groups", groups(decode_query_groups)),
		read(Method::kPost, "/collections/{collection_name}/points/search", search_route(decode_search, Shape::kList)),
		read(Method::kPost, "/collections/{collection_name}/points/search/batch", older_batch(decode_search)),
		read(Method::kPost, "/collections/{collection_name}/points/search/groups", groups(decode_search_groups)),
		read(Method::kPost, "/collections/{collection_name}/points/search/matrix/pairs", matrix(write_matrix_pairs)),
		read(Method::kPost, "/collections/{collection_name}/points/search/matrix/offsets",
			 matrix(write_matrix_offsets)),
		read(Method::kPost, "/collections/{collection_name}/points/recommend",
			 search_route(decode_recommend, Shape::kList)),
		read(Method::kPost, "/collections/{collection_name}/points/recommend/batch", older_batch(decode_recommend)),
		read(Method::kPost, "/collections/{collection_name}/points/recommend/groups", groups(decode_recommend_groups)),
		read(Method::kPost, "/collections/{collection_name}/points/discover",
			 search_route(decode_discover, Shape::kList)),
		read(Method::kPost, "/collections/{collection_name}/points/discover/batch", older_batch(decode_discover)),
		read(Method::kGet, "/collections/{collection_name}/points/{id}", get_point),
	};
}

} /* namespace vecext::api::rest */
