/*
 * text_code.h: the words of the `code` tokenizer.
 *
 * A name is a run of letters, digits and underscores. Underscores cut it into pieces, and
 * capitals cut a piece into parts. Each piece of several parts is a joined form, and so are
 * several pieces together:
 *
 *   name             parts              joined forms
 *   parseHTTPReply   parse HTTP Reply   parseHTTPReply
 *   old_userIDs      old user IDs       userIDs olduserIDs
 *
 * A name that starts with an ASCII digit is a number, and one part: 0xFF_AB gives 0xFFAB.
 */
#pragma once

#include "vecext/filter/text.h"

namespace vecext::filter {

enum class CodeWords : uint8_t { kParts, kPartsAndJoinedForms };

/* Parts come in the order of the text. True when the visitor stopped. May throw std::bad_alloc. */
bool visit_code_words(std::string_view text, CodeWords wanted, TokenVisitor visitor);

} /* namespace vecext::filter */
