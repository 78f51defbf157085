/*
 * shard_wire.cpp: see shard_wire.h. Requests of reads are in read_wire.cpp.
 */
#include "shard/wire/shard_wire.h"

#include <algorithm>

#include "base/scheduling/memory_account.h"
#include "shard/wire/read_wire.h"
#include "shard/wire/filter.h"
#include "shard/wire/operation.h"
#include "vecext/row_format.h"

namespace vecext::shard {

namespace pb = wire::pb;

namespace {

void encode_target(const Target &target, pb::Target *message)
{
	message->set_collection(target.collection);
	message->set_name(target.name);
	message->set_shard(target.shard);
	message->set_revision(target.revision);
	wire::encode_list(target.columns, message->mutable_columns());
	message->set_epoch(target.asking.epoch);
	message->set_take_over(target.asking.take_over);
	message->set_can_fail_over(target.asking.patience == Patience::kFailOver);
	message->set_routing(target.routing);
	message->set_sender(target.asking.mark.sender);
	message->set_abandoned(target.asking.mark.abandoned);
}

Target decode_target(const pb::Target &message)
{
	const Asking asking{message.epoch(),
						message.take_over(),
						message.can_fail_over() ? Patience::kFailOver : Patience::kWait,
						{message.sender(), message.abandoned()}};
	return {message.collection(),
			message.name(),
			message.shard(),
			message.revision(),
			wire::decode_list(message.columns()),
			asking,
			message.routing()};
}

RequestId decode_request_id(const std::string &bytes)
{
	RequestId id{};
	if (bytes.size() != id.size())
		throw wire::malformed("a request id of " + std::to_string(bytes.size()) + " bytes");
	std::copy(bytes.begin(), bytes.end(), id.begin());
	return id;
}

template <class Message> void parse_reply(std::string_view bytes, Message *message)
{
	wire::parse(bytes, message);
	if (message->has_not_leader())
		throw NotLeader(message->not_leader().why(), message->not_leader().began());
	if (message->has_rerouted())
		throw Rerouted(message->rerouted());
}

/* A Record, a ScoredPoint or PointFacts. */
template <class Found> void encode_found(const Found &point, pb::Point *message)
{
	message->set_id(wire::encode_id(point.id));
	if (point.payload)
		message->set_payload(*point.payload);
	if constexpr (std::is_same_v<Found, PointFacts>) {
		wire::encode_list(point.conditions, message->mutable_conditions());
	} else {
		message->set_with_vectors(point.vectors.has_value());
		if (point.vectors)
			wire::encode_vectors(*point.vectors, message);
		if (point.order_value)
			wire::encode_scalar(*point.order_value, message->mutable_order_value());
	}
	if constexpr (std::is_same_v<Found, model::ScoredPoint>) {
		message->set_version(point.version);
		message->set_score(point.score);
	}
}

template <class Found> Found decode_found(const pb::Point &message)
{
	Found point;
	point.id = wire::decode_id(message.id());
	if (message.has_payload())
		point.payload = message.payload();
	if constexpr (std::is_same_v<Found, PointFacts>) {
		point.conditions.assign(message.conditions().begin(), message.conditions().end());
	} else {
		if (message.with_vectors())
			point.vectors = wire::decode_vectors(message);
		if (message.has_order_value())
			point.order_value = wire::decode_scalar<model::OrderValue>(message.order_value());
	}
	if constexpr (std::is_same_v<Found, model::ScoredPoint>) {
		point.version = message.version();
		point.score = message.score();
	}
	return point;
}

struct AnswerEncoder {
	pb::ReadReply *message;

	void operator()(uint64_t count) const { message->set_count(count); }

	void operator()(const std::vector<model::FacetHit> &hits) const
	{
		for (const model::FacetHit &hit : hits) {
			pb::ReadReply::FacetHit *added = message->add_hits();
			wire::encode_scalar(hit.value, added->mutable_value());
			added->set_count(hit.count);
		}
	}

