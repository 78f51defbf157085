/*
 * text_input.h: what the readers of text share.
 */
#pragma once

#include <string_view>

#include "pg/compat.h"

#include "vecext/status.h"

namespace vecext::types {

/* Raises `status` of a parser that read `text`. To a syntax error (22P02) the
 * whole text is added: invalid input syntax for type vector: "text". */
[[noreturn]] void raise_text_error(const Status &status, const char *text);

/* For a status whose message quotes a text that the core got in UTF-8. */
void raise_if_utf8_error(const Status &status);

/* A text in UTF-8, whatever the database's encoding is. Raises an error if it has no such form. */
std::string_view utf8_of(std::string_view value);
std::string_view utf8_of(const text *value);

/* The other way. A character that the database's encoding lacks becomes an escape of JSON. */
const char *escaped_for_server(const char *utf8);

} /* namespace vecext::types */
