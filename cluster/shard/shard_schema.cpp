/*
 * shard_schema.cpp: see shard_schema.h.
 */
#include "shard/shard_schema.h"

#include <algorithm>

#include "model/error.h"
#include "vecext/filter/field_value.h"

namespace vecext::shard {

namespace {

/* Only quotes, and zeros before an index, give a path a second spelling. */
bool are_one_path(const std::string &a, const std::string &b)
{
	const auto is_plain = [](const std::string &path) {
		return path.find('"') == path.npos && path.find("[0") == path.npos;
	};
	if (is_plain(a) && is_plain(b))
		return a == b;
	MallocArena memory;
	const auto first = filter::parse_path(a, memory.arena()), second = filter::parse_path(b, memory.arena());
	return first.is_ok() && second.is_ok() && first.value() == second.value();
}

} /* namespace */

filter::FieldType field_type(model::PayloadFieldType type)
{
	using enum filter::FieldType;
	constexpr filter::FieldType types[] = {kKeyword, kInteger, kFloat, kGeo, kText, kBool, kDatetime, kUuid};
	return types[static_cast<size_t>(type)];
}

Columns ShardSchema::columns() const
{
	Columns all;
	all.reserve(vectors.size());
	for (const VectorColumn &vector : vectors)
		all.push_back(vector.column);
	return all;
}

ShardSchema ShardSchema::restricted_to(const Columns &known) const
{
	ShardSchema restricted = *this;
	std::erase_if(restricted.vectors, [&](const VectorColumn &vector) {
		return std::find(known.begin(), known.end(), vector.column) == known.end();
	});
	return restricted;
}

const VectorColumn *ShardSchema::find(const std::string &name) const
{
	for (const VectorColumn &vector : vectors)
		if (vector.name == name)
			return &vector;
	return nullptr;
}

const VectorColumn &ShardSchema::vector(const std::string &name) const
{
	const VectorColumn *found = find(name);
	if (!found)
		throw model::unknown_vector(name);
	return *found;
}

const model::PayloadFieldSchema *ShardSchema::payload_index(const std::string &path) const
{
	if (const auto found = payload_indexes.find(path); found != payload_indexes.end())
		return &found->second.schema;
	for (const auto &[indexed, index] : payload_indexes)
		if (are_one_path(indexed, path))
			return &index.schema;
	return nullptr;
}

} /* namespace vecext::shard */
