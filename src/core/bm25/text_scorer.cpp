/*
 * text_scorer.cpp: scores texts. See vecext/textquery.h.
 */
#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "core/bm25/tokens.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

/* A greater k gives the same scores in a float, but could overflow on the way. */
constexpr double kGreatestK = 1e15;

postings::VectorView distinct_keys(std::span<const postings::TextTerm> terms, Arena arena)
{
	auto *keys = arena.allocate<uint32_t>(terms.size());
	uint32_t *end = std::ranges::transform(terms, keys, &postings::TextTerm::key).out;
	std::sort(keys, end);
	const auto count = static_cast<uint32_t>(std::unique(keys, end) - keys);
	auto *values = arena.allocate<float>(count);
	std::fill_n(values, count, 1);
	return {keys, values, count};
}

} /* namespace */

TextScorer::TextScorer(const TextQuery &query, const filter::TextOptions &options, Arena arena)
	: terms_(query.terms), options_(&options), ranks_(arena.allocate<uint32_t>(terms_.size())),
	  counts_(arena.allocate<uint32_t>(terms_.size())), common_(arena.allocate<uint32_t>(terms_.size()))
{
	const double k = std::min(query.k, kGreatestK), b = query.avg_len > 0 ? query.b : 0;
	const std::span order(common_, terms_.size());
	std::iota(order.begin(), order.end(), 0);
	uint32_t *const leaders = counts_; /* not yet in use */
	for (const uint32_t i : order)
		leaders[i] = terms_[i].variant_of.empty() ? i : term_of(query.terms, terms_[i].variant_of) - terms_.data();
	std::ranges::sort(order, {},
					  [&](uint32_t i) { return std::tuple(-terms_[leaders[i]].idf, leaders[i], leaders[i] != i, i); });
	auto *weighted = arena.allocate<postings::TextTerm>(terms_.size());
	for (uint32_t rank = 0; rank < terms_.size(); rank++) {
		const WeightedToken &term = terms_[order[rank]];
		weighted[rank] = {token_key(term.token), static_cast<float>(term.idf * (k + 1)), term.token,
						  !term.variant_of.empty()};
		ranks_[order[rank]] = rank;
	}
	scoring_ = {{weighted, terms_.size()},
				static_cast<float>(k * (1 - b)),
				static_cast<float>(b > 0 ? k * b / query.avg_len : 0)};
	keys_ = distinct_keys(scoring_.terms, arena);
	std::fill_n(counts_, terms_.size(), 0);
}

void TextScorer::begin_text() noexcept
{
	for (const uint32_t term : common_terms())
		counts_[term] = 0;
	common_count_ = length_ = 0;
}

void TextScorer::add(std::string_view step, uint32_t weight)
{
	for_each_token(*options_, step, filter::TextSide::kDocument, [this, weight](std::string_view token) {
		add_token(token, weight);
		return true;
	});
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

float TextScorer::score() noexcept
{
	std::sort(common_, common_ + common_count_, [this](uint32_t i, uint32_t j) { return ranks_[i] < ranks_[j]; });
	const float norm = scoring_.norm(length_);
	float sum = 0, best = 0;
	std::string_view group;
	for (const uint32_t term : common_terms()) {
		const std::string_view leader = terms_[term].variant_of.empty() ? terms_[term].token : terms_[term].variant_of;
		if (std::exchange(group, leader) != leader)
			sum += std::exchange(best, 0);
		const float weight = scoring_.terms[ranks_[term]].weight;
		best = std::max(best, postings::TextScoring::term_score(weight, static_cast<float>(counts_[term]), norm));
	}
	return sum + best;
}

} /* namespace vecext::bm25 */
