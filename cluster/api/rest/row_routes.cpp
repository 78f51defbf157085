/*
 * row_routes.cpp: see row_routes.h.
 */
#include "api/rest/row_routes.h"

#include "api/rest/decode.h"
#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "auth/write_proof.h"
#include "model/commit_step.h"

namespace vecext::api::rest {

namespace {

/* A call with an identity goes to that collection, even if the alias moves meanwhile. */
std::string checked_name(dispatch::Dispatcher &dispatcher, const Call &call)
{
	const std::optional<uint64_t> identity = query_integer(call, "identity", 0);
	std::string name = identity ? dispatcher.resolve(collection_of(call)) : collection_of(call);
	if (identity && identity != rows::identity_of(name))
		throw model::bad_request("The alias `" + collection_of(call) +
								 "` has moved to another collection during the transaction")
			.with_sqlstate(model::kConcurrentChange);
	return name;
}

Answer answer_challenge(dispatch::Dispatcher &dispatcher, const Call &call, uint64_t challenge)
{
	const std::string collection = dispatcher.resolve(checked_name(dispatcher, call));
	JsonWriter out;
	out.begin_object();
	if (const std::string *proof = call.query("proof")) {
		out.raw("is_genuine", auth::is_write_proof(*proof, challenge, collection) ? "true" : "false");
	} else {
		call.access.require(auth::Need::kPointsWrite, collection_of(call));
		out.text("proof", auth::write_proof(challenge, collection));
	}
	out.end_object();
	return result(out);
}

Answer describe_rows(dispatch::Dispatcher &dispatcher, const Call &call)
{
	if (const std::optional<uint64_t> challenge = query_integer(call, "challenge", 0))
		return answer_challenge(dispatcher, call, *challenge);
	const model::RowsDescription description =
		dispatcher.describe_rows(collection_of(call), query_flag(call, "points", true));
	JsonWriter out;
	out.begin_object();
	out.name("columns");
	out.array(description.columns, [](JsonWriter &list, const model::RowColumn &column) {
		list.begin_object();
		list.text("name", column.name).text("type", column.type).end_object();
	});
	const std::string collection = dispatcher.resolve(collection_of(call));
	out.text("identity", std::to_string(rows::identity_of(collection)));
	out.text("deployment", std::to_string(description.deployment));
	if (call.access.sees(collection))
		out.text("collection", collection);
	out.raw("version", std::to_string(description.version));
	out.raw("points", description.points ? std::to_string(*description.points) : "null").end_object();
	return result(out);
}

/* A transaction ends even if the alias has moved. */
Answer take_commit_step(dispatch::Dispatcher &dispatcher, const Call &call, const model::CommitStep &step)
{
	const std::string name = step.step == rows::Step::kReserve ? checked_name(dispatcher, call) : collection_of(call);
	return {Answer::kBare, dispatcher.take_commit_step(name, step, update_params(call)), 200,
			"application/octet-stream"};
}

/* A key that may only read must not begin a transaction, or hold up a writer. */
Answer take_step_of_reader(dispatch::Dispatcher &dispatcher, const Call &call)
{
	const model::CommitStep step(call.request.body);
	const bool declares_read = step.step == rows::Step::kReserve && step.receipt.transaction != 0 &&
							   step.serial == rows::kHasRead && step.share == rows::Share::kAll;
	if ((!declares_read && step.step != rows::Step::kAwaitTurn) || !step.points.empty())
		throw model::bad_request("A reader's step can only await the turn, or declare a read in an open transaction");
	return take_commit_step(dispatcher, call, step);
}

Answer read_rows(dispatch::Dispatcher &dispatcher, const Call &call)
{
	if (query_flag(call, "step", false))
		return take_step_of_reader(dispatcher, call);
	model::ReadParams params = read_params(call);
	params.patience.gone = call.request.hang_up ? call.request.hang_up->watch() : nullptr;
	const model::RecallAim aim{query_fraction(call, "target_recall").value_or(0),
							   query_flag(call, "raise_ef_search", false)};
	const auto query = std::make_shared<const model::RowQuery>(call.request.body, aim);
	return {Answer::kBare, dispatcher.read_rows(checked_name(dispatcher, call), query, params), 200,
			"application/octet-stream"};
}

/* The API must be able to read what SQL has written. */
model::Payload checked_payload(std::string_view jsonb)
{
	constexpr size_t kShownBytes = 60;
	const std::string json(jsonb.substr(jsonb.starts_with(rows::kJsonbVersion) ? 1 : 0));
	try {
		return decode_payload(Body(json).root());
	} catch (const model::Error &error) {
		size_t end = std::min(json.size(), kShownBytes);
		while (end > 0 && (json[end] & 0xC0) == 0x80)
			end--;
		throw model::wrong_input("The payload that begins with " + model::json_bytes(json.substr(0, end)) +
								 " cannot be stored. " + error.what());
	}
}

Answer write_rows(dispatch::Dispatcher &dispatcher, const Call &call)
{
	if (rows::Reader(call.request.body).number() == rows::kStepVersion)
		return take_commit_step(dispatcher, call, model::CommitStep(call.request.body));
	model::RowWrites writes(call.request.body);
	writes.commit = query_integer(call, "commit", 1).value_or(0);
	writes.replaces = query_flag(call, "replace", false);
	writes.only_checks = query_flag(call, "dry_run", false);
	writes.bytes_to_come = query_integer(call, "bytes", 0).value_or(0);
	writes.was_checked = query_flag(call, "checked", false);
	for (model::RowWrites::Row &row : writes.rows) {
		rows::Reader values(row.values);
		for (const model::RowColumn &column : writes.columns)
			if (const rows::Field bytes = values.field(); bytes && column.name == "payload" && column.type == "jsonb")
				row.payload = checked_payload(*bytes);
	}
	dispatcher.write_rows(checked_name(dispatcher, call), writes, update_params(call));
	return {Answer::kResult, "true"};
}

} /* namespace */

std::vector<Route> row_routes(const std::shared_ptr<dispatch::Dispatcher> &dispatcher)
{
	using auth::Need;
	using http::Method;
	/* Strict mode cannot judge the conditions of SQL. */
	const auto with = [dispatcher](auto handler) {
		return [dispatcher, handler](const Call &call) {
			if (call.access.global() != auth::GlobalAccess::kManage && dispatcher->is_strict(collection_of(call)))
				throw model::Error(model::ErrorKind::kForbidden, "Collection `" + collection_of(call) +
																	 "` is in strict mode, so SQL needs manage access");
			return handler(*dispatcher, call);
		};
	};
	return {
		{Method::kGet, "/collections/{collection_name}/rows", Need::kRead, with(describe_rows)},
		{Method::kPost, "/collections/{collection_name}/rows", Need::kRead, with(read_rows)},
		{Method::kPut, "/collections/{collection_name}/rows", Need::kPointsWrite, with(write_rows)},
	};
}

} /* namespace vecext::api::rest */
