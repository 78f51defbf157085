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
FieldPlace AttachedTable::place_of(const std::string &path) const
{
	const size_t quote = path.starts_with('"') ? 1 : 0;
	const size_t end = std::min(path.find_first_of(quote == 1 ? "\"" : ".[", quote), path.size());
	return {find_key(std::string_view(path).substr(quote, end - quote)),
			path.substr(std::min(end + quote, path.size()))};
}

} /* namespace vecext::shard */
