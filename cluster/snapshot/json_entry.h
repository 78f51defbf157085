/*
 * json_entry.h: reads the small JSON files of an archive.
 */
#pragma once

#include <simdjson.h>

#include "model/json_writer.h"
#include "model/stored_json.h"
#include "snapshot/refusals.h"
#include "snapshot/tar_index.h"

namespace vecext::snapshot {

using model::json_string;
using Json = simdjson::dom::element;

/* Returns read(root). What simdjson throws in there becomes an error about the file. */
template <class Read> auto read_json(const Entry &entry, const Read &read)
{
	simdjson::dom::parser parser;
	try {
		return read(Json(parser.parse(entry.text())));
	} catch (const simdjson::simdjson_error &error) {
		throw damaged(entry.path, error.what());
	}
}

/* Null counts as absent. */
inline bool has_member(Json object, std::string_view name)
{
	Json member;
	return object[name].get(member) == simdjson::SUCCESS && !member.is_null();
}

inline std::string text_member(Json object, std::string_view name, std::string_view when_absent)
{
	return std::string(has_member(object, name) ? std::string_view(object[name]) : when_absent);
}

} /* namespace vecext::snapshot */
