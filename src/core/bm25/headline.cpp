/*
 * headline.cpp: see vecext/headline.h.
 */
#include "vecext/headline.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/bm25/synonym_entries.h"
#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"

namespace vecext::bm25 {

namespace {

constexpr uint32_t kMostMarks = 100'000;
constexpr size_t kMostHeadlineBytes = size_t{256} << 20;
constexpr std::string_view kBlanks = " \t\r\n";

bool begins_character(char byte)
{
	return (static_cast<uint8_t>(byte) & 0xc0) != 0x80;
}

size_t characters_between(std::string_view text, size_t begin, size_t end)
{
	return std::ranges::count_if(text.substr(begin, end - begin), begins_character);
}

size_t moved_forward(std::string_view text, size_t at, size_t characters)
{
	for (; characters > 0 && at < text.size(); characters--)
		for (at++; at < text.size() && !begins_character(text[at]);)
			at++;
	return at;
}

size_t moved_back(std::string_view text, size_t at, size_t characters)
{
	while (characters > 0 && at > 0)
		characters -= begins_character(text[--at]) ? 1 : 0;
	return at;
}

void append_shown(std::string &result, std::string_view text, const HeadlineStyle &style)
{
	constexpr std::string_view kSpecial = "&<>\"'", kEntities[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&#39;"};
	for (size_t i = 0; i < text.size() && result.size() <= kMostHeadlineBytes; i++)
		if (const size_t special = kSpecial.find(text[i]); style.escapes_html && special != std::string_view::npos)
			result += kEntities[special];
		else
			result += text[i];
}

} /* namespace */

Headline::Headline(const TextQuery &query, const filter::TextOptions &options, std::string_view text, Arena arena)
	: query_(&query), options_(&options), text_(text), arena_(arena), phrases_(options, arena)
{
	prefixes_.init(arena, 0);
	substrings_.init(arena, 0);
	marks_.init(arena, 0);
	sought_.init(arena, 0);
	if (query.match != nullptr)
		list_patterns(*query.match);
	for (const SynonymGroup &group : query.synonyms) {
		if (!group.typed.empty())
			list_patterns(entry_condition(options, group.typed));
		for (const SynonymEntry &entry : group.entries)
			list_patterns(entry_condition(options, entry.text));
	}
	for (RecentWords *recent : {&words_, &tokens_}) {
		recent->ring.init(arena, 0);
		recent->ring.resize(std::max(phrases_.most_words(), 1U));
	}
}

void Headline::list_patterns(const Condition &condition)
{
	if (condition.kind == Condition::kPrefix)
		prefixes_.push_back(condition.word);
	if (condition.is_of_bytes()) {
		substrings_.push_back(condition);
	} else if (phrases_.needs_only_last(condition)) {
		list_patterns(condition.parts().back());
	} else if (condition.kind == Condition::kPhrase || condition.is_as_written()) {
		phrases_.add(condition, sought_.size());
		sought_.push_back({condition.is_as_written(), 0});
	} else if (condition.kind != Condition::kNot) {
		for (const Condition &part : condition.parts())
			list_patterns(part);
	}
}

void Headline::add(std::string_view step)
{
	const auto visit = [](void *context, std::string_view token) {
		auto *headline = static_cast<Headline *>(context);
		headline->add_token(token);
		return headline->marks_.size() >= kMostMarks;
	};
	if (marks_.size() < kMostMarks)
		filter::visit_tokens(*options_, step, filter::TextSide::kDocument, {visit, this, &source_});
	const size_t start = step.data() - text_.data();
	for (const Condition &sought : substrings_)
		for (size_t at = find_bytes(sought, step); at != step.npos && marks_.size() < kMostMarks;
			 at = find_bytes(sought, step, at + sought.word.size()))
			marks_.push_back(
				{start + at, start + at + sought.word.size(), static_cast<uint32_t>(query_->terms.size())});
	if (!sought_.empty())
		add_to_phrases(step);
}

void Headline::add_to_phrases(std::string_view step)
{
	for_each_written_word(*options_, step, phrases_.needs_whole_words(), [this](const WrittenWord &word) {
		const size_t begin = word.source.data() - text_.data();
		words_.add({begin, begin + word.source.size()});
		if (!word.is_dropped)
			tokens_.add(words_.back(0));
		phrases_.advance(word, [this](uint32_t phrase, uint32_t words) { mark_phrase(phrase, words); });
		return true;
	});
}

/* Its words get marks too, because stopwords and the words of a synonym are no terms. */
void Headline::mark_phrase(uint32_t phrase, uint32_t words)
{
	constexpr uint32_t kMostOccurrences = 16;
	if (sought_[phrase].occurrences == kMostOccurrences)
		return;
	sought_[phrase].occurrences++;
	const RecentWords &recent = sought_[phrase].has_stopwords ? words_ : tokens_;
	const auto terms = static_cast<uint32_t>(query_->terms.size());
	for (uint32_t i = 0; i < words; i++)
		marks_.push_back({recent.back(i).begin, recent.back(i).end, terms});
	const size_t begin = recent.back(words - 1).begin;
	marks_.push_back({begin, std::max(recent.back(0).end, begin), terms + 1 + phrase});
}

void Headline::add_token(std::string_view token)
{
	const WeightedToken *term = term_of(query_->terms, token);
	if (term == nullptr &&
		std::ranges::none_of(prefixes_, [token](std::string_view prefix) { return token.starts_with(prefix); }))
		return;
	const size_t begin = source_.data() - text_.data();
	const size_t position = term != nullptr ? term - query_->terms.data() : query_->terms.size();
	marks_.push_back({begin, begin + source_.size(), static_cast<uint32_t>(position)});
}

/* A window gets the weight of each distinct term. A whole phrase outweighs all terms together. If the query has no
 * phrase, two terms side by side add a little. */
Headline::Range Headline::best_marks(size_t characters) const
{
	constexpr double kPrefixWeight = 0.1, kNeighbourBonus = 1.1, kRounding = 1 + 1e-9;
	constexpr size_t kBytesPerCharacter = 4;
	double all_terms = kPrefixWeight;
	for (const WeightedToken &term : query_->terms)
		all_terms += term.idf;
	const auto weight = [&](const Mark &mark) {
		if (is_phrase(mark))
			return 2 * all_terms;
		return mark.term < query_->terms.size() ? query_->terms[mark.term].idf : kPrefixWeight;
	};
	std::vector<uint32_t> counts(query_->terms.size() + 1 + sought_.size());
	Range best = {0, 0};
	double sum = 0, best_score = 0;
	size_t distance = 0; /* in characters, between the beginnings of the first and the last mark */
	size_t phrase_end = 0;
	for (uint32_t first = 0, last = 0, neighbour = 0; last < marks_.size(); last++) {
		const Mark &mark = marks_[last], &before = marks_[last > 0 ? last - 1 : 0];
		distance += characters_between(text_, before.begin, mark.begin);
		sum += counts[mark.term]++ == 0 ? weight(mark) : 0;
		phrase_end = is_phrase(mark) ? std::max(phrase_end, mark.end) : phrase_end;
		const bool is_neighbour = sought_.empty() && before.term != mark.term && mark.begin <= before.end + 1;
		neighbour = is_neighbour ? last : neighbour;
		const size_t most_bytes = is_phrase(mark) ? kBytesPerCharacter * characters : postings::kWholeWordBytes;
		const size_t length = characters_between(text_, mark.begin, std::min(mark.end, mark.begin + most_bytes));
		for (; first < last && distance + length > characters; first++) {
			distance -= characters_between(text_, marks_[first].begin, marks_[first + 1].begin);
			sum -= --counts[marks_[first].term] == 0 ? weight(marks_[first]) : 0;
		}
		if (const double score = neighbour > first ? sum * kNeighbourBonus : sum; score > best_score * kRounding) {
			best_score = score;
			best = {marks_[first].begin, std::max(mark.end, phrase_end)};
		}
	}
	return best;
}

/* A third of the room goes before the marks. Both ends move inwards to a blank, if one is near. */
Headline::Range Headline::widened(Range core, size_t characters) const
{
	constexpr size_t kNearBytes = 24;
	const size_t room = characters - std::min(characters_between(text_, core.begin, core.end), characters);
	size_t end = moved_forward(text_, moved_back(text_, core.begin, room / 3), characters);
	size_t begin = moved_back(text_, end, characters);
	if (const size_t blank = text_.find_first_of(kBlanks, begin - 1);
		begin > 0 && blank < std::min(core.begin, begin + kNearBytes))
		begin = blank + 1;
	if (const size_t blank = text_.find_last_of(kBlanks, end);
		end < text_.size() && blank <= end && blank > begin && blank >= core.end && blank + kNearBytes > end)
		end = blank;
	return {begin, end};
}

Result<std::string_view> Headline::finish(const HeadlineStyle &style)
{
	std::ranges::sort(marks_, {}, [](const Mark &mark) { return std::pair(mark.begin, mark.term); });
	const Range shown = widened(best_marks(style.characters), style.characters);
	std::string result(shown.begin > 0 ? style.ellipsis : "");
	size_t at = shown.begin;
	const auto show_until = [&](size_t end) {
		end = std::clamp(end, at, shown.end);
		append_shown(result, text_.substr(at, end - at), style);
		at = end;
	};
	for (const Mark *mark = marks_.begin();
		 mark != marks_.end() && mark->begin < shown.end && result.size() <= kMostHeadlineBytes;) {
		Range marked = {mark->begin, mark->begin};
		for (; mark != marks_.end() && mark->begin <= marked.end; mark++)
			marked.end = is_phrase(*mark) ? marked.end : std::max(marked.end, mark->end);
		if (marked.end <= shown.begin)
			continue;
		show_until(marked.begin);
		result += style.start_mark;
		show_until(marked.end);
		result += style.stop_mark;
	}
	show_until(shown.end);
	result += shown.end < text_.size() ? style.ellipsis : "";
	if (result.size() > kMostHeadlineBytes)
		return Status::error(ErrorKind::kLimitExceeded, "a headline cannot have more than %zu bytes",
							 kMostHeadlineBytes);
	return copy_to(arena_, result);
}

} /* namespace vecext::bm25 */
