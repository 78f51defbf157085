/*
 * table.cpp: see table.h.
 */
#include "shard/attached/table.h"

#include <algorithm>

#include "model/error.h"

namespace vecext::shard {

const AttachedColumn &AttachedTable::vector(const std::string &alias) const
{
	const auto found = std::ranges::find(vectors, alias, &AttachedColumn::alias);
	if (found == vectors.end())
		throw model::internal(relation + " has no vector " + alias);
	return *found;
}

std::string AttachedTable::index(const std::string &suffix) const
{
	const auto found = indexes.find(suffix);
	return found == indexes.end() ? "" : found->second;
}

const AttachedColumn *AttachedTable::find_key(std::string_view name) const
{
	const auto found = std::ranges::find(keys, name, &AttachedColumn::name);
	return found == keys.end() ? nullptr : &*found;
}

/* The codecs have checked the path, and a quoted key has no escapes. */
std::string_view first_key(std::string_view path)
{
	return path.starts_with('"') ? path.substr(1, path.find('"', 1) - 1) : path.substr(0, path.find_first_of(".["));
}

bool AttachedTable::is_id(const std::string &path) const
{
	return first_key(path) == id.name && place_of(path).rest.empty();
}

FieldPlace AttachedTable::place_of(const std::string &path) const
{
	const std::string_view key = first_key(path);
	return {find_key(key), path.substr(std::min(key.size() + (path.starts_with('"') ? 2 : 0), path.size()))};
}

} /* namespace vecext::shard */