	void operator()(const ShardStatus &status) const
	{
		message->set_count(status.points);
		message->set_table_bytes(status.table_bytes);
		message->set_sampled_bytes(status.sampled_bytes);
		if (status.live) {
			message->set_vector_bytes(status.live->vectors);
			message->set_payload_bytes(status.live->payloads);
		}
		wire::encode_list(status.field_points, message->mutable_field_points());
		message->set_is_building(status.is_building);
		if (status.build_error)
			message->set_build_error(*status.build_error);
	}

	void operator()(const ChangedIds &changes) const
	{
		pb::ReadReply::Changes *out = message->mutable_changes();
		out->set_operation(changes.operation);
		out->set_ids(wire::encode_ids(changes.ids));
		out->set_has_more(changes.has_more);
		out->set_is_lost(changes.is_lost);
		out->set_last_column(changes.last_column);
	}

	void operator()(const Rows &found) const
	{
		message->set_count(found.count);
		for (const Row &row : found.rows) {
			rows::put_field(*message->mutable_rows(), wire::encode_id(row.id));
			rows::put_field(*message->mutable_rows(), row.fields);
		}
	}

	template <class Found> void operator()(const std::vector<Found> &points) const
	{
		wire::encode_each(points, message->mutable_points(), encode_found<Found>);
	}
};

/* Visits the request. Lists that callers index must have the lengths that were asked for. */
struct AnswerDecoder {
	const pb::ReadReply &message;

	ReadAnswer operator()(const PointCount &) const { return message.count(); }

	ReadAnswer operator()(const FacetCount &) const
	{
		return wire::decode_each(message.hits(), [](const pb::ReadReply::FacetHit &hit) {
			return model::FacetHit{wire::decode_scalar<decltype(model::FacetHit::value)>(hit.value()), hit.count()};
		});
	}

	ReadAnswer operator()(const StatusRead &read) const
	{
		require_length(message.field_points_size(), read.fields.size(), "fields");
		ShardStatus status;
		status.points = message.count();
		status.table_bytes = message.table_bytes();
		status.sampled_bytes = message.sampled_bytes();
		if (message.has_vector_bytes())
			status.live = LiveBytes{message.vector_bytes(), message.payload_bytes()};
		status.field_points = wire::decode_list(message.field_points());
		status.is_building = message.is_building();
		if (message.has_build_error())
			status.build_error = message.build_error();
		return status;
	}

	ReadAnswer operator()(const ChangesRead &) const
	{
		const pb::ReadReply::Changes &changes = message.changes();
		return ChangedIds{changes.operation(), wire::decode_ids(changes.ids()), changes.has_more(), changes.is_lost(),
						  changes.last_column()};
	}

	ReadAnswer operator()(const RowRead &) const
	{
		Rows found{{}, message.count()};
		rows::Reader in(message.rows());
		while (!in.rest().empty())
			found.rows.push_back({wire::decode_id(in.field().value_or("")), std::string(in.field().value_or(""))});
		if (in.has_failed())
			throw wire::malformed("a row is cut short");
		return found;
	}

	ReadAnswer operator()(const FactsRead &read) const
	{
		for (const pb::Point &point : message.points())
			require_length(point.conditions_size(), read.conditions.size(), "conditions");
		return wire::decode_each(message.points(), decode_found<PointFacts>);
	}

	template <class Read> ReadAnswer operator()(const Read &) const
	{
		return wire::decode_each(message.points(), decode_found<typename Read::Answer::value_type>);
	}

