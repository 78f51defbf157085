/*
 * text_scripts.h: how tokenizer version 2 splits a text. Each script has its own rule.
 *
 * A word is a run of letters and numbers with their marks. ICU's dictionaries cut katakana, Thai, Lao,
 * Khmer and Burmese further.
 *
 * Han, hiragana and Hangul give grams. A dictionary cuts the same characters differently in different
 * sentences, and so would miss words. Therefore a document has each character and each pair of
 * neighbours, and only a query is cut into words. It asks for the pairs within each word, or for the word's
 * only character. Stopwords, Korean particles and the last kana of a Japanese inflection are left out.
 *
 *   side          上海的天气预报
 *   kDocument     上 上海 海 海的 的 的天 天 天气 气 气预 预 预报 报
 *   kQuery        上海 天气 预报
 *   kQueryForms   上海 天气 气预 预报
 *   kPhrase       上 海 的 天 气 预 报
 */
#pragma once

#include <string>

#include "vecext/filter/text.h"

namespace vecext::filter {

struct ScriptVisitors {
	TokenVisitor words;     /* they still need the later stages */
	TokenVisitor grams;     /* finished tokens */
	TokenVisitor stopwords; /* the halves of contractions, in version 3 */
};

/* True when a visitor stopped. May throw std::bad_alloc. */
bool visit_by_script(const TextOptions &options, std::string_view text, TextSide side, const ScriptVisitors &visitors);

/* Whether the character can be part of a word in a script that puts blanks between its words. */
bool is_of_spaced_word(char32_t character) noexcept;

/* Whether it is a letter of a script whose documents a dictionary cuts into words. */
bool is_cut_by_dictionary(char32_t character) noexcept;

/* Brings a word into NFKC, without invisible characters, and into lower case if the options say so. */
void normalize_word(const TextOptions &options, std::string *word);

} /* namespace vecext::filter */
