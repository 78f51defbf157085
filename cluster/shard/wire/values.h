/*
 * values.h: ids, scalars, vectors and points as messages of shards.proto, and messages as bytes.
 *
 * Everything in this folder is lossless. Decoders throw malformed() for what no encoder writes.
 * The headers include generated code, so only codecs include them.
 */
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "model/error.h"
#include "model/point.h"
#include "shards.pb.h"

namespace vecext::wire {

template <class Message> using Repeated = google::protobuf::RepeatedPtrField<Message>;

/* Of kind kInternal: it is never the client's mistake. */
model::Error malformed(const std::string &problem);

/* Throws wrong_input beyond protobuf's limit of 2 GiB. */
std::string serialize(const google::protobuf::MessageLite &message);
void parse(std::string_view bytes, google::protobuf::MessageLite *message);

std::string encode_id(const model::PointId &id);
model::PointId decode_id(std::string_view bytes);
std::string encode_ids(const std::vector<model::PointId> &ids);
std::vector<model::PointId> decode_ids(std::string_view bytes);

/* The vectors must be dense or sparse. */
void encode_vector(const model::Vector &vector, pb::Vector *message);
model::Vector decode_vector(const pb::Vector &message);
void encode_vectors(const model::NamedVectors &vectors, pb::Point *message);
model::NamedVectors decode_vectors(const pb::Point &message);

/* Lists of numbers or strings. */
template <class T, class Field> void encode_list(const std::vector<T> &list, Field *field)
{
	field->Add(list.begin(), list.end());
}

template <class Field> std::vector<typename Field::value_type> decode_list(const Field &field)
{
	return {field.begin(), field.end()};
}

/* Lists of messages. */
template <class T, class Message, class Encode>
void encode_each(const std::vector<T> &list, Repeated<Message> *field, const Encode &encode)
{
	for (const T &item : list)
		encode(item, field->Add());
}

template <class Message, class Decode> auto decode_each(const Repeated<Message> &field, const Decode &decode)
{
	std::vector<std::invoke_result_t<Decode &, const Message &>> list;
	list.reserve(static_cast<size_t>(field.size()));
	for (const Message &message : field)
		list.push_back(decode(message));
	return list;
}

/* `table` lists the model's values by their numbers on the wire, so the model is free to reorder its own. */
template <class Number, class Enum, size_t N> Number encode_enum(const std::array<Enum, N> &table, Enum value)
{
	return static_cast<Number>(std::find(table.begin(), table.end(), value) - table.begin());
}

template <class Enum, size_t N> Enum decode_enum(const std::array<Enum, N> &table, int number, const char *what)
{
	if (static_cast<size_t>(number) >= N)
		throw malformed(std::string("unknown ") + what + " " + std::to_string(number));
	return table[static_cast<size_t>(number)];
}

/* T is one of Scalar's types, or a variant of some. */
template <class T> void encode_scalar(const T &value, pb::Scalar *message)
{
	if constexpr (std::is_same_v<T, std::string>)
		message->set_text(value);
	else if constexpr (std::is_same_v<T, int64_t>)
		message->set_integer(value);
	else if constexpr (std::is_same_v<T, uint64_t>)
		message->set_natural(value);
	else if constexpr (std::is_same_v<T, double>)
		message->set_real(value);
	else if constexpr (std::is_same_v<T, bool>)
		message->set_flag(value);
	else
		std::visit([message](const auto &held) { encode_scalar(held, message); }, value);
}

template <class T, class Held> inline constexpr bool kCanHold = std::is_same_v<T, Held>;
template <class... Ts, class Held>
inline constexpr bool kCanHold<std::variant<Ts...>, Held> = (kCanHold<Ts, Held> || ...);

template <class T> T decode_scalar(const pb::Scalar &message)
{
	if constexpr (kCanHold<T, std::string>)
		if (message.has_text())
			return message.text();
	if constexpr (kCanHold<T, int64_t>)
		if (message.has_integer())
			return message.integer();
	if constexpr (kCanHold<T, uint64_t>)
		if (message.has_natural())
			return message.natural();
	if constexpr (kCanHold<T, double>)
		if (message.has_real())
			return message.real();
	if constexpr (kCanHold<T, bool>)
		if (message.has_flag())
			return message.flag();
	throw malformed("unexpected kind of scalar " + std::to_string(message.kind_case()));
}

} /* namespace vecext::wire */
