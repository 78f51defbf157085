/*
 * text_scorer.cpp: scores texts. See vecext/textquery.h.
 *
 * A search of an index must never give a text less than its score. So a synonym is a term there too, under a key that
 * each text with the synonym has at least as often.
 */
#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "core/bm25/synonym_entries.h"
#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

using postings::TextTerm;

/* A greater k gives the same scores in a float, but could overflow on the way. */
constexpr double kGreatestK = 1e15;

postings::VectorView distinct_keys(std::span<const TextTerm> terms, Arena arena)
{
	auto *keys = arena.allocate<uint32_t>(terms.size());
	uint32_t *end = std::ranges::transform(terms, keys, &TextTerm::key).out;
	std::sort(keys, end);
	const auto count = static_cast<uint32_t>(std::unique(keys, end) - keys);
	auto *values = arena.allocate<float>(count);
	std::fill_n(values, count, 1);
	return {keys, values, count};
}

/* An index has no counts of stopwords, and nothing of signs. So an entry without a token counts once. */
TextTerm term_for_entry(const filter::TextOptions &options, const SynonymEntry &entry, Arena arena)
{
	const std::span<const std::string_view> tokens = tokens_of_entry(options, entry.text, arena);
	if (!tokens.empty()) {
		const bool has_rarest = std::ranges::find(tokens, entry.rarest) != tokens.end();
		return {.key = token_key(has_rarest ? entry.rarest : tokens[0]), .weight = 0, .count = TextTerm::kAtMost};
	}
	const Condition condition = entry_condition(options, entry.text);
	const std::span<const WrittenWord> first = written_words(options, condition.word, 1, arena);
	const bool is_abbreviation = condition.kind == Condition::kAbbreviation;
	const bool has_key = !first.empty() && finds_stopwords(options) &&
						 (!has_accented_twins(options) || (is_abbreviation && is_in_capitals(first[0].source)));
	return {.key = has_key ? token_key(spelling_of_dropped(options, first[0].token)) : postings::kAnyTextKey,
			.weight = 0,
			.count = TextTerm::kOnce};
}

} /* namespace */

/* One way in which a text gains for a group. */
struct TextScorer::Share {
	double group_idf;
	uint32_t group, counter;
	double idf;
	TextTerm term;
};

TextScorer::TextScorer(const TextQuery &query, const filter::TextOptions &options, Arena arena)
	: terms_(query.terms), options_(&options), phrases_(options, arena)
{
	entries_.init(arena, 0);
	std::vector<Share> shares;
	for (uint32_t i = 0; i < terms_.size(); i++) {
		const WeightedToken &term = terms_[i];
		const uint32_t leader = term.variant_of.empty() ? i : term_of(query.terms, term.variant_of) - terms_.data();
		shares.push_back({terms_[leader].idf, leader, i, term.idf, {token_key(term.token), 0, term.token}});
	}
	for (const SynonymGroup &group : query.synonyms)
		add_synonyms(query, group, arena, shares);
	std::ranges::stable_sort(shares, {}, [](const Share &share) {
		return std::tuple(-share.group_idf, share.group, share.group != share.counter, share.counter);
	});
	rank_shares(query, shares, arena);
	const size_t counters = terms_.size() + entries_.size();
	counts_ = arena.allocate<uint32_t>(counters);
	std::fill_n(counts_, counters, 0);
	common_ = arena.allocate<uint32_t>(terms_.size());
}

/* An entry takes the place of each typed word. Only the most frequent one is discounted, so that an entry is worth less
 * than all words, and more than some of them. */
void TextScorer::add_synonyms(const TextQuery &query, const SynonymGroup &group, Arena arena,
							  std::vector<Share> &shares)
{
	const auto own_group = static_cast<uint32_t>(terms_.size() + entries_.size());
	const auto idf_of = [&](std::string_view word) { return term_of(query.terms, word)->idf; };
	const auto most_frequent = std::ranges::min_element(group.words, {}, idf_of);
	if (!group.typed.empty())
		shares.push_back(add_entry({group.typed, {}}, arena, {group.idf, own_group, 0, group.idf, {}}));
	for (const SynonymEntry &entry : group.entries) {
		Share share = add_entry(entry, arena, {group.idf, own_group, 0, kVariantWeight * group.idf, {}});
		if (group.words.empty())
			shares.push_back(share);
		for (const std::string_view word : group.words) {
			share.group = term_of(query.terms, word) - terms_.data();
			share.group_idf = share.idf = idf_of(word);
			if (word == *most_frequent)
				share.idf = kVariantWeight * std::min(share.idf, group.idf);
			shares.push_back(share);
		}
	}
}

