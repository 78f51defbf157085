/*
 * snapshot_methods.cpp: qdrant.Snapshots. Downloads and recovery are only in the REST API.
 */
#include "api/grpc/methods.h"
#include "snapshot/snapshots.h"
#include "snapshots_service.pb.h"

namespace vecext::api::grpc {

namespace {

void encode_description(const snapshot::Description &description, ::qdrant::SnapshotDescription *out)
{
	out->set_name(description.name);
	out->mutable_creation_time()->set_seconds(std::chrono::system_clock::to_time_t(description.creation_time));
	out->set_size(static_cast<int64_t>(description.size));
	if (description.checksum)
		out->set_checksum(*description.checksum);
}

} /* namespace */

std::vector<Method> snapshot_methods(const std::shared_ptr<snapshot::Snapshots> &snapshots)
{
	namespace pb = ::qdrant;
	using auth::Need;
	/* A request about the whole storage names no collection. */
	const auto create = [snapshots](const Call &call, const auto &request, auto &response) {
		const auto wait = request.has_wait() && !request.wait() ? snapshot::Wait::kNo : snapshot::Wait::kUntilDone;
		if (const auto description = snapshots->create({call.collection}, wait))
			encode_description(*description, response.mutable_snapshot_description());
	};
	const auto list = [snapshots](const Call &call, const auto &, auto &response) {
		for (const snapshot::Description &description : snapshots->list({call.collection}))
			encode_description(description, response.add_snapshot_descriptions());
	};
	/* It is quick, so it is done before the answer whatever `wait` says. */
	const auto remove = [snapshots](const Call &call, const auto &request, auto &) {
		snapshots->remove({call.collection}, request.snapshot_name());
	};
	return {
		unary<pb::CreateSnapshotRequest, pb::CreateSnapshotResponse>("/qdrant.Snapshots/Create", Need::kWrite, create),
		unary<pb::ListSnapshotsRequest, pb::ListSnapshotsResponse>("/qdrant.Snapshots/List", Need::kReadAll, list),
		unary<pb::DeleteSnapshotRequest, pb::DeleteSnapshotResponse>("/qdrant.Snapshots/Delete", Need::kWrite, remove),
		unary<pb::CreateFullSnapshotRequest, pb::CreateSnapshotResponse>("/qdrant.Snapshots/CreateFull", Need::kManage,
																		 create),
		unary<pb::ListFullSnapshotsRequest, pb::ListSnapshotsResponse>("/qdrant.Snapshots/ListFull", Need::kGlobalRead,
																	   list),
		unary<pb::DeleteFullSnapshotRequest, pb::DeleteSnapshotResponse>("/qdrant.Snapshots/DeleteFull", Need::kManage,
																		 remove),
	};
}

} /* namespace vecext::api::grpc */
