/*
 * web_synonyms.cpp: finds the entries of a table of synonyms among the typed words. See vecext/websearch.h.
 *
 * An entry must equal one or more whole items. Stems are compared, and so are stopwords and signs.
 */
#include <algorithm>
#include <tuple>

#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"
#include "vecext/websearch.h"

namespace vecext::bm25 {

namespace {

constexpr uint32_t kMostKeyWords = 64;
/* A longer entry is ignored. */
constexpr size_t kMostEntryBytes = 256;

bool is_same_word(const WrittenWord &a, const WrittenWord &b)
{
	return a.token == b.token && a.is_dropped == b.is_dropped && a.signs == b.signs && a.has_minus == b.has_minus;
}

/* The entries that can become synonyms: one more than a word can have, because it may be among them. */
SynonymRow first_entries(const SynonymRow &row, Arena arena)
{
	const auto copy = [arena](std::span<const std::string_view> list) {
		const size_t count = std::min<size_t>(list.size(), kMostVariants + 1);
		const std::span copies(arena.allocate<std::string_view>(count), count);
		for (size_t i = 0; i < copies.size(); i++)
			copies[i] = list[i].size() <= kMostEntryBytes ? copy_to(arena, list[i]) : "";
		return copies;
	};
	return {copy(row.words), copy(row.also_finds)};
}

} /* namespace */

std::span<WeightedToken> WebQuery::synonym_keys()
{
	key_words_.clear();
	ArenaVector<WeightedToken> keys;
	keys.init(arena_, 0);
	for (uint32_t i = 0; i < items_.size() && key_words_.size() < kMostKeyWords; i++) {
		if (items_[i].is_quoted || items_[i].is_excluded || items_[i].text.size() > kMostEntryBytes)
			continue;
		for (const WrittenWord &word : written_words(*tokens_, items_[i].text, UINT32_MAX, arena_)) {
			key_words_.push_back({word, i});
			if (!word.is_dropped)
				keys.push_back({word.token, 1});
		}
	}
	std::ranges::sort(keys, is_shorter_or_less, &WeightedToken::token);
	return {keys.begin(), std::ranges::unique(keys, {}, &WeightedToken::token).begin()};
}

void WebQuery::add_synonyms(const SynonymRow &row, Arena scratch)
{
	constexpr uint32_t kMostMatches = 2 * kMostKeyWords; /* more come only from a row that repeats itself */
	SynonymRow kept = {};
	uint32_t matches = 0;
	for (size_t entry = 0; entry < row.words.size() && matches < kMostMatches; entry++) {
		if (row.words[entry].size() > kMostEntryBytes)
			continue;
		const std::span<const WrittenWord> words = written_words(*tokens_, row.words[entry], UINT32_MAX, scratch);
		if (std::ranges::all_of(words, &WrittenWord::is_dropped))
			continue;
		for (uint32_t first = 0; first + words.size() <= key_words_.size(); first++) {
			if (!std::ranges::equal(words, std::span(&key_words_[first], words.size()), is_same_word, {},
									&KeyWord::word))
				continue;
			matches++;
			kept = kept.words.empty() ? first_entries(row, arena_) : kept;
			add_synonyms_of(first, static_cast<uint32_t>(words.size()), kept, entry);
		}
	}
}

void WebQuery::add_synonyms_of(uint32_t first_word, uint32_t words, const SynonymRow &row, size_t entry)
{
	const uint32_t end = first_word + words, first = key_words_[first_word].item, last = key_words_[end - 1].item;
	const bool cuts_an_item = (first_word > 0 && key_words_[first_word - 1].item == first) ||
							  (end < key_words_.size() && key_words_[end].item == last);
	const auto interrupts = [&](const Item &item) {
		return item.is_quoted || item.is_excluded || (first < last && (item.follows_or || item.precedes_or));
	};
	if (cuts_an_item || std::any_of(&items_[first], &items_[last] + 1, interrupts))
		return;
	for (size_t i = 0; i < row.words.size() + row.also_finds.size(); i++) {
		const std::string_view text = i < row.words.size() ? row.words[i] : row.also_finds[i - row.words.size()];
		if (!text.empty() && (i != entry || i >= row.words.size()))
			synonyms_.push_back({first, last - first + 1, text});
	}
	/* Many rows can have one word. */
	if (synonyms_.size() > kMostKeyWords * kMostVariants * 2)
		sort_synonyms();
}

/* Only the longest entries that begin at an item count. */
void WebQuery::sort_synonyms()
{
	const auto order = [](const Synonym &synonym) {
		return std::tuple(synonym.first_item, ~synonym.items, synonym.text);
	};
	std::ranges::sort(synonyms_, {}, order);
	uint32_t kept = 0;
	for (uint32_t i = 0, first = 0; i < synonyms_.size(); i++) {
		const Synonym synonym = synonyms_[i];
		first = kept > 0 && synonyms_[first].first_item == synonym.first_item ? first : kept;
		if (first == kept || (synonym.items == synonyms_[first].items && kept - first < kMostVariants &&
							  synonym.text != synonyms_[kept - 1].text))
			synonyms_[kept++] = synonym;
	}
	synonyms_.resize(kept);
}

} /* namespace vecext::bm25 */
