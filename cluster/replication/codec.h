/*
 * codec.h: the messages of replicas as bytes. The decoders throw kInternal for bytes that are
 * malformed, or whose positions are out of order.
 */
#pragma once

#include <string_view>

#include "shard/replica/messages.h"

namespace vecext::replication {

struct AddressedRequest {
	uint64_t collection = 0; /* its number */
	std::string name;        /* of the collection */
	model::ShardId shard = 0;
	replica::Request request;
};

std::string encode_request(const AddressedRequest &addressed);
AddressedRequest decode_request(std::string_view bytes);

std::string encode_reply(const replica::Reply &reply);
replica::Reply decode_reply(std::string_view bytes);

} /* namespace vecext::replication */
