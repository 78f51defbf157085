/*
 * issue_routes.cpp: /issues: payload fields whose index searches miss, each with the
 * request that creates one.
 */
#include "api/rest/handler.h"
#include "api/rest/service_routes.h"
#include "api/rest/url.h"
#include "model/config_fields.h"
#include "model/iso_time.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using http::Method;
using model::UnindexedField;

/* The request that creates an index of one type. */
void write_action(JsonWriter &out, const UnindexedField &field, std::string_view type)
{
	out.begin_object();
	out.text("message", "Create an index on field '" + field.field + "' of schema \"" + std::string(type) +
							"\" in collection '" + field.collection +
							"'. Check the documentation for more details: "
							"https://qdrant.tech/documentation/concepts/indexing/#payload-index");
	out.begin_object("action");
	out.text("method", "PUT");
	out.text("uri", "/collections/" + encode_percent(field.collection) + "/index");
	out.begin_object("headers");
	out.text("content-type", "application/json");
	out.end_object();
	out.begin_object("body");
	out.text("field_name", field.field);
	out.text("field_schema", type);
	out.end_object();
	out.end_object();
	out.end_object();
}

void write_solution(JsonWriter &out, const UnindexedField &field)
{
	out.begin_object();
	if (field.types.size() == 1) {
		out.name("immediate");
		write_action(out, field, model::word_of(field.types.front()));
	} else {
		out.begin_array("immediate_choice");
		for (const model::PayloadFieldType type : field.types)
			write_action(out, field, model::word_of(type));
		out.end_array();
	}
	out.end_object();
}

void write_issue(JsonWriter &out, const UnindexedField &field)
{
	out.begin_object();
	out.text("id", "UNINDEXED_FIELD/" + field.collection + "/" + field.field);
	out.text("description", "Unindexed field '" + field.field + "' might be slowing queries down in collection '" +
								field.collection + "'");
	out.name("solution");
	write_solution(out, field);
	out.text("timestamp", model::iso_time(field.seen));
	out.text("related_collection", field.collection);
	out.end_object();
}

Answer issues(dispatch::Dispatcher &dispatcher, const Call &call)
{
	JsonWriter out;
	out.begin_object();
	out.begin_array("issues");
	for (const UnindexedField &field : dispatcher.issues())
		if (call.access.sees(field.collection))
			write_issue(out, field);
	out.end_array();
	out.end_object();
	return result(out);
}

Answer clear_issues(dispatch::Dispatcher &dispatcher)
{
	dispatcher.clear_issues();
	JsonWriter out;
	out.boolean(true);
	return result(out);
}

} /* namespace */

std::vector<Route> issue_routes(std::shared_ptr<const Service> service)
{
	return {
		{Method::kGet, "/issues", Need::kAnyAccess,
		 [service](const Call &call) { return issues(*service->dispatcher, call); }},
		{Method::kDelete, "/issues", Need::kManage,
		 [service](const Call &) { return clear_issues(*service->dispatcher); }},
	};
}

} /* namespace vecext::api::rest */
