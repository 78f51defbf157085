/*
 * web_syntax.cpp: reads quotes, minus signs, stars and OR. See vecext/websearch.h.
 */
#include <algorithm>

#include "core/bm25/tokens.h"
#include "core/embed/words.h"
#include "core/filter/letters.h"
#include "vecext/websearch.h"

namespace vecext::bm25 {

namespace {

/* Each takes a walk over a part of the vocabulary. */
constexpr uint32_t kMostOpenWords = 32;
/* A token may be cut twice: to score and to match. */
constexpr uint32_t kMostCutTokens = 2 * kMaxQueryTerms;
/* The prefixes of a long word take quadratic space. */
constexpr size_t kMostCutBytes = 16 * kMaxQueryBytes;

bool is_quotation_mark(char32_t c)
{
	return std::u32string_view(U"\"“”„«»「」＂").find(c) != std::u32string_view::npos;
}

template <class Test> bool skip_character(std::string_view *text, Test test)
{
	std::string_view rest = *text;
	if (rest.empty() || !test(take_character(rest)))
		return false;
	*text = rest;
	return true;
}

template <class Test> std::string_view take_characters(std::string_view *text, Test test)
{
	const std::string_view whole = *text;
	while (skip_character(text, test)) {
	}
	return whole.substr(0, whole.size() - text->size());
}

void add_joined(Condition::Kind kind, const ArenaVector<Condition> &parts, ArenaVector<Condition> &list)
{
	if (!parts.empty())
		list.push_back(parts.size() == 1 ? parts[0]
										 : Condition{.kind = kind, .first = parts.begin(), .count = parts.size()});
}

} /* namespace */

struct WebQuery::Item {
	std::string_view text;
	bool is_excluded, is_quoted;

