/*
 * codec.cpp: see codec.h.
 */
#include "replication/codec.h"

#include "model/error.h"
#include "replicas.pb.h"

namespace vecext::replication {

namespace {

using Positions = google::protobuf::RepeatedPtrField<pb::Position>;

void require_of_message(bool holds, const char *problem)
{
	if (!holds)
		throw model::internal(std::string("a replica's message ") + problem);
}

template <class Message> Message parsed(std::string_view bytes)
{
	Message message;
	require_of_message(message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())), "is malformed");
	return message;
}

void encode_into(replica::Position position, pb::Position *out)
{
	out->set_epoch(position.epoch);
	out->set_operation(position.operation);
}

void encode_into(const replica::History &history, Positions *out)
{
	encode_into(history.base, out->Add());
	for (const replica::Position end : history.ends)
		encode_into(end, out->Add());
}

void encode_into(const replica::Patch &patch, pb::Patch *out)
{
	encode_into(patch.from, out->mutable_from());
	out->set_completes(patch.completes);
	if (patch.body)
		out->set_body(*patch.body);
}

replica::Position position_from(const pb::Position &message)
{
	return {message.epoch(), message.operation()};
}

replica::History history_from(const Positions &positions)
{
	require_of_message(!positions.empty(), "has no history");
	replica::History history{position_from(positions[0])};
	for (int i = 1; i < positions.size(); i++) {
		const replica::Position end = position_from(positions[i]);
		require_of_message(end.epoch >= history.last().epoch && end.operation > history.last().operation,
						   "has a history that is out of order");
		history.add(end);
	}
	return history;
}

replica::Bytes take_body(std::string *body)
{
	return std::make_shared<const std::string>(std::move(*body));
}

replica::Patch take_patch(pb::Patch *message)
{
	return {position_from(message->from()), message->completes(), take_body(message->mutable_body())};
}

} /* namespace */

std::string encode_request(const AddressedRequest &addressed)
{
	const replica::Request &request = addressed.request;
	pb::Request message;
	message.set_collection(addressed.collection);
	message.set_name(addressed.name);
	message.set_shard(addressed.shard);
	message.set_kind(request.kind);
	message.set_epoch(request.epoch);
	encode_into(request.previous, message.mutable_previous());
	for (const replica::Change &change : request.changes) {
		pb::Change *out = message.add_changes();
		encode_into(change.position, out->mutable_position());
		out->set_body(*change.body);
	}
	message.set_acknowledged(request.acknowledged);
	encode_into(request.patch, message.mutable_patch());
	message.set_token(request.token);
	message.set_table(request.table);
	encode_into(request.history, message.mutable_history());
	return message.SerializeAsString();
}

AddressedRequest decode_request(std::string_view bytes)
{
	auto message = parsed<pb::Request>(bytes);
	require_of_message(message.kind() <= replica::Request::kCount, "is of an unknown kind");
	replica::Request request{.kind = static_cast<replica::Request::Kind>(message.kind()),
							 .epoch = message.epoch(),
							 .previous = position_from(message.previous()),
							 .acknowledged = message.acknowledged(),
							 .patch = take_patch(message.mutable_patch()),
							 .token = message.token(),
							 .history = history_from(message.history()),
							 .table = message.table()};
	replica::Position last = request.previous;
	for (pb::Change &change : *message.mutable_changes()) {
		const replica::Position next = position_from(change.position());
		require_of_message(next > last && next.operation == last.operation + 1 && next.epoch <= request.epoch,
						   "has changes that are out of order");
		request.changes.push_back({next, take_body(change.mutable_body())});
		last = next;
	}
	return {message.collection(), message.name(), message.shard(), std::move(request)};
}

std::string encode_reply(const replica::Reply &reply)
{
	pb::Reply message;
	message.set_promised(reply.status.promised);
	encode_into(reply.status.history, message.mutable_history());
	message.set_backlog(reply.status.backlog);
	message.set_is_copying(reply.status.is_copying);
	message.set_wanted(reply.status.wanted);
	message.set_patch_room(reply.status.patch_room);
	message.set_token(reply.token);
	message.set_over_quota(reply.over_quota);
	message.set_standing(static_cast<uint32_t>(reply.standing));
	if (reply.points)
		message.add_points(*reply.points);
	encode_into(reply.patch, message.mutable_patch());
	return message.SerializeAsString();
}

replica::Reply decode_reply(std::string_view bytes)
{
	auto message = parsed<pb::Reply>(bytes);
	replica::Status status{message.promised(), history_from(message.history()), message.backlog(), message.is_copying(),
						   message.wanted()};
	status.patch_room = message.patch_room();
	require_of_message(message.standing() <= static_cast<uint32_t>(replica::Standing::kListening),
					   "has an unknown standing");
	return {std::move(status),
			message.token(),
			take_patch(message.mutable_patch()),
			message.over_quota(),
			static_cast<replica::Standing>(message.standing()),
			message.points().empty() ? std::nullopt : std::optional(message.points(0))};
}

} /* namespace vecext::replication */
