/*
 * snapshot_routes.cpp: see snapshot_routes.h. Each handler serves all scopes; the path tells which.
 */
#include "api/rest/snapshot_routes.h"

#include "api/http/download.h"
#include "api/http/multipart.h"
#include "api/http/server.h"
#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "model/iso_time.h"
#include "model/text.h"
#include "snapshot/checksum.h"
#include "snapshot/snapshots.h"

namespace vecext::api::rest {

namespace {

using snapshot::kPriorityNames;
using snapshot::Snapshots;

constexpr char kNoChecksum[] = "Validation error: invalid_sha256_hash, expected 64 hexadecimal digits";

snapshot::Scope scope_of(const Call &call)
{
	snapshot::Scope scope;
	for (const auto &parameter : call.path_parameters) {
		const std::string &text = parameter.second;
		if (parameter.first == "collection_name")
			scope.collection = text;
		if (parameter.first != "shard_id")
			continue;
		scope.shard = model::parse_number<model::ShardId>(text);
		if (!scope.shard)
			throw model::Error(model::ErrorKind::kMalformed,
							   "Deserialize error in path: can not parse \"" + text + "\" to a u32");
	}
	return scope;
}

snapshot::Wait wait_of(const Call &call)
{
	return query_flag(call, "wait", true) ? snapshot::Wait::kUntilDone : snapshot::Wait::kNo;
}

Answer success(snapshot::Wait wait)
{
	return {wait == snapshot::Wait::kNo ? Answer::kAccepted : Answer::kResult, "true"};
}

/* Qdrant's time here has no zone and no fraction. */
void write_description(JsonWriter &out, const snapshot::Description &description)
{
	const std::string time = model::iso_time(description.creation_time);
	out.begin_object();
	out.text("name", description.name);
	out.text("creation_time", time.substr(0, time.find('.')));
	out.unsigned_integer("size", description.size);
	if (description.checksum)
		out.text("checksum", *description.checksum);
	if (!description.left_out.empty())
		out.raw("left_out", model::json_array(description.left_out, model::json_string));
	out.end_object();
}

Answer created(const std::optional<snapshot::Description> &description)
{
	return description ? result_of(write_description, *description) : success(snapshot::Wait::kNo);
}

Answer create_snapshot(Snapshots &snapshots, const Call &call)
{
	return created(snapshots.create(scope_of(call), wait_of(call)));
}

Answer create_backup(Snapshots &snapshots, const Call &call)
{
	return created(snapshots.back_up(wait_of(call)));
}

Answer list_snapshots(Snapshots &snapshots, const Call &call)
{
	JsonWriter out;
	out.array(snapshots.list(scope_of(call)), write_description);
	return result(out);
}

Answer delete_snapshot(Snapshots &snapshots, const Call &call)
{
	const snapshot::Wait wait = wait_of(call);
	snapshots.remove(scope_of(call), call.path("snapshot_name"));
	return success(wait);
}

Answer file_answer(http::Response response)
{
	Answer answer;
	answer.file = std::move(response);
	return answer;
}

Answer download_snapshot(Snapshots &snapshots, const Call &call)
{
	const std::string &name = call.path("snapshot_name");
	const snapshot::StoredSnapshot stored = snapshots.open(scope_of(call), name);
	return file_answer(http::download_response(call.request, {name, stored.bytes, stored.version, stored.block_bytes}));
}

Answer stream_snapshot(Snapshots &snapshots, const Call &call)
{
	Snapshots::Stream stream = snapshots.stream(scope_of(call));
	return file_answer(http::stream_response(stream.name, std::move(stream.source)));
}

Answer run_recovery(Snapshots &snapshots, const Call &call, snapshot::Recovery recovery)
{
	const snapshot::Wait wait = wait_of(call);
	snapshots.recover(std::move(recovery), wait);
	return success(wait);
}

Answer recover_snapshot(Snapshots &snapshots, const Call &call)
{
	return run_recovery(snapshots, call, decoded(call, [&](const Node &body) {
							snapshot::Recovery recovery{.into = scope_of(call),
														.location = std::string(body.required("location").text())};
							if (const auto priority = body.field("priority"))
								recovery.priority =
									static_cast<snapshot::Priority>(priority->word_among(kPriorityNames));
							if (const auto checksum = body.field("checksum")) {
								recovery.checksum = checksum->text();
								if (!snapshot::is_checksum(recovery.checksum))
									checksum->violation(kNoChecksum);
							}
							recovery.api_key = optional_text(body, "api_key").value_or("");
							return recovery;
						}));
}

snapshot::Priority priority_named(const std::string &name)
{
	const auto *const found = std::find(std::begin(kPriorityNames), std::end(kPriorityNames), name);
	if (found == std::end(kPriorityNames))
		throw model::Error(model::ErrorKind::kMalformed, "Deserialize error in query parameters: unknown variant `" +
															 name +
															 "`, expected one of `no_sync`, `snapshot`, `replica`");
	return static_cast<snapshot::Priority>(found - std::begin(kPriorityNames));
}

/* All that the head of an upload says. */
snapshot::Recovery upload_recovery(const Call &call)
{
	wait_of(call);
	const std::string *priority = call.query("priority"), *checksum = call.query("checksum");
	snapshot::Recovery recovery{.into = scope_of(call), .checksum = checksum ? *checksum : ""};
	if (priority)
		recovery.priority = priority_named(*priority);
	if (checksum && !snapshot::is_checksum(*checksum))
		throw model::Error(model::ErrorKind::kValidation,
						   std::string("Validation error in query parameters: [checksum: ") + kNoChecksum + "]");
	return recovery;
}

Answer upload_snapshot(Snapshots &snapshots, const Call &call)
{
	snapshot::Recovery recovery = upload_recovery(call);
	const std::string boundary = http::boundary_of(call.request.header("content-type"));
	recovery.upload =
		http::form_field(call.request.upload ? call.request.upload : files::bytes_of(""), boundary, "snapshot");
	return run_recovery(snapshots, call, std::move(recovery));
}

} /* namespace */

std::vector<Route> snapshot_routes(const std::shared_ptr<Snapshots> &snapshots)
{
	using auth::Need;
	using http::Method;
	/* They wait for disks, other servers or tasks, so another request may take their core. */
	const auto with = [snapshots](Answer (*handle)(Snapshots &, const Call &)) {
		return [snapshots, handle](const Call &call) {
			http::Server::step_out();
			return handle(*snapshots, call);
		};
	};
	const auto open_upload = [snapshots](const Call &call, std::optional<uint64_t> length) {
		http::boundary_of(call.request.header("content-type"));
		return snapshots->upload_file(upload_recovery(call).into, length);
	};
	return {
		{Method::kPost, "/cluster/snapshots", Need::kManage, with(create_backup)},
		{Method::kPut, "/cluster/snapshots/recover", Need::kManage, with(recover_snapshot)},
		{Method::kPost, "/cluster/snapshots/upload", Need::kManage, with(upload_snapshot), open_upload},

		{Method::kGet, "/snapshots", Need::kGlobalRead, with(list_snapshots)},
		{Method::kPost, "/snapshots", Need::kManage, with(create_snapshot)},
		{Method::kGet, "/snapshots/{snapshot_name}", Need::kGlobalRead, with(download_snapshot)},
		{Method::kDelete, "/snapshots/{snapshot_name}", Need::kManage, with(delete_snapshot)},

		{Method::kGet, "/collections/{collection_name}/snapshots", Need::kReadAll, with(list_snapshots)},
		{Method::kPost, "/collections/{collection_name}/snapshots", Need::kWrite, with(create_snapshot)},
		{Method::kPut, "/collections/{collection_name}/snapshots/recover", Need::kManage, with(recover_snapshot)},
		{Method::kPost, "/collections/{collection_name}/snapshots/upload", Need::kManage, with(upload_snapshot),
		 open_upload},
		{Method::kGet, "/collections/{collection_name}/snapshots/{snapshot_name}", Need::kReadAll,
		 with(download_snapshot)},
		{Method::kDelete, "/collections/{collection_name}/snapshots/{snapshot_name}", Need::kWrite,
		 with(delete_snapshot)},

		{Method::kGet, "/collections/{collection_name}/shards/{shard_id}/snapshot", Need::kWrite,
		 with(stream_snapshot)},
		{Method::kGet, "/collections/{collection_name}/shards/{shard_id}/snapshots", Need::kReadAll,
		 with(list_snapshots)},
		{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/snapshots", Need::kWrite,
		 with(create_snapshot)},
		{Method::kPut, "/collections/{collection_name}/shards/{shard_id}/snapshots/recover", Need::kManage,
		 with(recover_snapshot)},
		{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/snapshots/upload", Need::kManage,
		 with(upload_snapshot), open_upload},
		{Method::kGet, "/collections/{collection_name}/shards/{shard_id}/snapshots/{snapshot_name}", Need::kReadAll,
		 with(download_snapshot)},
		{Method::kDelete, "/collections/{collection_name}/shards/{shard_id}/snapshots/{snapshot_name}", Need::kWrite,
		 with(delete_snapshot)},
	};
}

} /* namespace vecext::api::rest */
