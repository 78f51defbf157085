/*
 * web_synonyms.cpp: finds the entries of a table of synonyms among the typed words. See vecext/websearch.h.
 *
 * An entry must equal one or more whole items. Stems are compared, and so are stopwords and signs.
 *
 * Among other words, one stopword in small letters is just a stopword. It has no synonyms, because it is not required.
 */
#include <algorithm>
#include <tuple>

#include "core/bm25/synonym_entries.h"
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

/* Without a token, only the capitals tell WHO from "who". */
bool is_same_stopword(const WrittenWord &entry, const WrittenWord &typed)
{
	return is_same_word(entry, typed) && (!is_in_capitals(entry.source) || is_in_capitals(typed.source));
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

SynonymKeys WebQuery::synonym_keys()
{
	key_words_.clear();
	sign_items_.clear();
	ArenaVector<std::string_view> signs;
	signs.init(arena_, 0);
	for (uint32_t i = 0; i < items_.size() && key_words_.size() + signs.size() < kMostKeyWords; i++) {
		if (items_[i].is_quoted || items_[i].is_excluded || items_[i].text.size() > kMostEntryBytes || add_key_words(i))
			continue;
		sign_items_.push_back(i);
		signs.push_back(items_[i].text);
	}
	const std::span<const Condition> keys = key_conditions();
	const Condition any = {.kind = Condition::kAny, .first = keys.data(), .count = static_cast<uint32_t>(keys.size())};
	return {keys.empty() ? nullptr : kept_in(arena_, any), {signs.begin(), signs.size()}};
}

/* False if the item has no word. */
bool WebQuery::add_key_words(uint32_t item)
{
	const std::span<const WrittenWord> words = written_words(*tokens_, items_[item].text, UINT32_MAX, arena_);
	for (const WrittenWord &word : words)
		key_words_.push_back({word, item});
	return !words.empty();
}

/* Many entries have some stopword, so each one that cannot be an entry alone is looked up with the next. */
std::span<const Condition> WebQuery::key_conditions()
{
	ArenaVector<Condition> keys;
	keys.init(arena_, 0);
	const std::span<const KeyWord> words(key_words_.begin(), key_words_.size());
	for (size_t i = 0; i < words.size(); i++) {
		const WrittenWord &word = words[i].word;
		if (!word.is_dropped)
			keys.push_back(token_condition(word.token));
		if (!word.is_dropped || !finds_stopwords(*tokens_) || i >= kMaxQueryTexts)
			continue;
		const size_t last = means_stopwords(words.subspan(i, 1)) ? i : i + 1;
		if (last == words.size() || !words[last].word.is_dropped)
			continue;
		const Item &from = items_[words[i].item], &to = items_[words[last].item];
		std::string text(from.text);
		if (&from != &to)
			text.append(" ").append(to.text);
		keys.push_back({.kind = Condition::kText, .word = copy_to(arena_, text)});
	}
	return {keys.begin(), keys.size()};
}

bool WebQuery::means_stopwords(std::span<const KeyWord> words) const
{
	const WrittenWord &first = words.front().word;
	return words.size() > 1 || items_.size() == 1 || !first.signs.empty() || is_in_capitals(first.source);
}

/* Calls found(first item, last item) wherever the entry was typed. */
template <class Found> void WebQuery::find_entry(std::string_view entry, Arena scratch, Found found) const
{
	const std::span<const WrittenWord> words = written_words(*tokens_, entry, UINT32_MAX, scratch);
	for (const uint32_t item : sign_items_)
		if (items_[item].text == entry)
			found(item, item);
	const bool has_token = !std::ranges::all_of(words, &WrittenWord::is_dropped);
	if (words.empty() || (!has_token && !finds_stopwords(*tokens_)))
		return;
	for (size_t first = 0, end = words.size(); end <= key_words_.size(); first++, end++) {
		const std::span<const KeyWord> typed(key_words_.begin() + first, words.size());
		const bool cuts_an_item = (first > 0 && key_words_[first - 1].item == typed.front().item) ||
								  (end < key_words_.size() && key_words_[end].item == typed.back().item);
		if (!cuts_an_item && (has_token || means_stopwords(typed)) &&
			std::ranges::equal(words, typed, has_token ? is_same_word : is_same_stopword, {}, &KeyWord::word))
			found(typed.front().item, typed.back().item);
	}
}

void WebQuery::add_synonyms(const SynonymRow &row, Arena scratch)
{
	constexpr uint32_t kMostMatches = 2 * kMostKeyWords; /* more come only from a row that repeats itself */
	SynonymRow kept = {};
	uint32_t matches = 0;
	for (size_t entry = 0; entry < row.words.size() && matches < kMostMatches; entry++) {
		const std::string_view text = row.words[entry];
		if (text.size() > kMostEntryBytes)
			continue;
		find_entry(text, scratch, [&](uint32_t first, uint32_t last) {
			matches++;
			kept = kept.words.empty() ? first_entries(row, arena_) : kept;
			const bool has_token = kind_of_entry(*tokens_, text) == EntryKind::kTokens;
			add_synonyms_of({first, last - first + 1, {}, has_token ? "" : copy_to(arena_, text)}, kept, entry);
		});
	}
}

void WebQuery::add_synonyms_of(Synonym typed, const SynonymRow &row, size_t entry)
{
	const auto interrupts = [&](const Item &item) {
		return item.is_quoted || item.is_excluded || (typed.items > 1 && (item.follows_or || item.precedes_or));
	};
	if (std::ranges::any_of(std::span(items_.begin() + typed.first_item, typed.items), interrupts))
		return;
	for (size_t i = 0; i < row.words.size() + row.also_finds.size(); i++) {
		typed.text = i < row.words.size() ? row.words[i] : row.also_finds[i - row.words.size()];
		if (!typed.text.empty() && (i != entry || i >= row.words.size()))
			synonyms_.push_back(typed);
	}
	/* Many rows can have one word. */
	if (synonyms_.size() > kMostKeyWords * kMostVariants * 2)
		sort_synonyms();
}

/* Only the longest entries that begin at an item count. */
void WebQuery::sort_synonyms()
{
	const auto order = [](const Synonym &synonym) {
		return std::tuple(synonym.first_item, ~synonym.items, synonym.text, synonym.tokenless);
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
