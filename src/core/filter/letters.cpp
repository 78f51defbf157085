/*
 * letters.cpp: see letters.h. ASCII is answered without ICU.
 */
#include "core/filter/letters.h"

#include <algorithm>
#include <new>
#include <unicode/bytestream.h>
#include <unicode/normalizer2.h>
#include <unicode/ubrk.h>
#include <unicode/ucasemap.h>
#include <unicode/uchar.h>
#include <unicode/unorm2.h>
#include <unicode/uscript.h>
#include <unicode/utext.h>

#include "core/embed/words.h"

namespace vecext::filter {

namespace {

/* ICU's data is linked in, so it fails only for lack of memory. */
void check_icu(UErrorCode error)
{
	if (U_FAILURE(error))
		throw std::bad_alloc();
}

/* ICU sorts the marks of a letter in quadratic time. So a piece ends after more marks than any language has. */
std::string_view take_normalizable(const icu::Normalizer2 &form, std::string_view *text)
{
	constexpr size_t kMostMarks = 100;
	const char *start = text->data();
	if (text->size() <= kMostMarks)
		text->remove_prefix(text->size());
	for (size_t marks = 0; !text->empty() && marks < kMostMarks;)
		marks = form.hasBoundaryBefore(static_cast<UChar32>(take_character(*text))) ? 0 : marks + 1;
	return {start, text->data()};
}

/* Making an iterator costs more than cutting a document. */
thread_local UBreakIterator *word_breaks = nullptr;

/* Characters whose ASCII form follows neither from their decomposition nor from their name. */
bool append_listed(char32_t c, std::string *to)
{
	constexpr struct {
		std::u32string_view characters;
		std::string_view ascii;
	} kFoldings[] = {{U"Ð", "D"},       {U"ð", "d"},       {U"Þ", "TH"},      {U"þ", "th"}, {U"ẞ", "SS"},
					 {U"ß", "ss"},      {U"ĸ", "q"},       {U"Ŋ", "N"},       {U"ŋŉ", "n"}, {U"ə", "a"},
					 {U"«»“”„″", "\""}, {U"‹›‘’‚‛′", "'"}, {U"‐‑‒–—⁻₋", "-"}, {U"⁄", "/"}};
	for (const auto &[characters, ascii] : kFoldings)
		if (characters.find(c) != characters.npos) {
			to->append(ascii);
			return true;
		}
	return false;
}

/* Signs such as º, ™, Ⅳ and ㎏ decompose into ASCII, but are not other spellings of it. */
bool is_sign(char32_t c)
{
	const auto character = static_cast<UChar32>(c);
	const UBlockCode block = ublock_getCode(character);
	return c == U'ª' || c == U'º' || c == U'…' || u_charType(character) == U_MODIFIER_SYMBOL ||
		   block == UBLOCK_SPACING_MODIFIER_LETTERS || block == UBLOCK_LETTERLIKE_SYMBOLS ||
		   block == UBLOCK_NUMBER_FORMS || block == UBLOCK_MATHEMATICAL_OPERATORS || block == UBLOCK_CJK_COMPATIBILITY;
}

/* A Latin letter that does not decompose has its base in its name: LATIN SMALL LETTER O WITH STROKE. */
bool append_named(char32_t c, std::string *to)
{
	UErrorCode error = U_ZERO_ERROR;
	if (uscript_getScript(static_cast<UChar32>(c), &error) != USCRIPT_LATIN)
		return false;
	char buffer[128];
	const int32_t size = u_charName(static_cast<UChar32>(c), U_UNICODE_CHAR_NAME, buffer, sizeof buffer, &error);
	std::string_view name(buffer, U_SUCCESS(error) ? static_cast<size_t>(size) : 0);
	name = name.substr(0, std::min(name.find(" WITH "), name.find(" DIGRAPH")));
	std::string base(name.substr(name.rfind(' ') + 1));
	if (!name.starts_with("LATIN ") || base.size() > 2)
		return false;
	if (name.find("CAPITAL") == name.npos)
		to_lower(&base);
	to->append(base);
	return true;
}

/* The ASCII letters that a character decomposes into, its marks dropped; nothing
 * when there is more to it. */
bool append_decomposed(char32_t c, std::string *to)
{
	UErrorCode error = U_ZERO_ERROR;
	UChar parts[32];
	const UNormalizer2 *nfkd = unorm2_getNFKDInstance(&error);
	const int32_t count = unorm2_getDecomposition(nfkd, static_cast<UChar32>(c), parts, 32, &error);
	if (U_FAILURE(error) || count < 0)
		return false;
	const size_t before = to->size();
	for (int32_t i = 0; i < count; i++) {
		if (parts[i] < 0x80)
			to->push_back(static_cast<char>(parts[i]));
		else if (u_charType(parts[i]) != U_NON_SPACING_MARK) {
			to->resize(before);
			return false;
		}
	}
	return to->size() > before;
}

/* Made once per thread: making one costs more than using it. */
const UCaseMap *case_map()
{
	static thread_local UCaseMap *map = nullptr;
	UErrorCode error = U_ZERO_ERROR;
	if (!map)
		map = ucasemap_open("", 0, &error);
	return U_SUCCESS(error) ? map : nullptr;
}

} /* namespace */

bool is_alphanumeric(char32_t c) noexcept
{
	if (c < 0x80)
		return (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z');
	const auto character = static_cast<UChar32>(c);
	return u_isUAlphabetic(character) || (U_GET_GC_MASK(character) & U_GC_N_MASK) != 0;
}

bool is_capital(char32_t character) noexcept
{
	return character < 0x80 ? character >= 'A' && character <= 'Z' : u_isUUppercase(static_cast<UChar32>(character));
}

bool is_numeric(char32_t character) noexcept
{
	if (character < 0x80)
		return character >= '0' && character <= '9';
	return (U_GET_GC_MASK(static_cast<UChar32>(character)) & U_GC_N_MASK) != 0;
}

bool is_space(char32_t c) noexcept
{
	if (c < 0x80)
		return c == ' ' || (c >= '\t' && c <= '\r');
	return u_isUWhiteSpace(static_cast<UChar32>(c));
}

void append_utf8(char32_t c, std::string *to)
{
	char bytes[4];
	int32_t size = 0;
	U8_APPEND_UNSAFE(reinterpret_cast<uint8_t *>(bytes), size, static_cast<UChar32>(c));
	to->append(bytes, static_cast<size_t>(size));
}

void fold_to_ascii(std::string *token)
{
	if (is_ascii(*token))
		return;
	std::string folded;
	std::string_view rest = *token;
	while (!rest.empty()) {
		const char32_t c = take_character(rest);
		if (c < 0x80 || is_sign(c) ||
			!(append_listed(c, &folded) || append_decomposed(c, &folded) || append_named(c, &folded)))
			append_utf8(c, &folded);
	}
	token->swap(folded);
}

void to_lower(std::string *token)
{
	if (is_ascii(*token)) {
		for (char &c : *token)
			c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
		return;
	}
	const UCaseMap *map = case_map();
	if (!map)
		return;
	std::string lowered(token->size() * 3, '\0');
	UErrorCode error = U_ZERO_ERROR;
	const int32_t size = ucasemap_utf8ToLower(map, lowered.data(), static_cast<int32_t>(lowered.size()), token->data(),
											  static_cast<int32_t>(token->size()), &error);
	if (U_FAILURE(error))
		return;
	lowered.resize(static_cast<size_t>(size));
	token->swap(lowered);
}

bool is_ascii(std::string_view text) noexcept
{
	return std::all_of(text.begin(), text.end(), [](char c) { return static_cast<uint8_t>(c) < 0x80; });
}

std::string compatibility_form(std::string_view text, Marks marks)
{
	UErrorCode error = U_ZERO_ERROR;
	const icu::Normalizer2 *form =
		marks == Marks::kComposed ? icu::Normalizer2::getNFKCInstance(error) : icu::Normalizer2::getNFKDInstance(error);
	check_icu(error);
	std::string normalized;
	icu::StringByteSink<std::string> sink(&normalized);
	while (!text.empty()) {
		const std::string_view piece = take_normalizable(*form, &text);
		form->normalizeUTF8(0, {piece.data(), static_cast<int32_t>(piece.size())}, sink, nullptr, error);
	}
	check_icu(error);
	return normalized;
}

void begin_dictionary_words(std::string_view text)
{
	UErrorCode error = U_ZERO_ERROR;
	if (!word_breaks)
		word_breaks = ubrk_open(UBRK_WORD, "", nullptr, 0, &error);
	const icu::LocalUTextPointer input(utext_openUTF8(nullptr, text.data(), static_cast<int64_t>(text.size()), &error));
	check_icu(error);
	ubrk_setUText(word_breaks, input.getAlias(), &error); /* it keeps a shallow clone */
	check_icu(error);
}

size_t next_dictionary_word_end() noexcept
{
	return static_cast<size_t>(std::max(ubrk_next(word_breaks), 0));
}

} /* namespace vecext::filter */
