/*
 * nul_escape.h: how payloads keep U+0000, which PostgreSQL's text and jsonb cannot hold.
 *
 * Unicode reserves noncharacters for such internal use, so ordinary text does not change:
 *
 *   given     stored
 *   U+0000    U+FDD0
 *   U+FDD0    U+FDD1 U+FDD2
 *   U+FDD1    U+FDD1 U+FDD1
 *
 * No stored form begins another one, so equality and prefixes hold for stored texts exactly
 * when they hold for the given ones. Like U+0000, U+FDD0 is one character and is no letter,
 * digit or space, so tokenizers cut at the same places.
 *
 * The sidecar works with the given texts. It escapes them on their way into a statement
 * (Parameters, path_literal(), json_literal()) and unescapes what it reads.
 */
#pragma once

#include <string>
#include <string_view>

namespace vecext::postgres {

std::string escape_text(std::string_view text);
std::string unescape_text(std::string_view stored);

/* The same for all strings and keys of a JSON text. It must use \u for control characters
 * only, as the sidecar's writers and PostgreSQL's do. */
std::string escape_json(std::string_view json);
std::string unescape_json(std::string_view stored);

/* A payload path and a JSON text, escaped and quoted as SQL constants. */
std::string path_literal(std::string_view path);
std::string json_literal(std::string_view json);

} /* namespace vecext::postgres */
