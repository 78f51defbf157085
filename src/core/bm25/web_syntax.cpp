/*
 * web_syntax.cpp: turns the items of a typed text into a condition. See vecext/websearch.h.
 *
 * The first build lists the open words. If the index or the synonyms had anything to add, a second one uses that.
 */
#include <algorithm>

#include "core/bm25/synonym_entries.h"
#include "core/bm25/tokens.h"
#include "core/bm25/web_items.h"
#include "core/bm25/written_words.h"
#include "core/embed/words.h"
#include "core/filter/text_spaced.h"
#include "vecext/websearch.h"

namespace vecext::bm25 {

namespace {

using Conditions = ArenaVector<Condition>;
using filter::TextSide;

/* For prefixes, and again for typos. Each takes a walk over a part of the vocabulary. */
constexpr uint32_t kMostOpenWords = 32;
/* Further compounds and synonyms only need their tokens, in any order. */
constexpr uint32_t kMostImpliedPhrases = 64;
/* A token may be cut three times: to score, to match, and to be the original of a variant. */
constexpr uint32_t kMostCutTokens = 3 * kMaxQueryTerms;
/* The prefixes of a long word take quadratic space. */
constexpr size_t kMostCutBytes = 16 * kMaxQueryBytes;

/* Of an item that is also tried as a substring, or with other cuts than the dictionary's. */
constexpr size_t kLongestRecutBytes = 1000;

void add_joined(Condition::Kind kind, const Conditions &parts, Conditions &list)
{
	if (!parts.empty())
		list.push_back(parts.size() == 1 ? parts[0]
										 : Condition{.kind = kind, .first = parts.begin(), .count = parts.size()});
}

void add_each(std::span<const Condition> parts, Conditions &list)
{
	for (const Condition &part : parts)
		list.push_back(part);
}

std::span<const Condition> span_of(const Conditions &list)
{
	return {list.begin(), list.size()};
}

std::span<const std::string_view> stopwords_in(const filter::TextOptions &options)
{
	return {options.stopwords, options.n_stopwords};
}

bool begins_a_stopword(const filter::TextOptions &options, std::string_view prefix)
{
	const auto found = std::ranges::lower_bound(stopwords_in(options), prefix);
	return found != stopwords_in(options).end() && found->starts_with(prefix);
}

/* Of the one that has this word, or else the word's own start. */
const char *start_of_compound(const filter::TextOptions &options, std::string_view text, const char *word)
{
	std::string_view compound = find_compound(options, text);
	while (!compound.empty() && compound.data() + compound.size() <= word)
		compound = find_compound(options, text.substr(compound.data() + compound.size() - text.data()));
	return compound.empty() ? word : std::min(compound.data(), word);
}

/* Whether each match has one of some leaves that pass the test. With these, an index can list the candidates. */
bool demands(const Condition &condition, bool (*test)(const Condition &leaf))
{
	const auto is_demanded = [test](const Condition &part) { return demands(part, test); };
	if (condition.kind == Condition::kAll)
		return std::ranges::any_of(condition.parts(), is_demanded);
	if (condition.kind == Condition::kAny)
		return std::ranges::all_of(condition.parts(), is_demanded);
	return condition.kind != Condition::kNot && test(condition);
}

bool is_of_tokens(const Condition &leaf)
{
	return !leaf.is_as_written();
}

bool is_no_sign(const Condition &leaf)
{
	return leaf.kind != Condition::kSign;
}

bool has_dictionary(const filter::TextOptions &options)
{
	using filter::Tokenizer;
	return options.version == 1 ? options.tokenizer == Tokenizer::kMultilingual
								: options.tokenizer != Tokenizer::kWhitespace && options.tokenizer != Tokenizer::kCode;
}

bool is_katakana_word(std::string_view text)
{
	for (bool is_first = true; !text.empty(); is_first = false)
		if (const char32_t c = take_character(text); (c < U'ァ' || c > U'ヺ') && (is_first || c != U'ー'))
			return false;
	return true;
}

/* The last word of a prefix is unfinished, so it is no stopword and has no stem. */
struct Unfinished {
	std::string word;
	std::string_view before, source;
	bool may_be_dropped = false; /* once it is finished */
	std::string_view run;        /* the adjoining words up to `source`, if a dictionary has cut them */

