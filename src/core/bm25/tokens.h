/*
 * tokens.h: small helpers that the files of this folder share.
 */
#pragma once

#include <cstdint>
#include <new>
#include <string>
#include <string_view>

#include "core/bm25/ascii_words.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

using filter::is_shorter_or_less;

/* Whether an index has the stopwords, and every word that leads to a stem. */
inline bool indexes_all_words(const filter::TextOptions &options)
{
	return options.version >= 3;
}

/* Whether a query can ask an index for stopwords alone. */
inline bool finds_stopwords(const filter::TextOptions &options)
{
	return indexes_all_words(options) && options.tokenizer != filter::Tokenizer::kPrefix;
}

/* Whether a stopword of a phrase also finds a token that differs only by its accents, as "te" finds "té". */
inline bool has_accented_twins(const filter::TextOptions &options)
{
	return finds_stopwords(options) && options.ascii_folding && options.n_stopwords > 0;
}

/* The tokens of `prefix` are only the beginnings of stems. */
inline bool has_stems(const filter::TextOptions &options)
{
	return options.stemmer != nullptr && options.tokenizer != filter::Tokenizer::kPrefix;
}

/* Calls add(token) while it returns true. False if it stopped. The last two are as in filter::TokenVisitor. */
template <class Add>
bool for_each_token(const filter::TextOptions &options, std::string_view text, filter::TextSide side, Add add,
					std::string_view *unstemmed = nullptr, bool *is_dropped = nullptr)
{
	if (has_ascii_words(options, text))
		return for_each_ascii_word(text, add);
	const auto stops = [](void *context, std::string_view token) { return !(*static_cast<Add *>(context))(token); };
	return !filter::visit_tokens(options, text, side, {stops, &add, nullptr, unstemmed, is_dropped});
}

inline std::string_view copy_to(Arena arena, std::string_view text)
{
	char *copy = arena.allocate<char>(text.size());
	return {copy, text.copy(copy, text.size())};
}

inline const Condition *kept_in(Arena arena, const Condition &condition)
{
	return new (arena.allocate<Condition>(1)) Condition(condition);
}

inline Condition token_condition(std::string_view token)
{
	return {Condition::kToken, token_key(token), token};
}

/* Null if there is none. The terms are in the order of a TextQuery. */
inline WeightedToken *term_of(std::span<WeightedToken> terms, std::string_view token)
{
	const auto found = std::ranges::lower_bound(terms, token, is_shorter_or_less, &WeightedToken::token);
	return found != terms.end() && found->token == token ? &*found : nullptr;
}

/* Within these bounds, no score overflows or vanishes in a float. */
inline bool is_valid_idf(double idf)
{
	return idf >= 1e-15 && idf <= 1e15;
}

inline constexpr double kVariantWeight = 0.5;

/* Gives the variants of each term half the least idf in their group. So a rare one cannot outrank the term itself. */
void discount_variants(std::span<WeightedToken> terms);

inline Status too_many_tokens()
{
	return Status::error(ErrorKind::kLimitExceeded, "a text query cannot have more than %u tokens", kMaxQueryTerms);
}

inline Status too_many_patterns()
{
	return Status::error(ErrorKind::kLimitExceeded, "a text query cannot have more than %u phrases and prefixes",
						 kMaxQueryPatterns);
}

inline Status too_many_bytes(size_t bytes)
{
	return Status::error(ErrorKind::kLimitExceeded, "a text query cannot have %zu bytes; the limit is %zu", bytes,
						 kMaxQueryBytes);
}

/* A text that fits into a message, cut between characters. */
inline std::string excerpt_of(std::string_view text)
{
	size_t end = 60;
	if (text.size() <= end)
		return std::string(text);
	while (end > 0 && (static_cast<uint8_t>(text[end]) & 0xc0) == 0x80)
		end--;
	return std::string(text.substr(0, end)) + "...";
}

} /* namespace vecext::bm25 */
