/*
 * text_multilingual.cpp: see text_multilingual.h. The rules follow what Qdrant's engine
 * does; test/compare/qdrant checks them against it.
 */
#include "core/filter/text_multilingual.h"

#include <string>
#include <unicode/uchar.h>
#include <unicode/uscript.h>

#include "core/embed/words.h"
#include "core/filter/letters.h"

namespace vecext::filter {

namespace {

bool separates(char32_t c)
{
	/* The sidecar stores U+0000 as U+FDD0. */
	constexpr std::u32string_view kSigns = U"+`±×÷＋＜＝＞｜～\u200c\ufeff\ufdd0";
	const bool is_operator = c >= U'−' && c <= U'⋿';
	return c == 0 || is_space(c) || u_ispunct(static_cast<UChar32>(c)) || is_operator || kSigns.find(c) != kSigns.npos;
}

/* USCRIPT_COMMON for what belongs to the word around it. Japanese mixes kana and Han in a word. */
UScriptCode script_of(char32_t c)
{
	UErrorCode error = U_ZERO_ERROR;
	const UScriptCode script = uscript_getScript(static_cast<UChar32>(c), &error);
	if (script == USCRIPT_HIRAGANA || script == USCRIPT_KATAKANA)
		return USCRIPT_HAN;
	return script == USCRIPT_INHERITED || script == USCRIPT_UNKNOWN ? USCRIPT_COMMON : script;
}

/* Characters of one script between separators. */
struct Run {
	std::string_view text;
	UScriptCode script;
};

/* Takes a run, which may be empty, and the separator behind it. */
Run take_run(std::string_view *text)
{
	Run run = {text->substr(0, 0), USCRIPT_COMMON};
	for (std::string_view rest = *text; !rest.empty(); *text = rest) {
		const char32_t c = take_character(rest);
		if (separates(c)) {
			*text = rest;
			break;
		}
		const UScriptCode script = script_of(c);
		if (run.script == USCRIPT_COMMON)
			run.script = script;
		else if (script != USCRIPT_COMMON && script != run.script)
			break;
		run.text = {run.text.data(), rest.data()};
	}
	return run;
}

bool drops_diacritics(UScriptCode script)
{
	return script == USCRIPT_LATIN || script == USCRIPT_GREEK || script == USCRIPT_ARABIC || script == USCRIPT_HEBREW ||
		   script == USCRIPT_THAI;
}

/* Appends a lower-case letter in the one spelling that stands for its variants. */
void append_plain(char32_t c, std::string *to)
{
	constexpr struct {
		char32_t variant;
		std::string_view plain;
	} kVariants[] = {
		{U'æ', "ae"},          /* ligature */
		{U'œ', "oe"},          /* ligature */
		{U'ς', "σ"},           /* final sigma */
		{U'\u0640', ""},       /* tatweel */
		{U'\u06a9', "\u0643"}, /* Persian kaf */
		{U'\u06cc', "\u064a"}, /* Persian yeh */
		{U'\u0671', "\u0627"}, /* alef wasla: alef */
		{U'\u0649', "\u064a"}, /* alef maksura: yeh */
		{U'\u0629', "\u0647"}, /* teh marbuta: heh */
	};
	for (const auto &[variant, plain] : kVariants)
		if (c == variant) {
			to->append(plain);
			return;
		}
	append_utf8(c, to);
}

bool visit_word(Run word, TokenVisitor visitor)
{
	/* Kana stay composed, as the Japanese stopwords are. */
	const std::string text =
		compatibility_form(word.text, word.script == USCRIPT_HAN ? Marks::kComposed : Marks::kDecomposed);
	std::string token;
	bool has_letter = false;
	for (std::string_view rest = text; !rest.empty();) {
		const auto c = static_cast<UChar32>(take_character(rest));
		const int8_t type = u_charType(c);
		if (type == U_CONTROL_CHAR || (type == U_NON_SPACING_MARK && drops_diacritics(word.script)))
			continue;
		has_letter = has_letter || u_isUAlphabetic(c);
		append_plain(static_cast<char32_t>(u_tolower(c)), &token);
	}
	return has_letter && visitor(token, word.text);
}

/* The article is a form of alef, then lam. */
bool visit_arabic(Run run, TokenVisitor visitor)
{
	constexpr std::u32string_view kAlefs = U"\u0627\u0622\u0623\u0625\u0671";
	std::string_view rest = run.text;
	if (kAlefs.find(take_character(rest)) == kAlefs.npos || rest.empty() || take_character(rest) != U'\u0644')
		return visit_word(run, visitor);
	return visit_word({{run.text.data(), rest.data()}, run.script}, visitor) || visit_word({rest, run.script}, visitor);
}

bool visit_by_dictionary(Run run, TokenVisitor visitor)
{
	return any_dictionary_word(run.text, [&](std::string_view word) {
		return visit_word({word, run.script}, visitor);
	});
}

bool visit_run(Run run, TokenVisitor visitor)
{
	if (uscript_breaksBetweenLetters(run.script))
		return visit_by_dictionary(run, visitor);
	return run.script == USCRIPT_ARABIC ? visit_arabic(run, visitor) : visit_word(run, visitor);
}

} /* namespace */

bool visit_multilingual_words(std::string_view text, TokenVisitor visitor)
{
	while (!text.empty()) {
		const Run run = take_run(&text);
		if (!run.text.empty() && visit_run(run, visitor))
			return true;
	}
	return false;
}

} /* namespace vecext::filter */
