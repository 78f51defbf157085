/*
 * typos.cpp: see vecext/typos.h.
 */
#include "vecext/typos.h"

#include <algorithm>
#include <new>
#include <string>
#include <utility>

#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"
#include "core/embed/words.h"
#include "core/stemmer/stemmer.h"

namespace vecext::bm25 {

namespace {

constexpr size_t kCharactersPerTypo = 4, kMostTypos = 2;

bool is_within_edits(std::u32string_view a, std::u32string_view b, size_t edits)
{
	if (a.size() > b.size() + edits || b.size() > a.size() + edits)
		return false;
	const size_t common = std::ranges::mismatch(a, b).in1 - a.begin();
	a.remove_prefix(common);
	b.remove_prefix(common);
	if (a.empty() || b.empty() || edits == 0)
		return a.empty() || b.empty();
	const bool is_swap = a.size() > 1 && b.size() > 1 && a[0] == b[1] && a[1] == b[0];
	const auto skips = [&](size_t of_a, size_t of_b) {
		return is_within_edits(a.substr(of_a), b.substr(of_b), edits - 1);
	};
	return skips(1, 1) || skips(1, 0) || skips(0, 1) || (is_swap && skips(2, 2));
}

bool has_more_bits(uint64_t bits, size_t than)
{
	for (; than > 0; than--)
		bits &= bits - 1;
	return bits != 0;
}

} /* namespace */

Typos::Characters::Characters(std::string_view word) noexcept
{
	while (!word.empty() && count < std::size(values)) {
		values[count] = take_character(word);
		mask |= uint64_t{1} << values[count++] % 64;
	}
}

/* Each character that only one word has takes an edit. That rules out most words at once. */
bool Typos::Characters::is_within(size_t edits, const Characters &other) const noexcept
{
	return !has_more_bits(mask & ~other.mask, edits) && !has_more_bits(other.mask & ~mask, edits) &&
		   is_within_edits({values, count}, {other.values, other.count}, edits);
}

size_t Typos::allowed_in(std::string_view word) noexcept
{
	if (word.size() > postings::kWholeWordBytes || std::ranges::any_of(word, is_digit))
		return 0;
	return std::min(Characters(word).count / kCharactersPerTypo, kMostTypos);
}

Typos::Typos(std::string_view word, std::string_view token, const filter::TextOptions &options) noexcept
	: word_(word), token_(token), has_stems_(has_stems(options)),
	  stemmer_(has_stems_ && !indexes_all_words(options) ? options.stemmer : nullptr), characters_(word),
	  edits_(allowed_in(word))
{
	for (size_t byte = 0; byte < std::size(is_foreign_); byte++)
		is_foreign_[byte] = (byte & 0xc0) != 0x80 ? 1 : 0;
	for (const char byte : word)
		is_foreign_[static_cast<uint8_t>(byte)] = 0;
	set_prefix(0);
}

void Typos::set_prefix(size_t character) noexcept
{
	std::string_view rest = word_, from;
	for (size_t i = 0; i <= character; i++) {
		from = rest;
		take_character(rest);
	}
	prefix_bytes_ = from.copy(inflections_ + 1, from.size() - rest.size());
}

/* People seldom mistype the first character, and trusting it spares most of the vocabulary. */
postings::WordFilter Typos::filter() const noexcept
{
	const std::string_view inflections(inflections_, 1 + prefix_bytes_);
	const auto accept = [](const void *typos, std::string_view token) {
		return static_cast<const Typos *>(typos)->accepts_token(token);
	};
	const auto accept_inflected = [](const void *typos, std::string_view word) {
		return static_cast<const Typos *>(typos)->is_near(word);
	};
	/* Where the inflections list whole words, only the word's own token and those like python3 are left to find. */
	const std::string_view prefix = has_stems_ && stemmer_ == nullptr ? token_ : inflections.substr(1);
	return {prefix, accept, this, has_stems_ ? inflections : "", accept_inflected};
}

/* With the second character in front, the first two were swapped, or the first was one too many. */
bool Typos::widen() noexcept
{
	constexpr size_t kLeastForTwoSlips = 6;
	if (reach_ == Reach::kUsual && edits_ == 1 && characters_.count >= kLeastForTwoSlips) {
		reach_ = Reach::kTwoSlips;
		edits_ = kMostTypos;
		return true;
	}
	edits_ = allowed_in(word_);
	if (std::exchange(reach_, Reach::kSecondCharacter) == Reach::kSecondCharacter)
		return false;
	set_prefix(1);
	return characters_.values[0] != characters_.values[1];
}

void Typos::check_memory() const
{
	if (lacked_memory_)
		throw std::bad_alloc();
}

/* Each character that the typed word lacks takes an edit. That rules out most of a vocabulary without decoding it. */
bool Typos::is_too_foreign(std::string_view word) const noexcept
{
	size_t foreign = 0;
	for (size_t i = 0; i < word.size() && foreign <= edits_; i++)
		foreign += is_foreign_[static_cast<uint8_t>(word[i])];
	return foreign > edits_;
}

/* Two arbitrary edits would turn most short words into others. Slips only leave characters out, or swap them. */
bool Typos::is_near(std::string_view word) const noexcept
{
	if (word.size() + edits_ < characters_.count || is_too_foreign(word) || word.size() > postings::kWholeWordBytes)
		return false;
	const Characters other(word);
	const bool may_be_slips = other.count >= characters_.count && (characters_.mask & ~other.mask) == 0;
	return (reach_ != Reach::kTwoSlips || may_be_slips) && characters_.is_within(edits_, other);
}

bool Typos::is_guessed(std::string_view stem) const
{
	return stemmer_ != nullptr && !stem.empty() && !is_near(stem) && has_near_form(stem);
}

bool Typos::accepts_token(std::string_view token) const noexcept
{
	if (token == token_)
		return true;
	if (stemmer_ == nullptr)
		return is_near(token) && !(has_stems_ && postings::is_listed_as_own_stem(token));
	if (token.size() + edits_ + 1 < characters_.count || is_too_foreign(token.substr(0, token.size() - 1)) ||
		!characters_.is_within(edits_ + 1, Characters(token)))
		return false;
	try {
		return is_near(token) || has_near_form(token);
	} catch (const std::bad_alloc &) {
		lacked_memory_ = true;
		return false;
	}
}

/* Before version 3 of the tokenizer, an index lists no word that differs from its stem only in the last byte, such as "simple" or "happy". If that byte
 * helps, it is among the last ones that were typed. */
bool Typos::has_near_form(std::string_view stem) const
{
	for (const char last : word_.substr(word_.size() - 1 - edits_))
		for (const std::string_view start : {stem, stem.substr(0, stem.size() - 1)}) {
			std::string form = std::string(start) + last;
			if (static_cast<uint8_t>(last) >= 0x80 || !is_near(form))
				continue;
			stemmer::stem(stemmer_, &form);
			if (form == stem)
				return true;
		}
	return false;
}

} /* namespace vecext::bm25 */
