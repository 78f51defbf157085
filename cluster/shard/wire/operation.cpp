/*
 * operation.cpp: see operation.h.
 */
#include "shard/wire/operation.h"

#include "shard/wire/filter.h"

namespace vecext::wire {

namespace {

constexpr std::array kUpdateModes{model::UpdateMode::kUpsert, model::UpdateMode::kInsertOnly,
								  model::UpdateMode::kUpdateOnly};

struct OperationEncoder {
	pb::Operation *message;

	void operator()(const model::UpsertPoints &request) const
	{
		points(pb::Operation::UPSERT_POINTS, request);
		message->set_mode(encode_enum<pb::Operation::Mode>(kUpdateModes, request.mode));
	}

	void operator()(const model::UpdateVectors &request) const { points(pb::Operation::UPDATE_VECTORS, request); }
	void operator()(const model::DeletePoints &request) const
	{
		select(pb::Operation::DELETE_POINTS, request.selection);
	}
	void operator()(const model::ClearPayload &request) const
	{
		select(pb::Operation::CLEAR_PAYLOAD, request.selection);
	}

	void operator()(const model::SetPayload &request) const
	{
		select(pb::Operation::SET_PAYLOAD, request.selection);
		message->set_payload(request.payload);
		if (request.key)
			message->set_key(*request.key);
	}

	void operator()(const model::OverwritePayload &request) const
	{
		select(pb::Operation::OVERWRITE_PAYLOAD, request.selection);
		message->set_payload(request.payload);
	}

	void operator()(const model::DeletePayload &request) const
	{
		select(pb::Operation::DELETE_PAYLOAD, request.selection);
		encode_list(request.keys, message->mutable_keys());
	}

	void operator()(const model::DeleteVectors &request) const
	{
		select(pb::Operation::DELETE_VECTORS, request.selection);
		encode_list(request.names, message->mutable_names());
	}

	template <class Request> void points(pb::Operation::Kind kind, const Request &request) const
	{
		message->set_kind(kind);
		for (const auto &point : request.points) {
			pb::Point *added = message->add_points();
			added->set_id(encode_id(point.id));
			encode_vectors(point.vectors, added);
			if constexpr (requires { point.payload; })
				if (point.payload)
					added->set_payload(*point.payload);
		}
		if (request.update_filter)
			encode_filter(*request.update_filter, message->mutable_filter());
	}

	void select(pb::Operation::Kind kind, const model::PointSelection &selection) const
	{
		message->set_kind(kind);
		message->set_ids(encode_ids(selection.ids));
		message->set_by_ids(selection.has_ids);
		if (selection.filter)
			encode_filter(*selection.filter, message->mutable_filter());
	}
};

template <class Point> Point decode_written_point(const pb::Point &message)
{
	Point point;
	point.id = decode_id(message.id());
	point.vectors = decode_vectors(message);
	if constexpr (requires { point.payload; })
		if (message.has_payload())
			point.payload = message.payload();
	return point;
}

/* Reads the members that this kind has. */
template <class Request> Request decode_operation_as(const pb::Operation &message)
{
	Request request;
	if constexpr (requires { request.points; }) {
		request.points =
			decode_each(message.points(), decode_written_point<typename decltype(request.points)::value_type>);
		if (message.has_filter())
			request.update_filter = decode_filter(message.filter());
	} else {
		request.selection.ids = decode_ids(message.ids());
		request.selection.has_ids = message.by_ids();
		if (message.has_filter())
			request.selection.filter = decode_filter(message.filter());
	}
	if constexpr (requires { request.mode; })
		request.mode = decode_enum(kUpdateModes, message.mode(), "update mode");
	if constexpr (requires { request.payload; })
		request.payload = message.payload();
	if constexpr (requires { request.key; })
		if (message.has_key())
			request.key = message.key();
	if constexpr (requires { request.keys; })
		request.keys = decode_list(message.keys());
	if constexpr (requires { request.names; })
		request.names = decode_list(message.names());
	if constexpr (requires { request.commit; })
		request.commit = message.commit();
	return request;
}

/* The coordinator has compared the stamps. */
void encode_guard(const model::UpdateOperation &operation, const model::RowGuard &guard, pb::Operation *message)
{
	const bool deletes = std::holds_alternative<model::DeletePoints>(operation);
	message->set_kind(deletes         ? pb::Operation::DELETE_ROWS
					  : guard.are_new ? pb::Operation::INSERT_ROWS
									  : pb::Operation::UPDATE_ROWS);
	for (const model::PointId &id : model::named_ids(operation))
		message->add_versions(guard.read.at(id).version);
	message->set_sets_payload(guard.sets_payload);
	encode_list(guard.vectors, message->mutable_names());
}

template <class Request> model::UpdateOperation decode_guarded(const pb::Operation &message)
{
	model::UpdateOperation operation = decode_operation_as<Request>(message);
	const std::vector<model::PointId> ids = model::named_ids(operation);
	if (ids.size() != static_cast<size_t>(message.versions_size()))
		throw malformed(std::to_string(message.versions_size()) + " versions of " + std::to_string(ids.size()) +
						" points");
	model::RowGuard guard{
		{}, message.sets_payload(), decode_list(message.names()), message.kind() == pb::Operation::INSERT_ROWS};
	for (int i = 0; i < message.versions_size(); i++)
		guard.read[ids[i]].version = message.versions(i);
	std::get<Request>(operation).guard = std::make_shared<const model::RowGuard>(std::move(guard));
	return operation;
}

} /* namespace */

void encode_operation(const model::UpdateOperation &operation, pb::Operation *message)
{
	std::visit(OperationEncoder{message}, operation);
	message->set_commit(model::commit_of(operation));
	if (const model::RowGuard *guard = model::guard_of(operation))
		encode_guard(operation, *guard, message);
}

model::UpdateOperation decode_operation(const pb::Operation &message)
{
	switch (message.kind()) {
	case pb::Operation::UPSERT_POINTS:
		return decode_operation_as<model::UpsertPoints>(message);
	case pb::Operation::DELETE_POINTS:
		return decode_operation_as<model::DeletePoints>(message);
	case pb::Operation::SET_PAYLOAD:
		return decode_operation_as<model::SetPayload>(message);
	case pb::Operation::OVERWRITE_PAYLOAD:
		return decode_operation_as<model::OverwritePayload>(message);
	case pb::Operation::DELETE_PAYLOAD:
		return decode_operation_as<model::DeletePayload>(message);
	case pb::Operation::CLEAR_PAYLOAD:
		return decode_operation_as<model::ClearPayload>(message);
	case pb::Operation::UPDATE_VECTORS:
		return decode_operation_as<model::UpdateVectors>(message);
	case pb::Operation::DELETE_VECTORS:
		return decode_operation_as<model::DeleteVectors>(message);
	case pb::Operation::UPDATE_ROWS:
	case pb::Operation::INSERT_ROWS:
		return decode_guarded<model::UpsertPoints>(message);
	case pb::Operation::DELETE_ROWS:
		return decode_guarded<model::DeletePoints>(message);
	default:
		throw malformed("unknown operation " + std::to_string(message.kind()));
	}
}

} /* namespace vecext::wire */
