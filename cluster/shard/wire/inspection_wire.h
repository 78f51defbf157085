/*
 * inspection_wire.h: the call that asks a peer about the indexes or the rows of its replicas, as bytes.
 *
 * Decoders throw kInternal for what no encoder writes.
 */
#pragma once

#include "model/cluster_state.h"
#include "model/inspection.h"

namespace vecext::shard {

inline constexpr char kInspectMethod[] = "Shards/Inspect";

/* Part of the error with which a peer refuses a request that is newer than its version. */
inline constexpr char kUnknownInspection[] = "an unknown inspection";

struct InspectionCall {
	uint64_t collection = 0; /* its number */
	std::string name;
	model::Revision revision = 0; /* which the peer must have adopted */
	std::vector<model::ShardId> shards;
	model::Inspection request;
};

std::string encode_inspection_call(const InspectionCall &call);
InspectionCall decode_inspection_call(std::string_view bytes);

/* A report for each shard of the call. What the caller knows itself does not travel: the shard, the
 * peer, the replica's state and is_searched. A replica's error arrives as kInternal. */
std::string encode_inspection_reply(const std::vector<model::ReplicaReport> &reports);
std::vector<model::ReplicaReport> decode_inspection_reply(std::string_view bytes, const InspectionCall &call);

} /* namespace vecext::shard */