	Unfinished(const filter::TextOptions &options, std::string_view text)
	{
		filter::TextOptions literal = options;
		literal.stemmer = nullptr;
		literal.n_stopwords = literal.min_length = 0;
		std::string_view current;
		auto keep = [&](std::string_view token) {
			std::string_view rest = current;
			const char32_t first = rest.empty() ? 0 : take_character(rest);
			const bool goes_on = !run.empty() && run.data() + run.size() >= current.data();
			const bool is_cut = filter::is_cut_by_dictionary(first) || (goes_on && (first == U'ー' || first == U'ｰ'));
			run =
				is_cut ? std::string_view(goes_on ? run.data() : current.data(), current.data() + current.size()) : "";
			word = as_prefix(token);
			source = current;
			return false;
		};
		const auto visit = [](void *context, std::string_view token) {
			return (*static_cast<decltype(keep) *>(context))(token);
		};
		filter::visit_tokens(literal, text, TextSide::kQuery, {visit, &keep, &current});
		if (word.empty())
			return;
		before = {text.data(), source.data()};
		size_t characters = 0;
		for (std::string_view rest = word; !rest.empty(); characters++)
			take_character(rest);
		std::string accented(source); /* from version 2 on, stopwords are known before folding */
		filter::normalize_word(options, &accented);
		may_be_dropped =
			has_spaced_word(word) &&
			(characters < options.min_length || begins_a_stopword(options, word) ||
			 begins_a_stopword(options, accented) || (follows_apostrophe() && begins_a_stopword(options, "'" + word)));
	}

	bool follows_apostrophe() const { return filter::final_apostrophe(before) > 0; }
};

} /* namespace */

class WebQuery::Builder {
public:
	explicit Builder(WebQuery &query) : query_(query), tokens_(*query.tokens_), arena_(query.arena_) {}

	Status build();
	/* Whether something that is not excluded needs a token, and whether something has lost a stopword. */
	bool needs_a_token = false, lost_a_word = false;
	/* Whether it may ask for stopwords that have no token beside them, and whether it did. */
	bool takes_stopwords = true, took_stopwords = false;
	bool takes_signs = true, took_signs = false; /* the same for synonyms that are signs */
	bool corrects_to_stopwords = false;

private:
	Status check_limits() const;
	uint32_t add_with_synonyms(uint32_t first, Conditions &group);
	void add_entry(std::string_view entry, EntryKind kind, Conditions &any);
	void score_synonyms(std::span<const Synonym> synonyms, SynonymGroup group);
	void add_item(const Item &item, Conditions &group);
	void add_unquoted(const Item &item, Conditions &parts);
	void add_compound(const Item &item, std::string_view text, Conditions &parts);
	void add_words(const Item &item, std::string_view text, Conditions &parts);
	void add_stopwords(std::string_view text, Conditions &parts);
	void add_corrections(const Item &item, const OpenWord &word, Conditions &parts);
	void add_phrase(std::string_view text, Conditions &group);
	void add_implied_phrase(std::string_view text, Conditions &group);
	void add_prefix(const Item &item, Conditions &group);
	bool takes_substring(std::string_view run, size_t least_characters) const;
	void add_other_cuts(const Item &item, Unfinished last, Conditions &any);
	void add_completions(const Item &item, const Unfinished &last, Conditions &any);
	void add_text(std::string_view text, Conditions &group, Condition::Kind kind = Condition::kText);
	void add_tokenless(std::string_view text, Conditions &group, Condition::Kind kind = Condition::kText);
	void add_variants(std::string_view token, std::span<const Condition> variants);
	std::span<const std::string_view> typed_since(uint32_t first) const;
	bool loses_something(std::string_view text) const;
	bool has_mistyped_word(std::string_view text);
	const OpenWord *open(OpenWord word, bool is_prefix);
	template <class Use> void for_each_word(std::string_view text, TextSide side, Use use);
	Conditions cut(std::string_view text, TextSide side);
	Conditions new_list() const;
	bool needs_all(const Item &item) const { return query_.options_.all_words || item.is_excluded; }

