/*
 * text_spaced.h: what tokenizer version 3 changes in scripts that put blanks between words.
 *
 *   text            version 2       version 3
 *   C++ and C#      c c             c++ c#        one letter keeps these signs
 *   Darwin¹, km²    darwin1 km2     darwin km2    a raised number stays only with one or two letters
 *   she won         (stopwords)     won           a half is a stopword only within its contraction
 *   she won't       (stopwords)     (stopwords)
 */
#pragma once

#include <string_view>

#include "core/filter/text_scripts.h"

namespace vecext::filter {

/* `run` is a run of letters and numbers within `text`. True when a visitor stopped. May throw std::bad_alloc. */
bool visit_spaced_run(const TextOptions &options, std::string_view text, std::string_view run,
					  const ScriptVisitors &visitors);

/* The English stopwords of version 3 lack these halves, and have the endings instead. */
bool is_english_half(std::string_view word) noexcept;
inline constexpr std::string_view kEnglishEndings[] = {"'d", "'ll", "'m", "'re", "'s", "'t", "'ve"};

/* The bytes of an apostrophe at the end of the text, or 0. */
size_t final_apostrophe(std::string_view text) noexcept;

} /* namespace vecext::filter */
