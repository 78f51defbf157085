/*
 * journal_codec.cpp: see journal_codec.h.
 */
#include "shard/journal/journal_codec.h"

#include <endian.h>

#include <algorithm>
#include <cstring>
#include <set>

#include "model/error.h"

namespace vecext::shard {

namespace {

constexpr uint32_t kNullLength = UINT32_MAX;
constexpr size_t kWordBytes = 4, kArrayHeadBytes = 5 * kWordBytes, kRequestBytes = 16;

void expect(bool holds, const char *problem)
{
	if (!holds)
		throw model::Error(model::ErrorKind::kMalformed, std::string("A replica's message has ") + problem);
}

void push_word(std::string *out, size_t value)
{
	const uint32_t word = htobe32(static_cast<uint32_t>(value));
	out->append(reinterpret_cast<const char *>(&word), sizeof(word));
}

/* Since version 14, PostgreSQL compares an array's type number only for built-in types. */
uint32_t built_in_oid(std::string_view type)
{
	return type == "bigint" ? 20 : type == "uuid" ? 2950 : type == "text" ? 25 : 0;
}

void check_id(std::string_view id)
{
	expect(id.size() == kLowestId.size() && id <= kHighestId, "an invalid id");
}

void check_optional_id(std::string_view id)
{
	if (!id.empty())
		check_id(id);
}

void check_ids(std::string_view list)
{
	std::ranges::for_each(values_of(list), check_id);
}

void check_entry(const journal::Entry &entry)
{
	expect(entry.request().size() == kRequestBytes, "an invalid request id");
	check_ids(entry.ids());
	check_optional_id(entry.missing());
	check_optional_id(entry.resume());
}

/* unnest() would fill a short list with NULLs. */
void check_rows(const journal::Rows &rows)
{
	expect(journal::Rows::Kind_IsValid(rows.kind()), "an unknown kind of rows");
	check_ids(rows.ids());
	const size_t count = rows.kind() == journal::Rows::DELETED ? 0 : count_ids(rows.ids());
	expect(values_of(rows.versions()).size() == count, "a wrong number of versions");
	if (rows.has_payloads() || rows.kind() == journal::Rows::WHOLE)
		expect(values_of(rows.payloads()).size() == count, "a wrong number of payloads");
	std::set<uint32_t> columns;
	for (const journal::Vectors &vectors : rows.vectors()) {
		expect(columns.insert(vectors.column()).second, "a column twice");
		expect(values_of(vectors.values()).size() == count * vectors.pieces(), "a wrong number of vectors");
	}
}

void check_whole_rows(const journal::Rows &rows)
{
	expect(rows.kind() == journal::Rows::WHOLE, "partial rows in a patch");
	check_rows(rows);
}

void check_entries(const journal::Patch &patch)
{
	replica::Position last = decode_position(patch.common());
	for (const journal::Entry &entry : patch.entries()) {
		check_entry(entry);
		const replica::Position next = decode_position(entry.position());
		expect(next.epoch >= last.epoch && next.operation > last.operation, "operations out of order");
		expect(!patch.has_common() || next.operation == last.operation + 1, "a gap in its journal");
		last = next;
	}
	const replica::Position end = decode_position(patch.position());
	expect(patch.has_common() ? last == end : last.operation <= end.operation, "a journal that ends elsewhere");
}

template <class Message> Message parsed_message(const std::string &bytes)
{
	Message message;
	expect(message.ParseFromString(bytes), "an invalid encoding");
	return message;
}

} /* namespace */

void push_value(std::string *list, std::string_view value)
{
	push_word(list, value.empty() ? kNullLength : value.size());
	list->append(value);
}

void push_integer(std::string *list, uint64_t value)
{
	const uint64_t bytes = htobe64(value);
	push_value(list, {reinterpret_cast<const char *>(&bytes), sizeof(bytes)});
}

std::vector<std::string_view> values_of(std::string_view list)
{
	std::vector<std::string_view> values;
	while (!list.empty()) {
		uint32_t word = 0;
		expect(list.size() >= kWordBytes, "a truncated list");
		memcpy(&word, list.data(), kWordBytes);
		const size_t length = word == kNullLength ? 0 : be32toh(word);
		expect(word != 0 && length <= list.size() - kWordBytes, "a value of a wrong length");
		values.push_back(list.substr(kWordBytes, length));
		list.remove_prefix(kWordBytes + length);
	}
	return values;
}

size_t count_ids(std::string_view list)
{
	return list.size() / (kWordBytes + kLowestId.size());
}

std::string array_of(std::string_view list, std::string_view type)
{
	std::string array;
	array.reserve(kArrayHeadBytes + list.size());
	push_word(&array, 1); /* dimensions */
	push_word(&array, 1); /* may hold NULLs */
	push_word(&array, built_in_oid(type));
	push_word(&array, values_of(list).size());
	push_word(&array, 1); /* the lower bound */
	array.append(list);
	return array;
}

/* An empty array has a shorter header. */
std::string_view list_of(std::string_view array)
{
	return array.substr(std::min(array.size(), kArrayHeadBytes));
}

void encode_position(replica::Position position, journal::Position *message)
{
	message->set_epoch(position.epoch);
	message->set_operation(position.operation);
}

replica::Position decode_position(const journal::Position &message)
{
	return {message.epoch(), message.operation()};
}

journal::Change decode_change(const std::string &bytes)
{
	auto change = parsed_message<journal::Change>(bytes);
	check_entry(change.entry());
	check_rows(change.rows());
	expect(change.previous_epoch() <= change.entry().position().epoch(), "operations out of order");
	change.mutable_entry()->set_ids(change.rows().ids());
	return change;
}

journal::Wanted decode_wanted(const std::string &bytes)
{
	auto wanted = parsed_message<journal::Wanted>(bytes);
	check_optional_id(wanted.copy_from());
	check_ids(wanted.ids());
	return wanted;
}

journal::Patch decode_patch(const std::string &bytes)
{
	auto patch = parsed_message<journal::Patch>(bytes);
	check_entries(patch);
	check_ids(patch.covered());
	check_whole_rows(patch.rows());
	if (patch.has_range() || !patch.has_common()) {
		check_id(patch.range().from());
		check_optional_id(patch.range().before());
		check_whole_rows(patch.range().rows());
	}
	return patch;
}

} /* namespace vecext::shard */