	static void require_length(int found, size_t asked, const char *what)
	{
		if (static_cast<size_t>(found) != asked)
			throw wire::malformed(std::to_string(found) + " " + what + " instead of " + std::to_string(asked));
	}
};

Reservation decode_reservation(const pb::Reservation &message)
{
	if (!pb::Reservation::Kind_IsValid(message.kind()))
		throw wire::malformed("unknown kind of reservation " + std::to_string(message.kind()));
	return {static_cast<Reservation::Kind>(message.kind()), message.commit(), wire::decode_ids(message.ids()),
			message.is_serial()};
}

} /* namespace */

std::string encode_read_call(const Target &target, const ReadRequest &request)
{
	pb::ReadCall message;
	encode_target(target, message.mutable_target());
	encode_read(request, message.mutable_read());
	return wire::serialize(message);
}

ReadCall decode_read_call(std::string_view bytes)
{
	pb::ReadCall message;
	wire::parse(bytes, &message);
	return {decode_target(message.target()), decode_read(message.read())};
}

std::string encode_read_reply(const ReadAnswer &answer, uint64_t points)
{
	pb::ReadReply message;
	message.set_shard_points(points);
	std::visit(AnswerEncoder{&message}, answer);
	return wire::serialize(message);
}

Reply<ReadAnswer> decode_read_reply(std::string_view bytes, const ReadRequest &request)
{
	scheduling::MemoryStage stage;
	scheduling::charge_answer((scheduling::kFoundCopies + 1) * bytes.size());
	pb::ReadReply message;
	parse_reply(bytes, &message);
	ReadAnswer answer = std::visit(AnswerDecoder{message}, request);
	stage.keep(scheduling::kFoundCopies * bytes.size());
	const auto rows = [](const auto &found) -> uint64_t {
		if constexpr (requires { found.size(); })
			return found.size();
		return 0;
	};
	scheduling::charge_answer(scheduling::kFoundRowBytes * std::visit(rows, answer));
	return {std::move(answer), message.shard_points()};
}

std::string encode_update_call(const Target &target, const RequestId &id, const model::UpdateOperation &operation,
							   std::chrono::milliseconds grace)
{
	pb::UpdateCall message;
	encode_target(target, message.mutable_target());
	wire::encode_operation(operation, message.mutable_operation());
	message.set_request_id(id.data(), id.size());
	message.set_grace_ms(static_cast<uint32_t>(grace.count()));
	return wire::serialize(message);
}

std::string encode_reservation_call(const Target &target, const Reservation &reservation)
{
	pb::UpdateCall message;
	encode_target(target, message.mutable_target());
	pb::Reservation *own = message.mutable_reservation();
	own->set_kind(static_cast<pb::Reservation::Kind>(reservation.kind));
	own->set_commit(reservation.commit);
	own->set_ids(wire::encode_ids(reservation.ids));
	own->set_is_serial(reservation.is_serial);
	return wire::serialize(message);
}

UpdateCall decode_update_call(std::string_view bytes)
{
	pb::UpdateCall message;
	wire::parse(bytes, &message);
	if (message.has_reservation())
		return {decode_target(message.target()), {}, {}, {}, decode_reservation(message.reservation())};
	model::UpdateOperation operation = wire::decode_operation(message.operation());
	return {decode_target(message.target()), decode_request_id(message.request_id()), std::move(operation),
			std::chrono::milliseconds(message.grace_ms())};
}

std::string encode_update_reply(const UpdateOutcome &outcome, uint64_t points)
{
	pb::UpdateReply message;
	message.set_shard_points(points);
	if (outcome.operation)
		message.set_operation(*outcome.operation);
	if (outcome.missing)
		message.set_missing_id(wire::encode_id(*outcome.missing));
	return wire::serialize(message);
}

Reply<UpdateOutcome> decode_update_reply(std::string_view bytes)
{
	pb::UpdateReply message;
	parse_reply(bytes, &message);
	Reply<UpdateOutcome> reply;
	reply.points = message.shard_points();
	if (message.has_operation())
		reply.result.operation = message.operation();
	if (message.has_missing_id())
		reply.result.missing = wire::decode_id(message.missing_id());
	return reply;
}

std::string encode_not_leader(const NotLeader &refusal)
{
	pb::UpdateReply message;
	message.mutable_not_leader()->set_why(model::bare_text(refusal));
	message.mutable_not_leader()->set_began(refusal.began);
	return wire::serialize(message);
}

std::string encode_rerouted(const Rerouted &refusal)
{
	pb::UpdateReply message;
	message.set_rerouted(model::bare_text(refusal));
	return wire::serialize(message);
}

std::string encode_stored_filter(const model::Filter &filter)
{
	pb::Filter message;
	wire::encode_filter(filter, &message);
	return wire::serialize(message);
}

model::Filter decode_stored_filter(std::string_view bytes)
{
	pb::Filter message;
	wire::parse(bytes, &message);
	return wire::decode_filter(message);
}

} /* namespace vecext::shard */
