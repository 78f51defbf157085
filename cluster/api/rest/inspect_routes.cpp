/*
 * inspect_routes.cpp: the health and the recall of indexes, and the comparison of replicas.
 * Qdrant's API has no such routes. The plans of a query are in profiler_routes.cpp.
 */
#include "api/rest/encode_comparison.h"
#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "api/rest/service_routes.h"
#include "maintenance/replica_audit.h"

namespace vecext::api::rest {

namespace {

using model::RecallRequest;

std::vector<uint32_t> decode_efs(const Node &list)
{
	std::vector<uint32_t> efs;
	for (const auto value : list.array())
		efs.push_back(list.element(value, static_cast<int64_t>(efs.size())).between(1, RecallRequest::kMaxEf));
	if (efs.empty() || efs.size() > RecallRequest::kMaxEfs)
		list.violation("must have from 1 to " + std::to_string(RecallRequest::kMaxEfs) + " values");
	return efs;
}

RecallRequest decode_recall_request(const Node &root)
{
	RecallRequest request;
	request.vector = optional_text(root, "using").value_or("");
	if (const auto sample = root.field("sample"))
		request.sample = sample->between(1, RecallRequest::kMaxSample);
	if (const auto limit = root.field("limit"))
		request.limit = limit->between(1, RecallRequest::kMaxLimit);
	if (const auto efs = root.field("hnsw_ef"))
		request.efs = decode_efs(*efs);
	return request;
}

void write_nulls(JsonWriter &out, std::initializer_list<std::string_view> names)
{
	for (const std::string_view name : names) {
		out.name(name);
		out.null();
	}
}

void write_built_index(JsonWriter &out, const model::BuiltIndex &index)
{
	out.text("index", index.name);
	out.text("method", index.method);
	out.text("definition", index.definition);
	out.unsigned_integer("bytes", index.bytes);
	out.boolean("valid", index.is_valid);
	out.unsigned_integer("scans", index.scans);
	out.name("pending_rows");
	index.pending_rows ? out.unsigned_integer(*index.pending_rows) : out.null();
	out.raw("stats", index.stats.value_or("null"));
	out.raw("recall", index.recall.value_or("null"));
}

void write_build_progress(JsonWriter &out, const model::BuildProgress &progress)
{
	out.begin_object();
	out.text("phase", progress.phase);
	out.unsigned_integer("done", progress.done);
	out.unsigned_integer("total", progress.total);
	out.end_object();
}

void write_index_health(JsonWriter &out, const model::IndexHealth &index)
{
	out.begin_object();
	out.text("kind", model::kIndexKindNames[static_cast<size_t>(index.kind)]);
	out.text("name", index.name);
	out.text("state", model::kIndexStateNames[static_cast<size_t>(index.state)]);
	out.name("error");
	index.build_error ? out.text(*index.build_error) : out.null();
	out.name("progress");
	index.progress ? write_build_progress(out, *index.progress) : out.null();
	if (index.is_of_vector())
		out.boolean("is_searched", index.is_searched);
	if (index.built)
		write_built_index(out, *index.built);
	else
		write_nulls(out,
					{"index", "method", "definition", "bytes", "valid", "scans", "pending_rows", "stats", "recall"});
	out.end_object();
}

void write_report_head(JsonWriter &out, const model::ReplicaReport &report)
{
	out.unsigned_integer("shard_id", report.shard);
	out.unsigned_integer("peer_id", report.peer);
	out.name("error");
	report.error ? out.text(model::bare_text(*report.error)) : out.null();
	out.name("points");
	report.error ? out.null() : out.unsigned_integer(report.points);
}

void write_replica_indexes(JsonWriter &out, const model::ReplicaReport &report)
{
	out.begin_object();
	write_report_head(out, report);
	out.text("state", model::name_of(report.state));
	if (report.error) {
		write_nulls(out, {"table", "table_bytes"});
	} else {
		out.text("table", report.table);
		out.unsigned_integer("table_bytes", report.table_bytes);
	}
	out.name("indexes");
	out.array(report.indexes, write_index_health);
	out.end_object();
}

void write_replica_recall(JsonWriter &out, const model::ReplicaReport &report)
{
	out.begin_object();
	write_report_head(out, report);
	out.begin_array("recall");
	for (const double recall : report.recall)
		out.number(recall);
	out.end_array();
	out.end_object();
}

Answer inspect_indexes(const Service &service, const Call &call)
{
	if (service.dispatcher->hides_rows(collection_of(call)))
		call.access.require(auth::Need::kManage, collection_of(call));
	const model::IndexesRequest request{query_flag(call, "full", false)};
	const auto reports = service.dispatcher->inspect_indexes(collection_of(call), request, read_params(call));
	JsonWriter out;
	out.begin_object();
	out.name("replicas");
	out.array(reports, write_replica_indexes);
	out.end_object();
	return result(out);
}

/* It is too costly for those who may only read. The route does not say so, because it changes
 * nothing and must not take a turn among the updates. */
Answer inspect_recall(const Service &service, const Call &call)
{
	call.access.require(auth::Need::kWrite, collection_of(call));
	if (service.dispatcher->hides_rows(collection_of(call)))
		call.access.require(auth::Need::kManage, collection_of(call));
	const RecallRequest request = call.request.body.empty() ? RecallRequest() : decoded(call, decode_recall_request);
	const auto report = service.dispatcher->measure_recall(collection_of(call), request, read_params(call));
	JsonWriter out;
	out.begin_object();
	out.text("using", request.vector);
	out.unsigned_integer("sample", request.sample);
	out.unsigned_integer("limit", request.limit);
	out.begin_array("recall");
	for (size_t i = 0; i < request.efs.size(); i++) {
		out.begin_object();
		out.unsigned_integer("hnsw_ef", request.efs[i]);
		out.number("recall", report.recall[i]);
		out.end_object();
	}
	out.end_array();
	out.name("replicas");
	out.array(report.replicas, write_replica_recall);
	out.end_object();
	return result(out);
}

/* It reads every row of every replica, whatever strict mode says. Its route asks for less, as the one above does. */
Answer inspect_replicas(const Service &service, const Call &call)
{
	using Request = model::ComparisonRequest;
	call.access.require(auth::Need::kManage, collection_of(call));
	const Request request{query_integer(call, "shard_id", 0),
						  query_integer(call, "limit", 0).value_or(Request::kDefaultLimit)};
	if (request.limit > Request::kMaxLimit)
		throw model::Error(model::ErrorKind::kValidation, "Validation error in query parameters: [limit: value " +
															  std::to_string(request.limit) + " invalid, must be " +
															  std::to_string(Request::kMaxLimit) + " or smaller]");
	return result_of(write_comparison, service.audit->compare(collection_of(call), request, read_params(call)));
}

} /* namespace */

std::vector<Route> inspect_routes(const std::shared_ptr<const Service> &service)
{
	return {
		{http::Method::kGet, "/collections/{collection_name}/inspect/indexes", auth::Need::kRead,
		 [service](const Call &call) { return inspect_indexes(*service, call); }},
		{http::Method::kPost, "/collections/{collection_name}/inspect/recall", auth::Need::kRead,
		 [service](const Call &call) { return inspect_recall(*service, call); }},
		{http::Method::kGet, "/collections/{collection_name}/inspect/replicas", auth::Need::kRead,
		 [service](const Call &call) { return inspect_replicas(*service, call); }},
	};
}

} /* namespace vecext::api::rest */
