/*
 * ascii_words.h: the default tokens of an ASCII text, without a branch for each byte.
 *
 * Testing phrases and building indexes spend most of their time on tokens. The fuzzer websearch compares
 * these with those of filter::visit_tokens().
 */
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "vecext/filter/text.h"

namespace vecext::bm25 {

inline bool is_plain_ascii(std::string_view text)
{
	uint8_t bits = 0;
	for (const char byte : text)
		bits |= static_cast<uint8_t>(byte);
	return bits < 0x80;
}

/* From version 3 on, C++ and C# keep their signs. */
inline bool has_ascii_words(const filter::TextOptions &options, std::string_view text)
{
	return options.tokenizer == filter::Tokenizer::kWord && options.lowercase && !options.turkic_case &&
		   options.stemmer == nullptr && options.n_stopwords == 0 && options.min_length <= 1 &&
		   options.max_length >= text.size() && is_plain_ascii(text) &&
		   (options.version < 3 || (text.find("++") == text.npos && text.find('#') == text.npos));
}

/* Calls add(token) while it returns true. False if it stopped. */
template <class Add> bool for_each_ascii_word(std::string_view text, Add &add)
{
	constexpr size_t kStride = 128;
	/* All that is not a letter or a digit becomes 0, and one more 0 ends the last word. */
	std::string letters(text.size() + 1, '\0');
	std::ranges::transform(text, letters.begin(), [](char c) {
		const auto lower = static_cast<char>(c | 0x20);
		const bool is_letter = static_cast<uint8_t>(lower - 'a') < 26, is_digit = static_cast<uint8_t>(c - '0') < 10;
		return is_letter != is_digit ? lower : '\0';
	});
	for (size_t first = 0, begin = 0; first < letters.size(); first += kStride) {
		size_t gaps[kStride], count = 0;
		for (size_t i = first, end = std::min(first + kStride, letters.size()); i < end; i++) {
			gaps[count] = i;
			count += letters[i] == 0 ? 1 : 0;
		}
		for (size_t i = 0; i < count; begin = gaps[i++] + 1)
			if (gaps[i] > begin && !add(std::string_view(&letters[begin], gaps[i] - begin)))
				return false;
	}
	return true;
}

} /* namespace vecext::bm25 */
