/*
 * written_words.cpp: see written_words.h.
 */
#include "core/bm25/written_words.h"

#include <unicode/uchar.h>

#include "core/bm25/tokens.h"
#include "core/embed/words.h"
#include "core/filter/letters.h"

namespace vecext::bm25 {

namespace {

bool is_ascii_word_byte(char byte)
{
	return static_cast<uint8_t>(byte) < 0x80 && filter::is_alphanumeric(static_cast<uint8_t>(byte));
}

} /* namespace */

std::string_view signs_in(std::string_view after) noexcept
{
	for (const std::string_view signs : {"++", "+", "#"})
		if (after.starts_with(signs)) {
			const char next = after.size() > signs.size() ? after[signs.size()] : ' ';
			return !is_ascii_word_byte(next) || (is_digit(next) && signs == "++") ? signs : "";
		}
	return {};
}

size_t minus_in(std::string_view before) noexcept
{
	for (const std::string_view minus : {"-", "−"})
		if (before.ends_with(minus)) {
			const char previous = before.size() > minus.size() ? before[before.size() - minus.size() - 1] : ' ';
			return is_ascii_word_byte(previous) || previous == '-' ? 0 : minus.size();
		}
	return 0;
}

bool has_telling_joint(const filter::TextOptions &options, const WrittenWord &word) noexcept
{
	if (word.joint == "_" || word.joint == "@")
		return options.tokenizer != filter::Tokenizer::kCode || word.joint == "@";
	return word.joint.size() == 1 && !filter::is_space(static_cast<uint8_t>(word.joint[0])) &&
		   is_digit(*(word.joint.data() - 1)) && is_digit(word.source.front());
}

bool is_in_capitals(std::string_view word) noexcept
{
	int capitals = 0;
	while (!word.empty()) {
		const auto c = static_cast<UChar32>(take_character(word));
		if (u_islower(c) != 0)
			return false;
		capitals += u_isupper(c) != 0 ? 1 : 0;
	}
	return capitals > 1;
}

size_t find_bytes(const Condition &sought, std::string_view text, size_t from) noexcept
{
	const std::string_view bytes = sought.word;
	size_t at = text.find(bytes, from);
	while (sought.kind == Condition::kSign && at != std::string_view::npos &&
		   (text.substr(0, at).ends_with(bytes) || text.substr(at + bytes.size()).starts_with(bytes)))
		at = text.find(bytes, at + bytes.size());
	return at;
}

std::string spelling_of_dropped(const filter::TextOptions &options, std::string_view word)
{
	return std::string(1, postings::kStopwordMark).append(word.size() <= options.max_length ? word : "");
}

std::string as_prefix(std::string_view word)
{
	constexpr std::string_view kFinalSigma = "ς";
	return word.ends_with(kFinalSigma) ? std::string(word.substr(0, word.size() - kFinalSigma.size())).append("σ")
									   : std::string(word);
}

std::span<WrittenWord> written_words(const filter::TextOptions &options, std::string_view text, uint32_t most,
									 Arena arena)
{
	ArenaVector<WrittenWord> words;
	words.init(arena, 0);
	for_each_written_word(options, text, true, [&](WrittenWord word) {
		word.token = copy_to(arena, word.token);
		word.whole = word.whole == word.token ? word.token : copy_to(arena, word.whole);
		word.joint = has_telling_joint(options, word) ? word.joint : "";
		words.push_back(word);
		return words.size() < most;
	});
	return {words.begin(), words.size()};
}

TextWords words_of_text(const filter::TextOptions &options, std::string_view text, Arena arena)
{
	const std::string_view starless = text.substr(0, text.find_last_not_of('*') + 1);
	const std::span<WrittenWord> all = written_words(options, starless, kMostTextWords + 1, arena);
	const bool is_cut = all.size() > kMostTextWords;
	return {is_cut ? all.first(kMostTextWords) : all, !is_cut && starless.size() < text.size()};
}

} /* namespace vecext::bm25 */
