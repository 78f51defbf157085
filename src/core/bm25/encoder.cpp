/*
 * encoder.cpp: counts and weighs the terms of a text, see vecext/bm25.h.
 *
 * Terms are counted by sorting. The result must be sorted anyway, and no choice of words
 * makes a sort slow, as it could a hash table.
 */
#include <algorithm>
#include <cmath>
#include <cstdlib>

#include <unicode/uchar.h>

#include "core/bm25/tokens.h"
#include "core/embed/words.h"
#include "core/filter/letters.h"
#include "core/murmur_hash.h"
#include "vecext/bm25.h"
#include "vecext/sparse_limits.h"

namespace vecext::bm25 {

namespace {

constexpr size_t kStepBytes = size_t{1} << 18;
constexpr uint32_t kMaxUnmergedTerms = 1 << 17;

uint32_t term_index(std::string_view token)
{
	return static_cast<uint32_t>(std::abs(int64_t{static_cast<int32_t>(murmur_hash(token, 0))}));
}

bool separates_tokens(char32_t c, filter::Tokenizer tokenizer)
{
	if (tokenizer == filter::Tokenizer::kWhitespace || (tokenizer == filter::Tokenizer::kCode && c == '_'))
		return filter::is_space(c);
	return filter::is_space(c) || u_ispunct(static_cast<UChar32>(c));
}

} /* namespace */

std::string_view take_step(std::string_view *text, filter::Tokenizer tokenizer) noexcept
{
	std::string_view rest = text->substr(std::min(kStepBytes, text->size()));
	while (!rest.empty() && (static_cast<uint8_t>(rest.front()) & 0xc0) == 0x80)
		rest.remove_prefix(1);
	while (!rest.empty() && !separates_tokens(take_character(rest), tokenizer))
		;
	const std::string_view step = text->substr(0, text->size() - rest.size());
	*text = rest;
	return step;
}

bool TermCounts::add(uint32_t index)
{
	length_++;
	terms_.push_back({index, 1});
	return terms_.size() < kMaxUnmergedTerms || merge();
}

bool TermCounts::merge() noexcept
{
	std::sort(terms_.begin(), terms_.end(), [](Term a, Term b) { return a.index < b.index; });
	uint32_t distinct = 0;
	for (const Term term : terms_) {
		if (distinct > 0 && terms_[distinct - 1].index == term.index)
			terms_[distinct - 1].count += term.count;
		else
			terms_[distinct++] = term;
	}
	terms_.resize(distinct);
	return distinct <= most_terms_;
}

Encoder::Encoder(const Options &options, Role role, std::string_view text, Arena arena) noexcept
	: options_(options), role_(role), rest_(text), counts_(arena, kMaxSparseElements)
{
}

Status Encoder::advance()
{
	const std::string_view step = take_step(&rest_, options_.tokens.tokenizer);
	const auto side = role_ == Role::kQuery ? filter::TextSide::kQueryForms : filter::TextSide::kDocument;
	const bool fits =
		for_each_token(options_.tokens, step, side, [this](std::string_view token) { return add(token); });
	return fits && (!done() || counts_.merge()) ? Status::ok() : refusal();
}

Status Encoder::refusal() const noexcept
{
	if (has_long_prefix_)
		return Status::error(ErrorKind::kLimitExceeded, "BM25 cannot take prefixes of more than %zu bytes",
							 kMaxPrefixBytes)
			.hint("Set the option \"max_token_len\".");
	return Status::error(ErrorKind::kLimitExceeded, "a text for BM25 cannot have more than %d distinct terms",
						 kMaxSparseElements)
		.hint("Split the text into passages.");
}

/* False beyond a limit. */
bool Encoder::add(std::string_view token)
{
	has_long_prefix_ = token.size() > kMaxPrefixBytes && role_ == Role::kDocument &&
					   options_.tokens.tokenizer == filter::Tokenizer::kPrefix;
	return !has_long_prefix_ && counts_.add(term_index(token));
}

Status Encoder::write(uint32_t *indices, float *weights) const noexcept
{
	for (uint32_t i = 0; i < size(); i++) {
		indices[i] = counts_.terms()[i].index;
		weights[i] = role_ == Role::kQuery ? 1 : static_cast<float>(weight_of(counts_.terms()[i]));
		if (weights[i] == 0 || !std::isfinite(weights[i]))
			return Status::error(ErrorKind::kOutOfRange, "a BM25 weight is out of range with k = %g and avg_len = %g",
								 options_.k, options_.avg_len);
	}
	return Status::ok();
}

double Encoder::weight_of(TermCounts::Term term) const noexcept
{
	const double n = term.count, k = options_.k, b = options_.b;
	return n * (k + 1) / (n + k * (1 - b + b * static_cast<double>(counts_.length()) / options_.avg_len));
}

} /* namespace vecext::bm25 */