	WebQuery &query_;
	const filter::TextOptions &tokens_;
	Arena arena_;
	uint32_t cut_tokens_ = 0, patterns_ = 0, texts_ = 0;
	uint32_t opened_prefixes_ = 0, opened_words_ = 0, scored_entries_ = 0;
	size_t cut_bytes_ = 0;
};

WebQuery::WebQuery(const filter::TextOptions &tokens, WebOptions options, Arena arena) noexcept
	: tokens_(&tokens), options_(options), arena_(arena)
{
	items_.init(arena, 0);
	key_words_.init(arena, 0);
	sign_items_.init(arena, 0);
	synonyms_.init(arena, 0);
	open_.init(arena, 0);
	typed_.init(arena, 0);
	variants_.init(arena, 0);
	groups_.init(arena, 0);
}

/* Someone who types only stopwords means them, as in "the who". */
Status WebQuery::parse(std::string_view text)
{
	if (text.size() > kMaxQueryBytes)
		return too_many_bytes(text.size());
	read_items(text);
	Builder builder(*this);
	const Status status = builder.build();
	has_only_stopwords_ = !builder.needs_a_token && builder.lost_a_word;
	return status.is_ok() && builder.took_stopwords ? build() : status;
}

/* Without a required token, a guess at a mistyped stopword would match most texts. An index that lacks the stopwords would
 * have to read them all, so there none is asked for. No index has signs. */
Status WebQuery::build()
{
	Builder builder(*this);
	builder.corrects_to_stopwords = options_.all_words;
	const Status status = builder.build();
	if (!status.is_ok() || !(builder.took_stopwords || builder.took_signs) ||
		(match_ != nullptr && demands(*match_, is_of_tokens)))
		return status;
	Builder again(*this);
	again.takes_stopwords = indexes_all_words(*tokens_);
	again.takes_signs = again.takes_stopwords && match_ != nullptr && demands(*match_, is_no_sign);
	return again.build();
}

/* A group is one item, or several with OR between them. */
Status WebQuery::Builder::build()
{
	query_.typed_.clear();
	query_.variants_.clear();
	query_.groups_.clear();
	Conditions required = new_list(), optional = new_list(), group = new_list();
	bool is_strict = true, is_wanted = false, requires_words = false;
	for (uint32_t i = 0; i < query_.items_.size();) {
		const Item &item = query_.items_[i];
		const uint32_t before = group.size();
		i += add_with_synonyms(i, group);
		if (Status status = check_limits(); !status.is_ok())
			return status;
		is_strict = is_strict && (group.size() == before || item.is_quoted || item.is_excluded);
		is_wanted = is_wanted || (group.size() > before && !item.is_excluded);
		if (query_.items_[i - 1].precedes_or)
			continue;
		add_joined(Condition::kAny, group, is_strict || query_.options_.all_words ? required : optional);
		requires_words = requires_words || (is_strict && is_wanted);
		group = new_list();
		is_strict = true;
		is_wanted = false;
	}
	if (!requires_words)
		add_joined(Condition::kAny, optional, required);
	add_joined(Condition::kAll, required, group);
	query_.match_ = group.begin();
	return Status::ok();
}

Status WebQuery::Builder::check_limits() const
{
	if (cut_tokens_ > kMostCutTokens || query_.typed_.size() > kMaxQueryTerms)
		return too_many_tokens();
	if (cut_bytes_ > kMostCutBytes)
		return too_many_bytes(cut_bytes_);
	return patterns_ > kMaxQueryPatterns ? too_many_patterns() : Status::ok();
}

/* Returns the number of items that it took. If these demand nothing, their synonyms only add to the score. */
uint32_t WebQuery::Builder::add_with_synonyms(uint32_t first, Conditions &group)
{
	const auto synonyms = std::ranges::equal_range(query_.synonyms_, first, {}, &Synonym::first_item);
	if (synonyms.empty()) {
		add_item(query_.items_[first], group);
		return 1;
	}
	const uint32_t items = synonyms.front().items, typed_before = query_.typed_.size();
	/* Like any prefix, an unfinished stopword may be on its way to another word. */
	const std::string_view tokenless = query_.items_[first + items - 1].is_prefix ? "" : synonyms.front().tokenless;
	Conditions own = new_list(), any = new_list();
	if (tokenless.empty())
		for (uint32_t i = first; i < first + items; i++)
			add_item(query_.items_[i], own);
	else
		add_entry(tokenless, kind_of_entry(tokens_, tokenless), own);
	add_joined(query_.options_.all_words ? Condition::kAll : Condition::kAny, own, any);
	if (!own.empty() || !tokenless.empty())
		for (const Synonym &synonym : synonyms)
			add_entry(synonym.text, kind_of_entry(tokens_, synonym.text), any);
	add_joined(Condition::kAny, any, group);
	score_synonyms({synonyms.begin(), synonyms.end()},
				   {.words = typed_since(typed_before), .typed = tokenless, .entries = {}});
	return items;
}

void WebQuery::Builder::add_entry(std::string_view entry, EntryKind kind, Conditions &any)
{
	if (kind == EntryKind::kTokens)
		add_implied_phrase(entry, any);
	if (kind == EntryKind::kStopwords) {
		const Condition stopwords = entry_condition(tokens_, entry);
		add_text(stopwords.word, any, stopwords.kind);
	}
	took_signs = took_signs || kind == EntryKind::kSign;
	if (kind == EntryKind::kSign && takes_signs)
		add_text(entry, any, Condition::kSign);
}

/* One token for another is a plain variant, which an index scores without the text. */
void WebQuery::Builder::score_synonyms(std::span<const Synonym> synonyms, SynonymGroup group)
{
	const bool is_repeated = std::ranges::any_of(
		query_.groups_, [&](const SynonymGroup &other) { return !group.typed.empty() && other.typed == group.typed; });
	ArenaVector<SynonymEntry> entries;
	entries.init(arena_, 0);
	for (const Synonym &synonym : synonyms) {
		const EntryKind kind = kind_of_entry(tokens_, synonym.text);
		const Conditions found = cut(synonym.text, TextSide::kQueryForms);
		if (kind == EntryKind::kTokens && group.words.size() == 1 && found.size() == 1 &&
			!loses_something(synonym.text))
			add_variants(group.words[0], span_of(found));
		else if (kind != EntryKind::kIgnored && !is_repeated && scored_entries_ + entries.size() < kMaxQuerySynonyms)
			entries.push_back({synonym.text, {}});
	}
	scored_entries_ += entries.size();
	group.entries = {entries.begin(), entries.size()};
	if (!entries.empty())
		query_.groups_.push_back(group);
}

void WebQuery::Builder::add_item(const Item &item, Conditions &group)
{
	const bool needed_a_token = needs_a_token, had_lost_a_word = lost_a_word;
	Conditions parts = new_list();
	if (item.is_prefix)
		add_prefix(item, parts);
	else if (item.is_quoted)
		add_phrase(item.text, parts);
	else
		add_unquoted(item, parts);
	add_joined(needs_all(item) ? Condition::kAll : Condition::kAny, parts, group);
	/* The dictionary does not see ブラウザ in ウェブブラウザ. A shorter word would be found in too many others. */
	if (!parts.empty() && !item.is_excluded && !item.is_quoted && is_katakana_word(item.text) &&
		takes_substring(item.text, 4)) {
		Conditions any = new_list();
		any.push_back(group.back());
		group.pop_back();
		add_text(item.text, any, Condition::kSubstring);
		add_joined(Condition::kAny, any, group);
	}
	if (!item.is_excluded) {
		const std::string_view text =
			item.text.substr(0, item.is_prefix ? item.text.find_last_not_of('*') + 1 : item.text.size());
		for (const Condition &token : cut(text, TextSide::kQueryForms))
			query_.typed_.push_back({token.word, 1});
		needs_a_token = needs_a_token || (item.is_quoted && !parts.empty());
		return;
	}
	needs_a_token = needed_a_token;
	lost_a_word = had_lost_a_word;
	if (!parts.empty())
		group.back() = {.kind = Condition::kNot, .first = kept_in(arena_, group.back()), .count = 1};
}

void WebQuery::Builder::add_unquoted(const Item &item, Conditions &parts)
{
	for (std::string_view rest = item.text; !rest.empty() && check_limits().is_ok();) {
		const std::string_view compound = find_compound(tokens_, rest);
		add_words(item, {rest.data(), compound.data()}, parts);
		if (!compound.empty())
			add_compound(item, compound, parts);
		rest.remove_prefix(compound.data() + compound.size() - rest.data());
	}
}

/* Among other alternatives, hyphenated words are only words. A compound of stopwords is no alternative to other
 * words, like any stopword. */
void WebQuery::Builder::add_compound(const Item &item, std::string_view text, Conditions &parts)
{
	const bool has_token = !for_each_token(tokens_, text, TextSide::kQuery, [](std::string_view) { return false; });
	needs_a_token = needs_a_token || has_token;
	lost_a_word = lost_a_word || !has_token;
	const bool is_required = item.is_excluded || (needs_all(item) && !item.follows_or && !item.precedes_or);
	const bool is_one_of_many = !needs_all(item) && query_.items_.size() > 1;
	if (!item.is_excluded && is_hyphenated(text) &&
		(is_one_of_many || (query_.options_.typos && has_mistyped_word(text))))
		add_words(item, text, parts);
	else if (has_token || is_required || query_.has_only_stopwords_)
		add_implied_phrase(text, parts);
}

bool WebQuery::Builder::has_mistyped_word(std::string_view text)
{
	bool is_found = false;
	for_each_word(text, TextSide::kQuery, [&](std::string_view token, std::string_view whole) {
		const OpenWord *word = open({whole, token}, false);
		is_found = is_found || (word != nullptr && !word->is_indexed && !word->variants.empty());
	});
	return is_found;
}

void WebQuery::Builder::add_words(const Item &item, std::string_view text, Conditions &parts)
{
	/* `prefix` keeps the stopwords of a query, although the texts have lost theirs. */
	if (tokens_.tokenizer == filter::Tokenizer::kPrefix && query_.options_.all_words && !item.is_excluded &&
		!item.follows_or && !item.precedes_or && !query_.has_only_stopwords_ &&
		for_each_token(tokens_, text, TextSide::kDocument, [](std::string_view) { return false; })) {
		lost_a_word = true;
		return;
	}
	const uint32_t before = parts.size();
	const bool has_typos = query_.options_.typos && !item.is_excluded;
	const TextSide side = needs_all(item) ? TextSide::kQuery : TextSide::kQueryForms;
	for_each_word(text, side, [&](std::string_view token, std::string_view whole) {
		if (const OpenWord *word = has_typos ? open({whole, token}, false) : nullptr)
			add_corrections(item, *word, parts);
		else
			parts.push_back(token_condition(token));
	});
	if (parts.size() > before)
		needs_a_token = true;
	else if (!item.is_excluded)
		add_stopwords(text, parts);
}

void WebQuery::Builder::add_stopwords(std::string_view text, Conditions &parts)
{
	if (needs_a_token || tokens_.tokenizer == filter::Tokenizer::kPrefix || !has_spaced_word(text))
		return;
	lost_a_word = true;
	if (query_.has_only_stopwords_)
		add_tokenless(text, parts);
}

/* A mistyped stopword must not make all results vanish. Beside other words, the texts are asked for it. */
void WebQuery::Builder::add_corrections(const Item &item, const OpenWord &word, Conditions &parts)
{
	Conditions any = new_list();
	any.push_back(token_condition(word.token));
	add_each(word.variants, any);
	add_variants(word.token, word.variants);
	if (!word.is_indexed && corrects_to_stopwords && !item.follows_or && !item.precedes_or)
		for (const std::string_view stopword : stopwords_in(tokens_))
			if (word.typos->is_near(stopword))
				add_tokenless(stopword, any);
	add_joined(Condition::kAny, any, parts);
}

/* A phrase of Chinese is a row of characters. Their pairs leave an index far fewer candidates. */
void WebQuery::Builder::add_phrase(std::string_view text, Conditions &group)
{
	const Conditions tokens = cut(text, TextSide::kPhrase);
	Conditions all = new_list();
	if (tokens_.version > 1 && tokens_.tokenizer != filter::Tokenizer::kPrefix) {
		const Condition *next = tokens.begin();
		for (const Condition &token : cut(text, TextSide::kDocument))
			if (next != tokens.end() && token.word == next->word)
				next++;
			else if (next != tokens.end() && next != tokens.begin() && tokens_.tokenizer != filter::Tokenizer::kCode &&
					 token.word == std::string(next[-1].word).append(next->word))
				all.push_back(token);
	}
	const bool needs_text = texts_ < kMaxQueryTexts && loses_something(text);
	/* A text may have a token in the place of a stopword. */
	const size_t words =
		needs_text && has_accented_twins(tokens_) ? written_words(tokens_, text, kMostTextWords + 1, arena_).size() : 0;
	const bool may_have_gaps = words > tokens.size() && words <= kMostTextWords;
	/* Even for one token, a phrase lets the operator read a text only once. */
	const bool is_phrase =
		!may_have_gaps && (tokens.size() > 1 || (needs_text && !tokens.empty() && patterns_ < kMostImpliedPhrases));
	if (!is_phrase)
		add_each(span_of(tokens), all);
	else if (tokens.size() != 2 || all.empty())
		all.push_back({.kind = Condition::kPhrase, .first = tokens.begin(), .count = tokens.size()});
	patterns_ += is_phrase ? 1 : 0;
	const std::string_view starless = text.substr(0, text.find_last_not_of('*') + 1);
	if (needs_text && tokens.empty())
		add_tokenless(starless, all);
	else if (needs_text)
		add_text(starless, all);
	add_joined(Condition::kAll, all, group);
}

void WebQuery::Builder::add_implied_phrase(std::string_view text, Conditions &group)
{
	if (patterns_ < kMostImpliedPhrases)
		add_phrase(text, group);
	else
		add_joined(Condition::kAll, cut(text, TextSide::kQuery), group);
}

/* Whether a text with the same tokens in a row can still be a wrong match. */
bool WebQuery::Builder::loses_something(std::string_view text) const
{
	if (tokens_.tokenizer == filter::Tokenizer::kPrefix)
		return false;
	const bool drops_words = tokens_.n_stopwords > 0 || tokens_.min_length > 1 || tokens_.max_length != UINT32_MAX;
	bool loses = false;
	uint32_t words = 0;
	for_each_written_word(tokens_, text, false, [&](const WrittenWord &word) {
		loses = word.is_dropped || word.has_minus || !word.signs.empty() || has_telling_joint(tokens_, word) ||
				(++words == 2 && drops_words && has_spaced_word(text));
		return !loses;
	});
	return loses;
}

/* Beside other words, a word that may become a stopword is optional, as it will be once it is finished. */
void WebQuery::Builder::add_prefix(const Item &item, Conditions &group)
{
	const std::string_view text = item.text.substr(0, item.text.find_last_not_of('*') + 1);
	const Unfinished last(tokens_, text);
	if (last.word.empty())
		return;
	const bool is_weak = last.may_be_dropped && !item.is_excluded;
	/* The "won" of "won't" is a token only without its ending. */
	const size_t last_word = last.before.find_last_of(" \t\n\r") + 1;
	const bool ends_contraction =
		is_weak && last.follows_apostrophe() && cut(text.substr(last_word), TextSide::kQuery).empty();
	Conditions all = cut(ends_contraction ? text.substr(0, last_word) : last.before, TextSide::kQuery),
			   any = new_list();
	add_completions(item, last, any);
	needs_a_token = needs_a_token || !all.empty() || !is_weak;
	lost_a_word = lost_a_word || is_weak;

	const char *start = item.is_quoted ? text.data() : start_of_compound(tokens_, text, last.source.data());
	const bool has_neighbours =
		start < last.source.data() && tokens_.tokenizer != filter::Tokenizer::kPrefix && has_spaced_word(last.word);
	const bool is_alternative = !query_.options_.all_words || item.follows_or || item.precedes_or;
	const bool stands_alone = is_weak && all.empty() && (query_.has_only_stopwords_ || item.is_quoted);
	if (stands_alone)
		add_tokenless(any[0].word, any, Condition::kStopPrefix);
	if (!is_weak || stands_alone || (all.empty() && is_alternative))
		add_joined(Condition::kAny, any, all);
	if (has_neighbours && !all.empty())
		add_text(item.text.substr(start - text.data()), all);
	Conditions readings = new_list();
	add_joined(Condition::kAll, all, readings);
	if (!readings.empty())
		add_other_cuts(item, last, readings);
	add_joined(Condition::kAny, readings, group);
}

/* Only an index with the pairs of characters can narrow it. Each of these has three bytes. */
bool WebQuery::Builder::takes_substring(std::string_view run, size_t least_characters) const
{
	return indexes_all_words(tokens_) && tokens_.phrase_matching && has_dictionary(tokens_) &&
		   run.size() >= 3 * least_characters && run.size() <= kLongestRecutBytes && texts_ < kMaxQueryTexts;
}

/* A dictionary cuts a run differently once it is finished, so the last word may begin at any character. ไม่ร can be one
 * word now, and is on the way to the two words of ไม่รองรับ. A short rest begins many words, so it must follow directly. */
void WebQuery::Builder::add_other_cuts(const Item &item, Unfinished last, Conditions &any)
{
	constexpr size_t kLongestWord = 48, kShortRest = 6; /* bytes */
	if (item.text.size() > kLongestRecutBytes || !has_dictionary(tokens_))
		return;
	if (last.run.size() > last.source.size()) /* the run may be finished too */
		add_joined(Condition::kAll, cut(item.text, TextSide::kQuery), any);
	if (!item.is_excluded && takes_substring(last.run, last.run.ends_with("ー") ? 2 : 3)) {
		Conditions all = cut({item.text.data(), last.run.data()}, TextSide::kQuery);
		add_text(last.run, all, Condition::kSubstring);
		add_joined(Condition::kAll, all, any);
	}
	const char *const usual = last.source.data();
	for (std::string_view rest = last.run; !rest.empty() && patterns_ < kMostImpliedPhrases;) {
		last.source = rest;
		if (!filter::is_cut_by_dictionary(take_character(rest)) || last.source.size() > kLongestWord ||
			last.source.data() == usual)
			continue;
		last.word = last.source;
		if (tokens_.version > 1)
			filter::normalize_word(tokens_, &last.word);
		Conditions all = cut({item.text.data(), last.source.data()}, TextSide::kQuery), completions = new_list();
		add_completions(item, last, completions);
		add_joined(Condition::kAny, completions, all);
		if (const std::string before(last.run.data(), last.source.data());
			!before.empty() && last.source.size() <= kShortRest && tokens_.tokenizer != filter::Tokenizer::kPrefix &&
			cut(last.source, TextSide::kQuery).size() == 1)
			add_text(copy_to(arena_, before + " " + std::string(last.source) + "*"), all);
		add_joined(Condition::kAll, all, any);
	}
}

/* The word may also be whole already. "hunti" is on the way to "hunting", but has passed the stem. */
void WebQuery::Builder::add_completions(const Item &item, const Unfinished &last, Conditions &any)
{
	const std::string_view prefix = copy_to(arena_, last.word);
	const Conditions whole = cut(last.source, TextSide::kQuery);
	OpenWord wanted = {prefix, whole.size() == 1 ? whole[0].word : prefix};
	any.push_back({.kind = Condition::kPrefix, .word = prefix});
	patterns_++;
	if (!wanted.token.starts_with(prefix))
		any.push_back(whole[0]);
	if (tokens_.stemmer != nullptr)
		wanted.inflections = copy_to(arena_, postings::kInflectionMark + last.word);
	if (const OpenWord *word = tokens_.stemmer != nullptr || !item.is_excluded ? open(wanted, true) : nullptr) {
		add_each(word->stems, any);
		if (!item.is_excluded)
			add_variants(word->token, word->variants);
	}
}

void WebQuery::Builder::add_text(std::string_view text, Conditions &group, Condition::Kind kind)
{
	if (texts_ == kMaxQueryTexts)
		return;
	texts_++;
	group.push_back({.kind = kind, .word = text});
}

void WebQuery::Builder::add_tokenless(std::string_view text, Conditions &group, Condition::Kind kind)
{
	took_stopwords = true;
	if (takes_stopwords)
		add_text(text, group, kind);
}

void WebQuery::Builder::add_variants(std::string_view token, std::span<const Condition> variants)
{
	for (const Condition &variant : variants)
		query_.variants_.push_back({token, variant.word});
}

/* Distinct tokens, in the arena. */
std::span<const std::string_view> WebQuery::Builder::typed_since(uint32_t first) const
{
	const std::span typed(query_.typed_.begin() + first, std::min(query_.typed_.size() - first, kMostSynonymWords));
	auto *tokens = arena_.allocate<std::string_view>(typed.size());
	std::string_view *end = std::ranges::transform(typed, tokens, &WeightedToken::token).out;
	std::sort(tokens, end);
	return {tokens, std::unique(tokens, end)};
}

/* Null for a word that allows no typo, and beyond the limits. Repeated words have one too, which bounds the condition. */
const OpenWord *WebQuery::Builder::open(OpenWord word, bool is_prefix)
{
	if (!is_prefix && Typos::allowed_in(word.typed) == 0)
		return nullptr;
	if (is_prefix ? ++opened_prefixes_ > kMostOpenWords : ++opened_words_ > 2 * kMostOpenWords)
		return nullptr;
	uint32_t like_it = 0;
	for (const OpenWord &known : query_.open_) {
		if ((known.typos == nullptr) != is_prefix)
			continue;
		if (known.typed == word.typed && known.token == word.token)
			return &known;
		like_it++;
	}
	if (like_it == kMostOpenWords)
		return nullptr;
	word.typed = copy_to(arena_, word.typed);
	if (!is_prefix)
		word.typos = new (arena_.allocate<Typos>(1)) Typos(word.typed, word.token, tokens_);
	query_.open_.push_back(word);
	return &query_.open_.back();
}

/* Calls use(token, the word without stemming). Only the token lasts. */
template <class Use> void WebQuery::Builder::for_each_word(std::string_view text, TextSide side, Use use)
{
	std::string_view unstemmed;
	const auto add = [&](std::string_view token) {
		use(copy_to(arena_, token), unstemmed.empty() ? token : unstemmed);
		cut_bytes_ += token.size();
		return ++cut_tokens_ <= kMostCutTokens && cut_bytes_ <= kMostCutBytes;
	};
	const bool needs_whole = query_.options_.typos && has_stems(tokens_);
	if (!text.empty())
		for_each_token(tokens_, text, side, add, needs_whole ? &unstemmed : nullptr);
}

Conditions WebQuery::Builder::cut(std::string_view text, TextSide side)
{
	Conditions tokens = new_list();
	for_each_word(text, side,
				  [&](std::string_view token, std::string_view) { tokens.push_back(token_condition(token)); });
	return tokens;
}

Conditions WebQuery::Builder::new_list() const
{
	Conditions list;
	list.init(arena_, 0);
	return list;
}

} /* namespace vecext::bm25 */
