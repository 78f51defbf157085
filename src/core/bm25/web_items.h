/*
 * web_items.h: finds the compounds within one item of a typed text.
 *
 * A compound is what the tokenizer would take apart or strip: joined words, such as 10.0.1.2 and ann@example.org,
 * and words with signs, such as C++ and -110.
 */
#pragma once

#include <string_view>

#include "vecext/filter/text.h"

namespace vecext::bm25 {

/* The first one, as a view into the text. Without one, the view is empty and at the text's end. */
std::string_view find_compound(const filter::TextOptions &options, std::string_view text) noexcept;

/* Whether it has only letters and hyphens, so that it is rather prose than a name. */
bool is_hyphenated(std::string_view compound) noexcept;

bool has_spaced_word(std::string_view text) noexcept;

} /* namespace vecext::bm25 */
