/*
 * text_scripts.cpp: see text_scripts.h. These rules decide the keys of indexes, so a change to what a
 * document gives needs a new version.
 */
#include "core/filter/text_scripts.h"

#include <algorithm>
#include <unicode/uchar.h>
#include <unicode/uscript.h>

#include "core/embed/words.h"
#include "core/filter/letters.h"
#include "core/filter/text_spaced.h"

namespace vecext::filter {

namespace {

/* A mark continues any run, and begins none. */
enum class Writing : uint8_t { kNone, kMark, kSpaced, kUnspaced, kKatakana, kIdeographs, kHangul };

bool is_hiragana(char32_t c)
{
	return c >= U'ぁ' && c <= U'ゟ';
}

bool is_invisible(char32_t c)
{
	return c >= 0x80 && u_hasBinaryProperty(static_cast<UChar32>(c), UCHAR_DEFAULT_IGNORABLE_CODE_POINT) != 0;
}

Writing writing_of(char32_t c)
{
	constexpr char32_t kZeroWidthSpace = 0x200b;
	constexpr std::u32string_view kKanaMarks = U"ーｰﾞﾟ";
	if (c < 0x80 || c == kZeroWidthSpace)
		return is_alphanumeric(c) ? Writing::kSpaced : Writing::kNone;
	if (c >= 0x4e00 && c <= 0x9fff)
		return Writing::kIdeographs;
	const auto character = static_cast<UChar32>(c);
	if ((U_GET_GC_MASK(character) & U_GC_M_MASK) != 0 || is_invisible(c) ||
		kKanaMarks.find(c) != std::u32string_view::npos)
		return Writing::kMark;
	if (!is_alphanumeric(c))
		return Writing::kNone;
	UErrorCode error = U_ZERO_ERROR;
	switch (uscript_getScript(character, &error)) {
	case USCRIPT_HAN:
	case USCRIPT_HIRAGANA:
		return Writing::kIdeographs;
	case USCRIPT_KATAKANA:
		return Writing::kKatakana;
	case USCRIPT_HANGUL:
		return Writing::kHangul;
	case USCRIPT_THAI:
	case USCRIPT_LAO:
	case USCRIPT_KHMER:
	case USCRIPT_MYANMAR:
		return Writing::kUnspaced;
	default:
		return Writing::kSpaced;
	}
}

/* Takes the characters that continue a run from the front of a text. */
void skip_run(Writing writing, std::string_view *text)
{
	for (std::string_view rest = *text; !rest.empty(); *text = rest)
		if (const Writing next = writing_of(take_character(rest)); next != writing && next != Writing::kMark)
			break;
}

std::string_view first_character(std::string_view text)
{
	std::string_view rest = text;
	take_character(rest);
	return {text.data(), rest.data()};
}

std::string_view last_character(std::string_view text)
{
	size_t start = text.size() - 1;
	while (start > 0 && (static_cast<uint8_t>(text[start]) & 0xc0) == 0x80)
		start--;
	return text.substr(start);
}

std::string_view joined(std::string_view first, std::string_view next)
{
	return {first.data(), first.size() + next.size()};
}

constexpr size_t kSyllableBytes = 3; /* of kana and Hangul */

/* From U+4000 to U+9FFF, by the first bytes. Normalizing leaves these alone. */
bool has_only_common_ideographs(std::string_view run)
{
	for (size_t i = 0; i < run.size(); i += kSyllableBytes)
		if (const auto byte = static_cast<uint8_t>(run[i]); byte < 0xe4 || byte > 0xe9)
			return false;
	return true;
}

/* 食べる is also found as 食べた. */
std::string_view without_inflection(std::string_view word)
{
	std::string_view first = word, last = last_character(word);
	if (!is_hiragana(take_character(first)) && is_hiragana(take_character(last)))
		word.remove_suffix(kSyllableBytes);
	return word;
}

/* Many words of two syllables end like a short particle, so these stay whole. */
std::string_view without_particle(std::string_view word)
{
	constexpr std::string_view kParticles[] = {
		"에서는", "에서의", "에게서", "으로는", "입니다", "합니다", "에서", "에게", "에는", "으로",
		"부터",   "까지",   "처럼",   "보다",   "한테",   "하는",   "하다", "은",   "는",   "이",
		"가",     "을",     "를",     "의",     "에",     "와",     "과",   "도",   "로",   "만"};
	for (const std::string_view particle : kParticles)
		if (word.ends_with(particle) && word.size() > std::max(particle.size(), 2 * kSyllableBytes))
			return word.substr(0, word.size() - particle.size());
	return word;
}

/* サーバー is also written サーバ. */
std::string_view without_long_vowel(std::string_view word)
{
	return word.size() >= 4 * kSyllableBytes && word.ends_with("ー") ? word.substr(0, word.size() - kSyllableBytes)
																	 : word;
}

/* All functions that return a bool return true when a visitor stopped. */
class RunCutter {
public:
	RunCutter(const TextOptions &options, TextSide side, const ScriptVisitors &visitors, std::string_view text)
		: options_(options), side_(side), visitors_(visitors), text_bytes_(text.size())
	{
	}

