/*
 * text_vector.cpp: turns texts into the vectors of an index, and phrases into their keys. See vecext/textquery.h.
 */
#include <algorithm>
#include <utility>

#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"
#include "core/embed/words.h"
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

/* Calls use(first, second) for neighbours in Thai, Lao, Burmese, Khmer and katakana, which dictionaries cut in
 * unforeseeable places. Indexes store these pairs, so the ranges must never change. */
template <class Use> void for_each_character_pair(std::string_view text, Use use)
{
	constexpr std::pair<char32_t, char32_t> kRanges[] = {
		{0x0e00, 0x0eff}, {0x1000, 0x109f}, {0x1780, 0x17ff}, {0x30a1, 0x30ff}, {0xff66, 0xff9f}};
	if (is_plain_ascii(text))
		return;
	for (char32_t previous = 0; !text.empty();) {
		const char32_t c = take_character(text);
		const bool counts =
			std::ranges::any_of(kRanges, [c](const auto &range) { return c >= range.first && c <= range.second; });
		if (counts && previous != 0)
			use(previous, c);
		previous = counts ? c : 0;
	}
}

bool has_only_phrase_tokens(const filter::TextOptions &options, std::string_view text)
{
	return options.tokenizer != filter::Tokenizer::kCode &&
		   (options.version == 1 || (!options.turkic_case && is_plain_ascii(text)));
}

/* One of the first tokens stands before one of the second. */
Condition pair_condition(std::span<const Condition> firsts, std::span<const Condition> seconds, Arena arena)
{
	auto *keys = arena.allocate<Condition>(firsts.size() * seconds.size() + 1);
	uint32_t count = 0;
	for (const Condition &first : firsts)
		for (const Condition &second : seconds)
			keys[count++] = {Condition::kKey, postings::pair_key(first.key, second.key)};
	keys[count++] = {Condition::kKey, postings::kAnyPairKey};
	return {.kind = Condition::kAny, .first = keys, .count = count};
}

Condition pairs_of_substring(std::string_view text, Arena arena)
{
	ArenaVector<Condition> parts;
	parts.init(arena, 0);
	for_each_character_pair(text, [&](char32_t first, char32_t second) {
		const Condition left = {Condition::kKey, first}, right = {Condition::kKey, second};
		parts.push_back(pair_condition({&left, 1}, {&right, 1}, arena));
	});
	return {.kind = Condition::kPhrase, .first = parts.begin(), .count = parts.size()};
}

/* What a text can have in the place of a phrase's word. Between two words, one article stands for another. */
std::span<const Condition> choices_for(const filter::TextOptions &options, const WrittenWord &word, bool is_inner,
									   Arena arena)
{
	if (!word.is_dropped)
		return {kept_in(arena, token_condition(word.token)), 1};
	std::span<const std::string_view> stopwords = {&word.token, 1};
	if (is_inner && is_article(word.token))
		stopwords = kArticles;
	ArenaVector<Condition> choices;
	choices.init(arena, 0);
	for (const std::string_view stopword : stopwords)
		choices.push_back(token_condition(copy_to(arena, spelling_of_dropped(options, stopword))));
	if (has_accented_twins(options)) {
		filter::TextOptions all_words = options;
		all_words.n_stopwords = 0;
		/* Other words may have the same stem. As a phrase, it leaves its texts in doubt. */
		for_each_token(all_words, word.token, filter::TextSide::kPhrase, [&](std::string_view stem) {
			const Condition *token = kept_in(arena, token_condition(copy_to(arena, stem)));
			choices.push_back({.kind = Condition::kPhrase, .key = token->key, .first = token, .count = 1});
			return true;
		});
	}
	return {choices.begin(), choices.size()};
}

/* Two tokens get their pair from the query's kPhrase. With accented twins, it may have none. */
bool needs_pair(const filter::TextOptions &options, const WrittenWord &first, const WrittenWord &second)
{
	return first.is_dropped || second.is_dropped ||
		   (has_accented_twins(options) && !(is_lone_ideograph(first.token) && is_lone_ideograph(second.token)));
}

/* The query has the tokens of a kText beside it. The index can vouch only for a single stopword. */
Condition stopwords_of_text(const filter::TextOptions &options, std::string_view text, Pairs pairs, Arena arena)
{
	const auto [words, ends_with_prefix] = words_of_text(options, text, arena);
	ArenaVector<Condition> parts;
	parts.init(arena, 0);
	std::span<const Condition> before;
	for (size_t i = 0; i + (ends_with_prefix ? 1 : 0) < words.size(); i++) {
		const std::span<const Condition> choices = choices_for(options, words[i], i > 0 && i + 1 < words.size(), arena);
		if (pairs == Pairs::kStored && i > 0 && needs_pair(options, words[i - 1], words[i]))
			parts.push_back(pair_condition(before, choices, arena));
		if (words[i].is_dropped)
			parts.push_back(
				{.kind = Condition::kAny, .first = choices.data(), .count = static_cast<uint32_t>(choices.size())});
		before = choices;
	}
	if (words.size() == 1 && parts.size() == 1 && before[0].word.size() > 1 && words[0].signs.empty() &&
		!words[0].has_minus)
		return parts[0];
	return {
		.kind = words.empty() ? Condition::kAny : Condition::kPhrase, .first = parts.begin(), .count = parts.size()};
}

