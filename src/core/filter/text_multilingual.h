/*
 * text_multilingual.h: the words of the `multilingual` tokenizer.
 *
 * A word ends at white space, punctuation, an arithmetic sign or a change of script.
 * ICU's dictionaries cut the scripts that are written without spaces. The Arabic article
 * is a word of its own. Words without a letter are dropped.
 *
 * Words are normalized whatever the options say: compatibility decomposition, lower
 * case, and no diacritics in Latin, Greek, Arabic, Hebrew and Thai.
 */
#pragma once

#include "vecext/filter/text.h"

namespace vecext::filter {

/* True when the visitor stopped. May throw std::bad_alloc. */
bool visit_multilingual_words(std::string_view text, TokenVisitor visitor);

} /* namespace vecext::filter */