	bool cut(Writing writing, std::string_view run)
	{
		if (writing == Writing::kSpaced)
			return visitors_.words(run, run);
		/* NFKC would take a Thai vowel apart, and the dictionary would not know its words. */
		if (writing == Writing::kUnspaced)
			return any_dictionary_word(run, [this](std::string_view word) { return visitors_.words(word, word); });
		is_changed_ = !has_only_common_ideographs(run) && normalize(run);
		const std::string_view text = is_changed_ ? normalized_ : run;
		if (writing == Writing::kKatakana)
			return any_dictionary_word(text, [this](std::string_view word) {
				return visitors_.words(without_long_vowel(word), source_of(word));
			});
		if (side_ != TextSide::kQuery && side_ != TextSide::kQueryForms)
			return visit_document(text);
		return writing == Writing::kHangul ? !is_dropped(text) && visit_query_word(without_particle(text))
										   : visit_query(text);
	}

private:
	/* True if that changes the run. */
	bool normalize(std::string_view run)
	{
		normalized_ = run_ = run;
		normalize_word({.lowercase = false}, &normalized_);
		return normalized_ != run;
	}

	/* If normalizing has changed the run's length, this is the part in about the same place. */
	std::string_view source_of(std::string_view part) const
	{
		if (!is_changed_)
			return part;
		const auto character_at = [this](const char *byte) {
			const size_t at = static_cast<size_t>(byte - normalized_.data()) * run_.size() / normalized_.size();
			return first_character({last_character(run_.substr(0, at + 1)).data(), run_.data() + run_.size()});
		};
		const std::string_view last = character_at(&part.back());
		return {character_at(part.data()).data(), last.data() + last.size()};
	}

	bool visit_gram(std::string_view gram) const { return visitors_.grams(gram, source_of(gram)); }

	/* Documents keep their stopwords, so a query that is only one of them can still find it. */
	bool is_dropped(std::string_view word) const
	{
		return word.size() != text_bytes_ &&
			   std::binary_search(options_.stopwords, options_.stopwords + options_.n_stopwords, word);
	}

	bool visit_document(std::string_view text) const
	{
		for (std::string_view previous; !text.empty(); text.remove_prefix(previous.size())) {
			const std::string_view character = first_character(text);
			const bool has_pair = !previous.empty() && side_ != TextSide::kPhrase;
			if ((has_pair && visit_gram(joined(previous, character))) || visit_gram(character))
				return true;
			previous = character;
		}
		return false;
	}

	bool visit_query_word(std::string_view word) const
	{
		std::string_view previous = first_character(word);
		if (previous.size() == word.size())
			return visit_gram(word);
		for (word.remove_prefix(previous.size()); !word.empty(); word.remove_prefix(previous.size())) {
			if (visit_gram(joined(previous, first_character(word))))
				return true;
			previous = first_character(word);
		}
		return false;
	}

	/* The pair between two words favours texts that have them side by side, as in a name that the dictionary lacks. */
	bool visit_query(std::string_view text) const
	{
		std::string_view previous;
		return any_dictionary_word(text, [&](std::string_view word) {
			const bool is_kept = !is_dropped(word), has_pair = !previous.empty() && side_ == TextSide::kQueryForms;
			const bool stops = is_kept && ((has_pair && visit_gram(joined(previous, first_character(word)))) ||
										   visit_query_word(without_inflection(word)));
			previous = is_kept ? last_character(word) : std::string_view();
			return stops;
		});
	}

	const TextOptions &options_;
	TextSide side_;
	const ScriptVisitors &visitors_;
	size_t text_bytes_;
	std::string_view run_;
	std::string normalized_;
	bool is_changed_ = false;
};

} /* namespace */

bool visit_by_script(const TextOptions &options, std::string_view text, TextSide side, const ScriptVisitors &visitors)
{
	RunCutter cutter(options, side, visitors, text);
	const std::string_view whole = text;
	while (!text.empty()) {
		const char *start = text.data();
		const Writing writing = writing_of(take_character(text));
		if (writing == Writing::kNone || writing == Writing::kMark)
			continue;
		skip_run(writing, &text);
		const std::string_view run = {start, text.data()};
		if (writing == Writing::kSpaced && options.version > 2 ? visit_spaced_run(options, whole, run, visitors)
															   : cutter.cut(writing, run))
			return true;
	}
	return false;
}

bool is_of_spaced_word(char32_t character) noexcept
{
	const Writing writing = writing_of(character);
	return writing == Writing::kSpaced || writing == Writing::kMark;
}

bool is_cut_by_dictionary(char32_t character) noexcept
{
	const Writing writing = writing_of(character);
	return writing == Writing::kUnspaced || writing == Writing::kKatakana;
}

void normalize_word(const TextOptions &options, std::string *word)
{
	if (options.turkic_case || !is_ascii(*word)) {
		const std::string normalized = compatibility_form(*word, Marks::kComposed);
		word->clear();
		for (std::string_view rest = normalized; !rest.empty();) {
			char32_t c = take_character(rest);
			if (options.lowercase && c == U'İ')
				c = U'i';
			else if (options.lowercase && options.turkic_case && c == U'I')
				c = U'ı';
			if (!is_invisible(c))
				append_utf8(c, word);
		}
	}
	if (options.lowercase)
		to_lower(word);
}

bool has_unfit_script(const TextOptions &options, std::string_view text) noexcept
{
	constexpr uint8_t kViramaClass = 9;
	const bool has_dictionary = options.tokenizer == Tokenizer::kMultilingual;
	if (options.version > 1 || (options.tokenizer != Tokenizer::kWord && !has_dictionary))
		return false;
	while (!text.empty()) {
		const char32_t c = take_character(text);
		const Writing writing = writing_of(c);
		const bool is_virama =
			writing == Writing::kMark && u_getCombiningClass(static_cast<UChar32>(c)) == kViramaClass;
		if (writing == Writing::kHangul || (!has_dictionary && (writing > Writing::kSpaced || is_virama)))
			return true;
	}
	return false;
}

} /* namespace vecext::filter */