/* Each term is key << 8 | count, in ascending order. Pairs and stopwords have the count 0, so they do not add to a token's. */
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

Condition for_index(const Condition &condition, const filter::TextOptions &options, Pairs pairs, Arena arena)
{
	if (condition.kind == Condition::kText && indexes_all_words(options))
		return stopwords_of_text(options, condition.word, pairs, arena);
	if (condition.kind == Condition::kAbbreviation && indexes_all_words(options)) /* an index knows no capitals */
		return {.kind = Condition::kPhrase,
				.first = kept_in(arena, stopwords_of_text(options, condition.word, pairs, arena)),
				.count = 1};
	if (condition.kind == Condition::kSubstring && indexes_all_words(options) && pairs == Pairs::kStored)
		return pairs_of_substring(condition.word, arena);
	if (condition.kind == Condition::kStopPrefix && indexes_all_words(options))
		return {.kind = Condition::kPrefix,
				.word = copy_to(arena, postings::kStopwordMark + std::string(condition.word))};
	ArenaVector<Condition> parts;
	parts.init(arena, condition.count);
	for (uint32_t i = 1; pairs == Pairs::kStored && condition.kind == Condition::kPhrase && i < condition.count; i++) {
		const Condition &first = condition.first[i - 1], &second = condition.first[i];
		if (!is_lone_ideograph(first.word) || !is_lone_ideograph(second.word))
			parts.push_back(pair_condition({&first, 1}, {&second, 1}, arena));
	}
	for (const Condition &part : condition.parts())
		parts.push_back(for_index(part, options, pairs, arena));
	return {condition.kind, condition.key, condition.word, parts.begin(), parts.size()};
}

TextVector::TextVector(const filter::TextOptions &options, Arena arena, Pairs pairs) noexcept
	: options_(&options), arena_(arena), words_(arena), use_of_pairs_(pairs)
{
	pairs_.init(arena, 0);
}

Status TextVector::add(std::string_view step, uint32_t weight)
{
	const bool wants_all = indexes_all_words(*options_), wants_order = wants_all || use_of_pairs_ == Pairs::kStored;
	const bool in_one_pass = wants_order && has_only_phrase_tokens(*options_, step);
	std::string_view unstemmed;
	bool is_dropped = false;
	const auto fits = [this] { return distinct_tokens() <= postings::kMaxTextTerms; };
	const auto add = [&](std::string_view token) {
		if (in_one_pass)
			add_in_order(token, is_dropped);
		if (is_dropped)
			return fits();
		words_.add_token(token, weight);
		if (!unstemmed.empty() && inflections_ < postings::kMaxTextTerms &&
			words_.add_inflection(unstemmed, token, wants_all))
			inflections_++;
		return fits();
	};
	const auto add_again = [&](std::string_view token) {
		add_in_order(token, is_dropped);
		return fits();
	};
	if (!for_each_token(*options_, step, filter::TextSide::kDocument, add,
						options_->stemmer != nullptr ? &unstemmed : nullptr,
						wants_all && in_one_pass ? &is_dropped : nullptr))
		return too_many_terms();
	if (wants_all && use_of_pairs_ == Pairs::kStored)
		for_each_character_pair(step, [this](char32_t first, char32_t second) { add_pair(first, second); });
	if (wants_order && !in_one_pass &&
		!for_each_token(*options_, step, filter::TextSide::kPhrase, add_again, nullptr,
						wants_all ? &is_dropped : nullptr))
		return too_many_terms();
	return Status::ok();
}

/* Takes the words that a phrase is compared with. Indexes store their pairs, so these rules must never change. */
void TextVector::add_in_order(std::string_view word, bool is_dropped)
{
	const std::string spelling = is_dropped ? spelling_of_dropped(*options_, word) : "";
	if (is_dropped)
		words_.add_token(spelling, 0);
	if (use_of_pairs_ == Pairs::kOmitted)
		return;
	const uint32_t key = token_key(is_dropped ? spelling : word);
	const uint32_t stopword = std::exchange(stopword_key_, is_dropped ? key : 0);
	add_pair(stopword == 0 && is_dropped ? previous_key_ : stopword, key);
	if (is_dropped)
		return;
	if (!(follows_ideograph_ && is_lone_ideograph(word)))
		add_pair(previous_key_, key);
	previous_key_ = key;
	follows_ideograph_ = is_lone_ideograph(word);
}

void TextVector::add_pair(uint32_t first, uint32_t second)
{
	if (first != 0)
		pairs_.push_back(postings::pair_key(first, second));
	if (pairs_.size() == 4 * postings::kPairKeys)
		keep_distinct_pairs();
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
	if (words.empty()) /* such a text matches nothing, although its marks may have made pairs */
		pairs_.clear();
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
