/*
 * web_variants.cpp: the terms of a typed query, with the tokens that its words also stand for. See vecext/websearch.h.
 */
#include <algorithm>
#include <cmath>
#include <vector>

#include "core/bm25/synonym_entries.h"
#include "core/bm25/tokens.h"
#include "vecext/websearch.h"

namespace vecext::bm25 {

namespace {

void keep_distinct_terms(ArenaVector<WeightedToken> &terms)
{
	std::ranges::sort(terms, is_shorter_or_less, &WeightedToken::token);
	terms.resize(static_cast<uint32_t>(std::ranges::unique(terms, {}, &WeightedToken::token).begin() - terms.begin()));
}

/* False unless the condition asks for any of some tokens. */
bool list_alternatives(const Condition &condition, ArenaVector<WeightedToken> &tokens)
{
	if (condition.kind == Condition::kToken)
		tokens.push_back({condition.word, 1});
	const auto list = [&](const Condition &part) { return list_alternatives(part, tokens); };
	return condition.kind == Condition::kToken ||
		   (condition.kind == Condition::kAny && std::ranges::all_of(condition.parts(), list));
}

bool asks_for_any_term(const TextQuery &query, Arena arena)
{
	ArenaVector<WeightedToken> alternatives;
	alternatives.init(arena, 0);
	if (query.match == nullptr || !list_alternatives(*query.match, alternatives))
		return false;
	keep_distinct_terms(alternatives);
	return std::ranges::equal(query.terms, alternatives, {}, &WeightedToken::token, &WeightedToken::token);
}

using WordEntry = postings::WordSet::Entry;

/* Where a stemmer strips the beginnings of words, a prefix can stand for most of the vocabulary. */
constexpr size_t kMostStems = 1000;
/* A word is probably right, unless a guessed stem is so many times as frequent. */
constexpr uint64_t kGuessOdds = 10;

template <class Wanted>
std::span<const Condition> most_frequent(postings::WordSet &words, size_t count, Arena arena, Wanted wanted)
{
	const std::span<WordEntry> all = words.entries();
	const auto is_wanted = [&](const WordEntry &entry) { return wanted(words.spelling(entry), entry.count); };
	const std::span<WordEntry> among(all.begin(), std::ranges::partition(all, is_wanted).begin());
	const std::span<WordEntry> best = among.first(std::min(among.size(), count));
	std::ranges::partial_sort(among, best.end(), [&](const WordEntry &a, const WordEntry &b) {
		return a.count != b.count ? a.count > b.count : words.spelling(a) < words.spelling(b);
	});
	auto *tokens = arena.allocate<Condition>(best.size());
	std::ranges::transform(
		best, tokens, [&](const WordEntry &entry) { return token_condition(copy_to(arena, words.spelling(entry))); });
	return {tokens, best.size()};
}

} /* namespace */

postings::WordFilter OpenWord::filter() const
{
	if (typos != nullptr)
		return typos->filter();
	return {typed, [](const void *, std::string_view) { return true; }, nullptr, inflections};
}

bool WebQuery::choose(OpenWord &word, postings::WordSet &found)
{
	if (word.typos != nullptr) {
		word.typos->check_memory();
		if (found.entries().empty() && word.typos->widen())
			return false;
	}
	const auto own =
		std::ranges::find(found.entries(), word.token, [&](const WordEntry &entry) { return found.spelling(entry); });
	word.is_indexed = own != found.entries().end();
	const uint64_t least_for_guess = word.is_indexed && word.typos != nullptr ? kGuessOdds * own->count : 0;
	word.variants = most_frequent(found, kMostVariants, arena_, [&](std::string_view token, uint64_t count) {
		return token != word.token && (count >= least_for_guess || !word.typos->is_guessed(token));
	});
	if (!word.inflections.empty())
		word.stems = most_frequent(found, kMostStems, arena_, [&](std::string_view stem, uint64_t) {
			return !stem.starts_with(word.typed) && stem != word.token;
		});
	return true;
}

Status WebQuery::finish(TextQuery *query)
{
	sort_synonyms();
	/* In "the WHO", the article is not meant. */
	has_only_stopwords_ = has_only_stopwords_ && std::ranges::none_of(synonyms_, [this](const Synonym &synonym) {
							  return !synonym.tokenless.empty() &&
									 !items_[synonym.first_item + synonym.items - 1].is_prefix &&
									 entry_condition(*tokens_, synonym.tokenless).kind == Condition::kAbbreviation;
						  });
	if (has_only_stopwords_ || !open_.empty() || !synonyms_.empty())
		if (Status status = build(); !status.is_ok())
			return status;
	keep_distinct_terms(typed_);
	ArenaVector<WeightedToken> terms;
	terms.init(arena_, typed_.size());
	for (const WeightedToken &term : typed_)
		terms.push_back(term);
	const auto add = [&](std::string_view token) {
		if (terms.size() < kMaxQueryTerms && term_of({typed_.begin(), typed_.size()}, token) == nullptr)
			terms.push_back({token, 1});
	};
	for (const Variant &variant : variants_) {
		add(variant.typed);
		add(variant.found);
	}
	/* These are only counted. weigh() removes them again. */
	for (const SynonymGroup &group : groups_)
		for (const SynonymEntry &entry : group.entries)
			std::ranges::for_each(tokens_of_entry(*tokens_, entry.text, arena_), add);
	keep_distinct_terms(terms);
	query->terms = {terms.begin(), terms.size()};
	query->match = match_;
	return Status::ok();
}

/* A token is the variant of the first word that claims it, and of none if it was typed itself. */
void WebQuery::weigh(TextQuery *query)
{
	const std::span<WeightedToken> terms = query->terms;
	weigh_synonyms(terms);
	query->synonyms = {groups_.begin(), groups_.size()};
	std::vector<bool> is_typed(terms.size());
	for (size_t i = 0; i < terms.size(); i++)
		is_typed[i] = term_of({typed_.begin(), typed_.size()}, terms[i].token) != nullptr;
	for (const Variant &variant : variants_)
		if (const WeightedToken *term = term_of(terms, variant.typed))
			is_typed[term - terms.data()] = true; /* a prefix may be no token */
	for (const Variant &variant : variants_) {
		/* The limit of terms may have left either out. */
		WeightedToken *found = term_of(terms, variant.found);
		if (found != nullptr && term_of(terms, variant.typed) != nullptr && !is_typed[found - terms.data()] &&
			found->variant_of.empty())
			found->variant_of = variant.typed;
	}
	size_t kept = 0;
	for (size_t i = 0; i < terms.size(); i++)
		if (is_typed[i] || !terms[i].variant_of.empty())
			terms[kept++] = terms[i];
	query->terms = terms.first(kept);
	discount_variants(query->terms);
	if (asks_for_any_term(*query, arena_))
		query->match = nullptr;
}

/* An entry is about as frequent as its rarest token, and a group as its most frequent entry or word. */
void WebQuery::weigh_synonyms(std::span<WeightedToken> terms)
{
	const auto idf_of = [terms](std::string_view token) {
		const WeightedToken *term = term_of(terms, token);
		return term != nullptr ? term->idf : 1;
	};
	for (SynonymGroup &group : groups_) {
		double least = HUGE_VAL;
		for (const std::string_view word : group.words)
			least = std::min(least, idf_of(word));
		for (SynonymEntry &entry : group.entries)
			if (const auto tokens = tokens_of_entry(*tokens_, entry.text, arena_); !tokens.empty()) {
				entry.rarest = std::ranges::max(tokens, {}, idf_of);
				least = std::min(least, idf_of(entry.rarest));
			}
		group.idf = std::isinf(least) ? 1 : least;
	}
}

} /* namespace vecext::bm25 */