TextScorer::Share TextScorer::add_entry(const SynonymEntry &entry, Arena arena, Share share)
{
	const Condition condition = entry_condition(*options_, entry.text);
	share.counter = static_cast<uint32_t>(terms_.size() + entries_.size());
	share.term = term_for_entry(*options_, entry, arena);
	entries_.push_back(condition);
	if (condition.kind != Condition::kSign)
		phrases_.add(condition, share.counter);
	return share;
}

void TextScorer::rank_shares(const TextQuery &query, std::span<const Share> shares, Arena arena)
{
	const double k = std::min(query.k, kGreatestK), b = query.avg_len > 0 ? query.b : 0;
	auto *weighted = arena.allocate<TextTerm>(shares.size());
	places_ = arena.allocate<Place>(shares.size());
	ranks_ = arena.allocate<uint32_t>(terms_.size());
	found_ranks_ = arena.allocate<uint32_t>(shares.size());
	entry_ranks_.init(arena, 0);
	for (uint32_t rank = 0; rank < shares.size(); rank++) {
		const Share &share = shares[rank];
		weighted[rank] = share.term;
		weighted[rank].weight = static_cast<float>(share.idf * (k + 1));
		weighted[rank].is_variant = rank > 0 && shares[rank - 1].group == share.group;
		places_[rank] = {share.group, share.counter};
		if (share.counter < terms_.size())
			ranks_[share.counter] = rank;
		else
			entry_ranks_.push_back(rank);
	}
	scoring_ = {{weighted, shares.size()},
				static_cast<float>(k * (1 - b)),
				static_cast<float>(b > 0 ? k * b / query.avg_len : 0)};
	keys_ = distinct_keys(scoring_.terms, arena);
}

void TextScorer::begin_text() noexcept
{
	for (const uint32_t term : common_terms())
		counts_[term] = 0;
	std::fill_n(counts_ + terms_.size(), entries_.size(), 0);
	common_count_ = length_ = 0;
	begin_field();
}

void TextScorer::add(std::string_view step, uint32_t weight)
{
	for_each_token(*options_, step, filter::TextSide::kDocument, [this, weight](std::string_view token) {
		add_token(token, weight);
		return true;
	});
	if (!entries_.empty())
		count_entries(step, weight);
}

void TextScorer::add_token(std::string_view token, uint32_t weight) noexcept
{
	length_ = std::min(length_ + weight, postings::kGreatestLength);
	const auto found = std::ranges::lower_bound(terms_, token, is_shorter_or_less, &WeightedToken::token);
	if (found == terms_.end() || found->token != token)
		return;
	const auto term = static_cast<uint32_t>(found - terms_.begin());
	if (counts_[term] == 0)
		common_[common_count_++] = term;
	counts_[term] = std::min(counts_[term] + weight, postings::kGreatestLength);
}

void TextScorer::count_entries(std::string_view step, uint32_t weight)
{
	for (uint32_t i = 0; i < entries_.size(); i++)
		if (entries_[i].kind == Condition::kSign && find_bytes(entries_[i], step) != std::string_view::npos)
			counts_[terms_.size() + i] = 1;
	const auto count = [this, weight](uint32_t counter, uint32_t) {
		counts_[counter] = std::min(counts_[counter] + weight, postings::kGreatestLength);
	};
	if (phrases_.size() > 0 && phrases_.may_find_in(step))
		for_each_written_word(*options_, step, phrases_.needs_whole_words(), [&](const WrittenWord &word) {
			phrases_.advance(word, count);
			return true;
		});
}

float TextScorer::score() noexcept
{
	uint32_t *end = std::ranges::transform(common_terms(), found_ranks_, [this](uint32_t i) { return ranks_[i]; }).out;
	end = std::ranges::copy_if(entry_ranks_, end, [this](uint32_t rank) {
			  const bool has_key = length_ > 0 || scoring_.terms[rank].key != postings::kAnyTextKey;
			  return has_key && counts_[places_[rank].counter] > 0;
		  }).out;
	std::sort(found_ranks_, end);
	const float norm = scoring_.norm(length_);
	float sum = 0, best = 0;
	uint32_t group = UINT32_MAX;
	for (const uint32_t rank : std::span(found_ranks_, end)) {
		if (std::exchange(group, places_[rank].group) != places_[rank].group)
			sum += std::exchange(best, 0);
		const TextTerm &term = scoring_.terms[rank];
		const float count = term.count == TextTerm::kOnce ? 1 : static_cast<float>(counts_[places_[rank].counter]);
		best = std::max(best, postings::TextScoring::term_score(term.weight, count, norm));
	}
	return sum + best;
}

} /* namespace vecext::bm25 */
