/*
 * inspection_wire.cpp: see inspection_wire.h.
 */
#include "shard/wire/inspection_wire.h"

#include "inspection.pb.h"
#include "shard/wire/values.h"

namespace vecext::shard {

namespace {

void encode_built(const model::BuiltIndex &index, inspection::Index::Built *message)
{
	message->set_name(index.name);
	message->set_method(index.method);
	message->set_definition(index.definition);
	message->set_bytes(index.bytes);
	message->set_scans(index.scans);
	message->set_is_valid(index.is_valid);
	if (index.pending_rows)
		message->set_pending_rows(*index.pending_rows);
	if (index.stats)
		message->set_stats(*index.stats);
	if (index.recall)
		message->set_recall(*index.recall);
}

model::BuiltIndex decode_built(const inspection::Index::Built &message)
{
	return {message.name(),
			message.method(),
			message.definition(),
			message.bytes(),
			message.scans(),
			message.is_valid(),
			message.has_pending_rows() ? std::optional(message.pending_rows()) : std::nullopt,
			message.has_stats() ? std::optional(message.stats()) : std::nullopt,
			message.has_recall() ? std::optional(message.recall()) : std::nullopt};
}

void encode_health(const model::IndexHealth &index, inspection::Index *message)
{
	message->set_kind(static_cast<uint32_t>(index.kind));
	message->set_name(index.name);
	message->set_state(static_cast<uint32_t>(index.state));
	if (index.build_error)
		message->set_build_error(*index.build_error);
	if (index.progress) {
		message->mutable_progress()->set_phase(index.progress->phase);
		message->mutable_progress()->set_done(index.progress->done);
		message->mutable_progress()->set_total(index.progress->total);
	}
	if (index.built)
		encode_built(*index.built, message->mutable_built());
}

model::IndexHealth decode_health(const inspection::Index &message)
{
	if (message.kind() >= std::size(model::kIndexKindNames) || message.state() >= std::size(model::kIndexStateNames))
		throw wire::malformed("an index of an unknown kind or state");
	model::IndexHealth index;
	index.kind = static_cast<model::IndexKind>(message.kind());
	index.name = message.name();
	index.state = static_cast<model::IndexState>(message.state());
	if (message.has_build_error())
		index.build_error = message.build_error();
	if (message.has_progress())
		index.progress = {message.progress().phase(), message.progress().done(), message.progress().total()};
	if (message.has_built())
		index.built = decode_built(message.built());
	return index;
}

void encode_history_position(model::HistoryPosition position, inspection::Position *message)
{
	message->set_epoch(position.epoch);
	message->set_operation(position.operation);
}

void encode_digest_request(const model::DigestRequest &request, inspection::Call::Digests *message)
{
	wire::encode_list(request.columns, message->mutable_columns());
	if (request.after)
		message->set_after(wire::encode_id(*request.after));
	message->set_ids(wire::encode_ids(request.ids));
	encode_history_position(request.since, message->mutable_since());
}

model::DigestRequest decode_digest_request(const inspection::Call::Digests &message)
{
	return {wire::decode_list(message.columns()),
			message.has_after() ? std::optional(wire::decode_id(message.after())) : std::nullopt,
			wire::decode_ids(message.ids()),
			{message.since().epoch(), message.since().operation()}};
}

void encode_row_digests(const model::RowDigests &digests, inspection::RowDigests *message)
{
	encode_history_position(digests.position, message->mutable_position());
	message->set_stamp(digests.stamp);
	std::vector<model::PointId> ids;
	for (const auto &row : digests.rows) {
		ids.push_back(row.first);
		message->add_digests(row.second);
	}
	message->set_ids(wire::encode_ids(ids));
	message->set_touched(wire::encode_ids(digests.touched));
}

model::RowDigests decode_row_digests(const inspection::RowDigests &message)
{
	const std::vector<model::PointId> ids = wire::decode_ids(message.ids());
	if (ids.size() != static_cast<size_t>(message.digests_size()))
		throw wire::malformed("unequal numbers of ids and digests");
	model::RowDigests digests{{message.position().epoch(), message.position().operation()}, message.stamp()};
	for (size_t i = 0; i < ids.size(); i++)
		digests.rows.emplace_hint(digests.rows.end(), ids[i], message.digests(static_cast<int>(i)));
	digests.touched = wire::decode_ids(message.touched());
	return digests;
}

void encode_report(const model::ReplicaReport &report, inspection::Replica *message)
{
	if (report.error)
		message->set_error(model::bare_text(*report.error));
	message->set_points(report.points);
	message->set_table(report.table);
	message->set_table_bytes(report.table_bytes);
	wire::encode_each(report.indexes, message->mutable_indexes(), encode_health);
	wire::encode_list(report.recall, message->mutable_recall());
	encode_row_digests(report.digests, message->mutable_digests());
}

model::ReplicaReport decode_report(const inspection::Replica &message)
{
	model::ReplicaReport report;
	if (message.has_error())
		report.error = model::internal(message.error());
	report.points = message.points();
	report.table = message.table();
	report.table_bytes = message.table_bytes();
	report.indexes = wire::decode_each(message.indexes(), decode_health);
	report.recall = wire::decode_list(message.recall());
	report.digests = decode_row_digests(message.digests());
	return report;
}

model::Inspection decode_inspection(const inspection::Call &message)
{
	if (message.has_indexes())
		return model::IndexesRequest{message.indexes().with_stats()};
	if (message.has_digests())
		return decode_digest_request(message.digests());
	if (!message.has_recall())
		throw wire::malformed(kUnknownInspection);
	const inspection::Call::Recall &recall = message.recall();
	return model::RecallRequest{recall.vector(), recall.sample(), recall.limit(), wire::decode_list(recall.efs())};
}

} /* namespace */

std::string encode_inspection_call(const InspectionCall &call)
{
	inspection::Call message;
	message.set_collection(call.collection);
	message.set_name(call.name);
	message.set_revision(call.revision);
	wire::encode_list(call.shards, message.mutable_shards());
	if (const auto *recall = std::get_if<model::RecallRequest>(&call.request)) {
		message.mutable_recall()->set_vector(recall->vector);
		message.mutable_recall()->set_sample(recall->sample);
		message.mutable_recall()->set_limit(recall->limit);
		wire::encode_list(recall->efs, message.mutable_recall()->mutable_efs());
	} else if (const auto *digests = std::get_if<model::DigestRequest>(&call.request)) {
		encode_digest_request(*digests, message.mutable_digests());
	} else {
		message.mutable_indexes()->set_with_stats(std::get<model::IndexesRequest>(call.request).with_stats);
	}
	return wire::serialize(message);
}

InspectionCall decode_inspection_call(std::string_view bytes)
{
	inspection::Call message;
	wire::parse(bytes, &message);
	return {message.collection(), message.name(), message.revision(), wire::decode_list(message.shards()),
			decode_inspection(message)};
}

std::string encode_inspection_reply(const std::vector<model::ReplicaReport> &reports)
{
	inspection::Reply message;
	wire::encode_each(reports, message.mutable_replicas(), encode_report);
	return wire::serialize(message);
}

std::vector<model::ReplicaReport> decode_inspection_reply(std::string_view bytes, const InspectionCall &call)
{
	inspection::Reply message;
	wire::parse(bytes, &message);
	if (static_cast<size_t>(message.replicas_size()) != call.shards.size())
		throw wire::malformed("an inspection of other shards than were asked for");
	const auto *recall = std::get_if<model::RecallRequest>(&call.request);
	for (const inspection::Replica &replica : message.replicas())
		if (recall && !replica.has_error() && static_cast<size_t>(replica.recall_size()) != recall->efs.size())
			throw wire::malformed("a recall for other values of ef than were asked for");
	return wire::decode_each(message.replicas(), decode_report);
}

} /* namespace vecext::shard */
