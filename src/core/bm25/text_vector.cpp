/*
 * text_vector.cpp: turns texts into the vectors of an index, and phrases into their keys. See vecext/textquery.h.
 */
#include <algorithm>

#include "core/bm25/tokens.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

Status too_many_terms()
{
	return Status::error(ErrorKind::kLimitExceeded, "a text in an index cannot have more than %u distinct tokens",
						 postings::kMaxTextTerms)
		.hint("Split the text into passages.");
}

/* One character from U+3000 to U+FFFF. Two of these get no key, because the tokenizer makes a token of them. */
bool is_lone_ideograph(std::string_view token)
{
	return token.size() == 3 && static_cast<uint8_t>(token[0]) >= 0xe3;
}

bool has_only_phrase_tokens(const filter::TextOptions &options, std::string_view text)
{
	return options.tokenizer != filter::Tokenizer::kCode &&
		   (options.version == 1 || (!options.turkic_case && is_plain_ascii(text)));
}

/* Each term is key << 8 | count, in ascending order. A pair has the count 0, so it does not add to a token's. */
postings::VectorView vector_of_terms(std::span<const uint64_t> terms, uint32_t length, Arena arena)
{
	auto *keys = arena.allocate<uint32_t>(postings::kLengthKeys + terms.size());
	auto *values = arena.allocate<float>(postings::kLengthKeys + terms.size());
	uint32_t count = postings::write_length(length, keys, values);
	for (size_t i = 0; i < terms.size(); count++) {
		uint32_t sum = 0;
		for (keys[count] = static_cast<uint32_t>(terms[i] >> 8); i < terms.size() && terms[i] >> 8 == keys[count]; i++)
			sum += terms[i] & 0xff;
		values[count] = static_cast<float>(std::clamp(sum, 1U, postings::kGreatestCount));
	}
	return {keys, values, count};
}

} /* namespace */

Condition with_pairs(const Condition &condition, Arena arena)
{
	ArenaVector<Condition> parts;
	parts.init(arena, condition.count);
	for (uint32_t i = 1; condition.kind == Condition::kPhrase && i < condition.count; i++) {
		const Condition &first = condition.first[i - 1], &second = condition.first[i];
		if (is_lone_ideograph(first.word) && is_lone_ideograph(second.word))
			continue;
		auto *keys = arena.allocate<Condition>(2);
		keys[0] = {Condition::kKey, postings::pair_key(first.key, second.key)};
		keys[1] = {Condition::kKey, postings::kAnyPairKey};
		parts.push_back({.kind = Condition::kAny, .first = keys, .count = 2});
	}
	for (const Condition &part : condition.parts())
		parts.push_back(with_pairs(part, arena));
	return {condition.kind, condition.key, condition.word, parts.begin(), parts.size()};
}

TextVector::TextVector(const filter::TextOptions &options, Arena arena, Pairs pairs) noexcept
	: options_(&options), arena_(arena), words_(arena), use_of_pairs_(pairs)
{
	pairs_.init(arena, 0);
}

Status TextVector::add(std::string_view step, uint32_t weight)
{
	const bool wants_pairs = use_of_pairs_ == Pairs::kStored,
			   in_one_pass = wants_pairs && has_only_phrase_tokens(*options_, step);
	std::string_view unstemmed;
	const auto add = [&](std::string_view token) {
		if (in_one_pass)
			add_neighbour(token);
		words_.add_token(token, weight);
		if (!unstemmed.empty() && inflections_ < postings::kMaxTextTerms && words_.add_inflection(unstemmed, token))
			inflections_++;
		return distinct_tokens() <= postings::kMaxTextTerms;
	};
	if (!for_each_token(*options_, step, filter::TextSide::kDocument, add,
						options_->stemmer != nullptr ? &unstemmed : nullptr))
		return too_many_terms();
	if (wants_pairs && !in_one_pass)
		for_each_token(*options_, step, filter::TextSide::kPhrase, [this](std::string_view token) {
			add_neighbour(token);
			return true;
		});
	return Status::ok();
}

void TextVector::add_neighbour(std::string_view token)
{
	const uint32_t key = token_key(token);
	if (previous_key_ != 0 && !(follows_ideograph_ && is_lone_ideograph(token)))
		pairs_.push_back(postings::pair_key(previous_key_, key));
	if (pairs_.size() == 4 * postings::kPairKeys)
		keep_distinct_pairs();
	previous_key_ = key;
	follows_ideograph_ = is_lone_ideograph(token);
}

void TextVector::keep_distinct_pairs() noexcept
{
	std::ranges::sort(pairs_);
	pairs_.resize(static_cast<uint32_t>(std::unique(pairs_.begin(), pairs_.end()) - pairs_.begin()));
}

Status TextVector::finish(postings::VectorView *vector)
{
	const std::span<const postings::WordSet::Entry> words = words_.entries();
	if (distinct_tokens() > postings::kMaxTextTerms)
		return too_many_terms();
	const size_t most_pairs = std::min<size_t>(postings::kPairKeys / 2, postings::kMaxTextTerms - distinct_tokens());
	if (pairs_.size() > most_pairs)
		keep_distinct_pairs();
	if (pairs_.size() > most_pairs) {
		pairs_.clear();
		pairs_.push_back(postings::kAnyPairKey);
	}
	uint64_t *const terms = arena_.allocate<uint64_t>(pairs_.size() + words.size()), *end = terms, length = 0;
	for (const uint64_t key : pairs_)
		*end++ = key << 8;
	for (const postings::WordSet::Entry &word : words) {
		if (postings::is_inflection(words_.spelling(word)))
			continue;
		*end++ = uint64_t{postings::key_of_spelling(words_.spelling(word))} << 8 |
				 std::min<uint64_t>(word.count, postings::kGreatestCount);
		length = std::min<uint64_t>(length + word.count, postings::kGreatestLength);
	}
	std::sort(terms, end);
	*vector = vector_of_terms({terms, end}, static_cast<uint32_t>(length), arena_);
	arena_.release(terms);
	arena_.release(pairs_.begin());
	words_.keep_only_packed();
	return Status::ok();
}

} /* namespace vecext::bm25 */
