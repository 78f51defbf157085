/*
 * condition_json.h: the member "match" of a textquery.
 *
 *     condition = "token" | {"prefix": "tok"} | {"phrase": ["token", ...]}
 *               | {"text": "words as written"} | {"stopword_prefix": "th"} | {"substring": "bytes"}
 *               | {"all": [condition, ...]} | {"any": [condition, ...]} | {"not": condition}
 */
#pragma once

#include <string>

#include "vecext/textquery.h"

namespace vecext::bm25 {

/* The result points into the value and the arena. Errors are 22023 and 54000. */
Status read_match(const filter::JsonValue &value, Arena arena, const Condition **match);

void append_match(std::string &json, const Condition &condition);
void append_number(std::string &json, double number);
void append_string(std::string &json, std::string_view text);

} /* namespace vecext::bm25 */
