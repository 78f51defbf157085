/*
 * text_options.h: the parts of read_text_options() that BM25 shares. The message of an
 * error is the rule that the value breaks.
 */
#pragma once

#include "vecext/filter/text.h"

namespace vecext::filter {

/* Reads any parameter but "stopwords", which it skips. */
Status read_text_parameter(const JsonMember &member, TextOptions *options);

/* Sets what follows from the language, which may be empty, and from the parameters that were read. */
void adapt_to_language(std::string_view language, TextOptions *options);

/* Reads the value of "stopwords". Call it last, since it depends on "lowercase". */
Status read_stopwords(const JsonValue &value, Arena arena, TextOptions *options);

} /* namespace vecext::filter */
