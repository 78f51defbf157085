/*
 * values.cpp: see values.h.
 */
#include "shard/wire/values.h"

#include <google/protobuf/io/coded_stream.h>

#include <climits>
#include <cstring>

#include "vecext/filter/filter.h"

namespace vecext::wire {

namespace {

/* Each level of a filter is two messages, so protobuf's default of 100 is too low. The rest is
 * for the call around it and for the levels that the planner adds. */
constexpr int kMaxMessageDepth = 2 * filter::FilterLimits::kDepth + 32;

constexpr char kNumberTag = 0, kUuidTag = 1;

void append_id(const model::PointId &id, std::string *bytes)
{
	if (const auto *uuid = std::get_if<model::Uuid>(&id)) {
		*bytes += kUuidTag;
		bytes->append(reinterpret_cast<const char *>(uuid->bytes.data()), uuid->bytes.size());
		return;
	}
	*bytes += kNumberTag;
	for (int i = 0; i < 8; i++)
		*bytes += static_cast<char>(std::get<uint64_t>(id) >> 8 * i);
}

std::string_view take_id_bytes(std::string_view *bytes, size_t count)
{
	if (bytes->size() < count)
		throw malformed("an id is cut off");
	const std::string_view taken = bytes->substr(0, count);
	bytes->remove_prefix(count);
	return taken;
}

model::PointId take_id(std::string_view *bytes)
{
	const char tag = take_id_bytes(bytes, 1).front();
	if (tag == kUuidTag) {
		model::Uuid uuid{};
		std::memcpy(uuid.bytes.data(), take_id_bytes(bytes, uuid.bytes.size()).data(), uuid.bytes.size());
		return uuid;
	}
	if (tag != kNumberTag)
		throw malformed("unknown kind of id " + std::to_string(tag));
	uint64_t number = 0;
	for (const char byte : take_id_bytes(bytes, 8))
		number = number >> 8 | static_cast<uint64_t>(static_cast<unsigned char>(byte)) << 56;
	return number;
}

} /* namespace */

model::Error malformed(const std::string &problem)
{
	return model::internal("Malformed message from a peer: " + problem);
}

std::string serialize(const google::protobuf::MessageLite &message)
{
	const size_t size = message.ByteSizeLong();
	if (size > INT_MAX)
		throw model::wrong_input("A message of " + std::to_string(size) +
								 " bytes is too large to send between peers. Use fewer points in one request");
	std::string bytes(size, '\0');
	message.SerializeWithCachedSizesToArray(reinterpret_cast<uint8_t *>(bytes.data()));
	return bytes;
}

void parse(std::string_view bytes, google::protobuf::MessageLite *message)
{
	if (bytes.size() > INT_MAX)
		throw malformed(std::to_string(bytes.size()) + " bytes are too many");
	google::protobuf::io::CodedInputStream input(reinterpret_cast<const uint8_t *>(bytes.data()),
												 static_cast<int>(bytes.size()));
	input.SetRecursionLimit(kMaxMessageDepth);
	if (!message->ParseFromCodedStream(&input) || !input.ConsumedEntireMessage())
		throw malformed("not a " + message->GetTypeName());
}

std::string encode_id(const model::PointId &id)
{
	std::string bytes;
	append_id(id, &bytes);
	return bytes;
}

model::PointId decode_id(std::string_view bytes)
{
	const model::PointId id = take_id(&bytes);
	if (!bytes.empty())
		throw malformed("an id is too long");
	return id;
}

std::string encode_ids(const std::vector<model::PointId> &ids)
{
	std::string bytes;
	for (const model::PointId &id : ids)
		append_id(id, &bytes);
	return bytes;
}

std::vector<model::PointId> decode_ids(std::string_view bytes)
{
	std::vector<model::PointId> ids;
	while (!bytes.empty())
		ids.push_back(take_id(&bytes));
	return ids;
}

void encode_vector(const model::Vector &vector, pb::Vector *message)
{
	if (const auto *sparse = std::get_if<model::SparseVector>(&vector)) {
		message->set_is_sparse(true);
		encode_list(sparse->indices, message->mutable_indices());
		encode_list(sparse->values, message->mutable_values());
	} else if (const auto *multi = std::get_if<model::MultiVector>(&vector)) {
		message->set_row_size(multi->dimension);
		encode_list(multi->values, message->mutable_values());
	} else {
		encode_list(std::get<model::DenseVector>(vector), message->mutable_values());
	}
}

model::Vector decode_vector(const pb::Vector &message)
{
	if (const uint32_t size = message.row_size(); size > 0) {
		if (message.values().empty() || static_cast<uint32_t>(message.values_size()) % size != 0)
			throw malformed("the values of a multivector are not whole rows");
		return model::MultiVector{size, decode_list(message.values())};
	}
	if (!message.is_sparse())
		return decode_list(message.values());
	if (message.indices_size() != message.values_size())
		throw malformed("the lists of a sparse vector differ in length");
	return model::SparseVector{decode_list(message.indices()), decode_list(message.values())};
}

void encode_vectors(const model::NamedVectors &vectors, pb::Point *message)
{
	for (const auto &[name, vector] : vectors) {
		pb::Vector *added = message->add_vectors();
		added->set_name(name);
		encode_vector(vector, added);
	}
}

model::NamedVectors decode_vectors(const pb::Point &message)
{
	return decode_each(message.vectors(), [](const pb::Vector &vector) {
		return model::NamedVectors::value_type(vector.name(), decode_vector(vector));
	});
}

} /* namespace vecext::wire */
