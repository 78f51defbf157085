/*
 * shard_wire.h: calls to a shard on another peer, and their replies, as the bytes of
 * shard/wire/shards.proto. Nothing is lost on the way. Decoders throw kInternal for malformed bytes.
 */
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "model/update.h"
#include "shard/local_replicas.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"
#include "shard/update_outcome.h"

namespace vecext::shard {

inline constexpr std::string_view kReadMethod = "Shards/Read", kUpdateMethod = "Shards/Update";
inline constexpr std::string_view kReadConfirmedMethod = "Shards/ReadConfirmed";

/* What a read does at a replica that is not ready, as while its PostgreSQL restarts. */
enum class Patience : uint8_t { kWait, kFailOver };

struct Asking {
	uint64_t epoch = 0; /* this and the next as in LeaderCall */
	bool take_over = false;
	Patience patience = Patience::kWait;
	SenderMark mark{};
};

struct Target {
	uint64_t collection = 0; /* its number */
	std::string name;        /* of the collection */
	model::ShardId shard = 0;
	model::Revision revision = 0; /* of the caller's schema */
	Columns columns;              /* of the same */
	Asking asking{};
	model::Stamp routing = 0; /* as in LeaderCall */
};

struct ReadCall {
	Target target;
	ReadRequest request;
};

struct UpdateCall {
	Target target;
	RequestId id;
	model::UpdateOperation operation;
	std::chrono::milliseconds grace;          /* it must begin so long before the call's deadline */
	std::optional<Reservation> reservation{}; /* then the call has no operation */
};

template <class Result> struct Reply {
	Result result;
	uint64_t points = 0; /* of the shard, after the call */
};

std::string encode_read_call(const Target &target, const ReadRequest &request);
ReadCall decode_read_call(std::string_view bytes);

std::string encode_read_reply(const ReadAnswer &answer, uint64_t points);
Reply<ReadAnswer> decode_read_reply(std::string_view bytes, const ReadRequest &request);

std::string encode_update_call(const Target &target, const RequestId &id, const model::UpdateOperation &operation,
							   std::chrono::milliseconds grace);
UpdateCall decode_update_call(std::string_view bytes);

/* It goes to kUpdateMethod, because a peer that lacks a method counts as down. Its reply has an operation if the
 * leader agrees. The error of a peer before 0.5.0 ends in kUnknownReservation. */
std::string encode_reservation_call(const Target &target, const Reservation &reservation);
inline constexpr std::string_view kUnknownReservation = "unknown operation 0";

std::string encode_update_reply(const UpdateOutcome &outcome, uint64_t points);
Reply<UpdateOutcome> decode_update_reply(std::string_view bytes);

/* A reply to either kind of call. Their decoders throw it again. */
std::string encode_not_leader(const NotLeader &refusal);
std::string encode_rerouted(const Rerouted &refusal);

/* Migration::filter. */
std::string encode_stored_filter(const model::Filter &filter);
model::Filter decode_stored_filter(std::string_view bytes);

} /* namespace vecext::shard */