	bool is_strict() const { return is_excluded || is_quoted; }
	bool is_prefix() const { return !is_quoted && text.ends_with('*'); }
};

WebQuery::WebQuery(const filter::TextOptions &tokens, WebOptions options, Arena arena) noexcept
	: tokens_(&tokens), options_(options), arena_(arena)
{
	typed_.init(arena, 0);
	open_.init(arena, 0);
}

/* A group is one item, or several with OR between them. */
Status WebQuery::parse(std::string_view text)
{
	if (text.size() > kMaxQueryBytes)
		return too_many_bytes(text.size());
	Conditions required = new_list(), optional = new_list(), group = new_list();
	bool is_strict = true, is_wanted = false, continues = false, requires_words = false;
	const auto end_group = [&] {
		add_joined(Condition::kAny, group, is_strict || options_.all_words ? required : optional);
		requires_words = requires_words || (is_strict && is_wanted);
		group = new_list();
		is_strict = true;
		is_wanted = false;
	};
	while (!text.empty()) {
		const Item item = take_item(&text);
		const bool is_or = item.text == "OR" && !item.is_strict();
		if (!is_or && !continues)
			end_group();
		continues = is_or;
		const uint32_t before = group.size();
		if (!is_or)
			add_item(item, group);
		if (group.size() > before) {
			is_strict = is_strict && item.is_strict();
			is_wanted = is_wanted || !item.is_excluded;
		}
		if (cut_tokens_ > kMostCutTokens || typed_.size() > kMaxQueryTerms)
			return too_many_tokens();
		if (cut_bytes_ > kMostCutBytes || patterns_ > kMaxQueryPatterns)
			return cut_bytes_ > kMostCutBytes ? too_many_bytes(cut_bytes_) : too_many_patterns();
	}
	end_group();
	if (!requires_words)
		add_joined(Condition::kAny, optional, required);
	add_joined(Condition::kAll, required, group);
	match_ = group.begin();
	return Status::ok();
}

/* Two minus signs begin the option of a command, which people search for. */
WebQuery::Item WebQuery::take_item(std::string_view *text)
{
	Item item = {};
	take_characters(text, filter::is_space);
	item.is_excluded = take_characters(text, [](char32_t c) { return c == '-'; }).size() == 1;
	item.is_quoted = skip_character(text, is_quotation_mark);
	item.text = take_characters(
		text, [&](char32_t c) { return !is_quotation_mark(c) && (item.is_quoted || !filter::is_space(c)); });
	if (item.is_quoted)
		skip_character(text, is_quotation_mark);
	return item;
}

void WebQuery::add_item(const Item &item, Conditions &group)
{
	const uint32_t before = group.size();
	const std::string_view text =
		item.is_prefix() ? item.text.substr(0, item.text.find_last_not_of('*') + 1) : item.text;
	if (item.is_prefix())
		add_prefix({text, item.is_excluded, false}, group);
	else if (item.is_quoted)
		add_phrase(text, group);
	else if (item.is_excluded)
		add_joined(Condition::kAll, cut(*tokens_, text, filter::TextSide::kQuery), group);
	else
		return add_words(text, group);
	if (!item.is_excluded)
		add_terms(cut(*tokens_, text, filter::TextSide::kQueryForms));
	else if (group.size() > before)
		group.back() = {.kind = Condition::kNot, .first = kept_in(arena_, group.back()), .count = 1};
}

/* A phrase of Chinese is a row of characters. Their pairs leave an index far fewer candidates. */
void WebQuery::add_phrase(std::string_view text, Conditions &group)
{
	const Conditions tokens = cut(*tokens_, text, filter::TextSide::kPhrase);
	Conditions all = new_list();
	if (tokens_->version > 1 && tokens_->tokenizer != filter::Tokenizer::kPrefix) {
		const Condition *next = tokens.begin();
		for (const Condition &token : cut(*tokens_, text, filter::TextSide::kDocument))
			if (next != tokens.end() && token.word == next->word)
				next++;
			else if (next != tokens.end() && next != tokens.begin() && tokens_->tokenizer != filter::Tokenizer::kCode &&
					 token.word == std::string(next[-1].word).append(next->word))
				all.push_back(token);
	}
	if (tokens.size() != 2 || all.empty())
		add_joined(Condition::kPhrase, tokens, all);
	patterns_ += tokens.size() > 1 ? 1 : 0;
	add_joined(Condition::kAll, all, group);
}

/* The last word is unfinished, so it is no stopword and has no stem. But it may also be whole already. */
void WebQuery::add_prefix(const Item &item, Conditions &group)
{
	filter::TextOptions literal = *tokens_;
	literal.stemmer = nullptr;
	literal.n_stopwords = literal.min_length = 0;
	struct {
		std::string token;
		std::string_view source, current;
	} last;
	const auto keep = [](void *context, std::string_view token) {
		auto *kept = static_cast<decltype(&last)>(context);
		kept->token = token;
		kept->source = kept->current;
		return false;
	};
	filter::visit_tokens(literal, item.text, filter::TextSide::kQuery, {keep, &last, &last.current});
	if (last.token.empty())
		return;
	if (constexpr std::string_view kFinalSigma = "ς"; last.token.ends_with(kFinalSigma))
		last.token.replace(last.token.size() - kFinalSigma.size(), kFinalSigma.size(), "σ");
	const std::string_view prefix = copy_to(arena_, last.token);
	Conditions all = cut(*tokens_, {item.text.data(), last.source.data()}, filter::TextSide::kQuery), any = new_list();
	any.push_back({.kind = Condition::kPrefix, .word = prefix});
	if (const Conditions whole = cut(*tokens_, last.source, filter::TextSide::kQuery);
		whole.size() == 1 && !whole[0].word.starts_with(prefix))
		any.push_back(whole[0]);
	const bool has_stems = tokens_->stemmer != nullptr;
	const OpenWord word = {item.is_excluded ? OpenWord::kExcludedPrefix : OpenWord::kPrefix, prefix, nullptr,
						   has_stems ? copy_to(arena_, postings::kInflectionMark + last.token) : ""};
	if ((has_stems || !item.is_excluded) && open_.size() < kMostOpenWords)
		all.push_back(open(word, {any.begin(), any.size()}));
	else
		add_joined(Condition::kAny, any, all);
	add_joined(Condition::kAll, all, group);
	patterns_++;
}

void WebQuery::add_words(std::string_view text, Conditions &group)
{
	Conditions tokens = cut(*tokens_, text, filter::TextSide::kQueryForms);
	add_terms(tokens);
	if (options_.all_words)
		tokens = cut(*tokens_, text, filter::TextSide::kQuery);
	for (Condition &token : tokens)
		if (options_.typos && open_.size() < kMostOpenWords && is_typo_of(token.word, token.word))
			token = open({OpenWord::kToken, token.word, nullptr}, {kept_in(arena_, token), 1});
	add_joined(options_.all_words ? Condition::kAll : Condition::kAny, tokens, group);
}

void WebQuery::add_terms(const Conditions &tokens)
{
	for (const Condition &token : tokens)
		typed_.push_back({token.word, 1});
}

/* Lists are copied as they grow, so choose() needs a node of its own to replace. */
Condition WebQuery::open(OpenWord word, std::span<const Condition> alternatives)
{
	word.alternatives = new (arena_.allocate<Condition>(1)) Condition{
		.kind = Condition::kAny, .first = alternatives.data(), .count = static_cast<uint32_t>(alternatives.size())};
	open_.push_back(word);
	return {.kind = Condition::kAny, .first = word.alternatives, .count = 1};
}

WebQuery::Conditions WebQuery::cut(const filter::TextOptions &options, std::string_view text, filter::TextSide side)
{
	Conditions tokens = new_list();
	for_each_token(options, text, side, [&](std::string_view token) {
		tokens.push_back(token_condition(copy_to(arena_, token)));
		cut_bytes_ += token.size();
		return ++cut_tokens_ <= kMostCutTokens && cut_bytes_ <= kMostCutBytes;
	});
	return tokens;
}

WebQuery::Conditions WebQuery::new_list() const
{
	Conditions list;
	list.init(arena_, 0);
	return list;
}

} /* namespace vecext::bm25 */
