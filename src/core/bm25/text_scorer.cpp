/*
 * text_scorer.cpp: scores texts, and turns them into the vectors of an index. See vecext/textquery.h.
 */
#include <algorithm>
#include <numeric>

#include <murmurhash.h>

#include "core/bm25/tokens.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

/* A greater k gives the same scores in a float, but could overflow on the way. */
constexpr double kGreatestK = 1e15;

uint32_t hash_bytes_of(std::string_view bytes, uint32_t seed)
{
	uint32_t hash = 0;
	lmmh_x86_32(bytes.data(), static_cast<unsigned>(bytes.size()), seed, &hash);
	return hash;
}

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

Status too_many_terms()
{
	return Status::error(ErrorKind::kLimitExceeded, "a text in an index cannot have more than %u distinct tokens",
						 postings::kMaxTextTerms)
		.hint("Split the text into passages.");
}

} /* namespace */

/* Only the ends of a long token count, or hashing all prefixes of a word would take quadratic time. */
uint32_t token_key(std::string_view token) noexcept
{
	constexpr size_t kEndBytes = 128;
	uint32_t hash = hash_bytes_of(token.substr(0, kEndBytes), static_cast<uint32_t>(token.size()));
	if (token.size() > kEndBytes)
		hash = hash_bytes_of(token.substr(token.size() - kEndBytes), hash);
	return std::max(hash, postings::kLengthKeys);
}

TextScorer::TextScorer(const TextQuery &query, const filter::TextOptions &options, Arena arena)
	: terms_(query.terms), options_(&options), ranks_(arena.allocate<uint32_t>(terms_.size())),
	  counts_(arena.allocate<uint32_t>(terms_.size())), common_(arena.allocate<uint32_t>(terms_.size()))
{
	const double k = std::min(query.k, kGreatestK), b = query.avg_len > 0 ? query.b : 0;
	const std::span order(common_, terms_.size());
	std::iota(order.begin(), order.end(), 0);
	std::ranges::sort(order, [this](uint32_t i, uint32_t j) {
		return terms_[i].idf != terms_[j].idf ? terms_[i].idf > terms_[j].idf : i < j;
	});
	auto *weighted = arena.allocate<postings::TextTerm>(terms_.size());
	for (uint32_t rank = 0; rank < terms_.size(); rank++) {
		const WeightedToken &term = terms_[order[rank]];
		weighted[rank] = {token_key(term.token), static_cast<float>(term.idf * (k + 1))};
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

void TextScorer::add(std::string_view step)
{
	for_each_token(*options_, step, filter::TextSide::kDocument, [this](std::string_view token) {
		add_token(token);
		return true;
	});
}

void TextScorer::add_token(std::string_view token) noexcept
{
	length_++;
	const auto found = std::ranges::lower_bound(terms_, token, is_shorter_or_less, &WeightedToken::token);
	const auto term = static_cast<uint32_t>(found - terms_.begin());
	if (found != terms_.end() && found->token == token && counts_[term]++ == 0)
		common_[common_count_++] = term;
}

float TextScorer::score() noexcept
{
	std::sort(common_, common_ + common_count_, [this](uint32_t i, uint32_t j) { return ranks_[i] < ranks_[j]; });
	const float norm = scoring_.norm(length_);
	float sum = 0;
	for (const uint32_t term : common_terms())
		sum += postings::TextScoring::term_score(scoring_.terms[ranks_[term]].weight, static_cast<float>(counts_[term]),
												 norm);
	return sum;
}

TextVector::TextVector(const filter::TextOptions &options, Arena arena) noexcept
	: options_(&options), arena_(arena), counts_(arena, postings::kMaxTextTerms)
{
}

Status TextVector::add(std::string_view step)
{
	const auto add = [this](std::string_view token) { return counts_.add(token_key(token)); };
	return for_each_token(*options_, step, filter::TextSide::kDocument, add) ? Status::ok() : too_many_terms();
}

Status TextVector::finish(postings::VectorView *vector)
{
	if (!counts_.merge())
		return too_many_terms();
	const size_t most = postings::kLengthKeys + counts_.terms().size();
	auto *keys = arena_.allocate<uint32_t>(most);
	auto *values = arena_.allocate<float>(most);
	uint32_t count = postings::write_length(static_cast<uint32_t>(counts_.length()), keys, values);
	for (const TermCounts::Term term : counts_.terms()) {
		keys[count] = term.index;
		values[count++] = static_cast<float>(std::min(term.count, postings::kGreatestCount));
	}
	*vector = {keys, values, count};
	return Status::ok();
}

} /* namespace vecext::bm25 */
