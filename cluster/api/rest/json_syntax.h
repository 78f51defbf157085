/*
 * json_syntax.h: says where a text stops being JSON, which simdjson's DOM parser does not.
 */
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace vecext::api::rest {

/* The first mistake, as in "trailing comma at line 3 column 30"; nothing for valid JSON that
 * nests less than `max_depth` deep. Columns count bytes from 1, as Qdrant's do. It is slower
 * than parsing, so call it only for a text that was refused. */
std::optional<std::string> find_syntax_error(std::string_view json, size_t max_depth);

} /* namespace vecext::api::rest */
