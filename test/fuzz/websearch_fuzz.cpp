/*
 * websearch_fuzz.cpp: a byte of options, a line that someone typed, a line of text, and then damage for a segment.
 *
 * Any line is a query. A segment, a pending row and the operator must agree on whether the text matches it.
 */
#include <fuzzer/FuzzedDataProvider.h>

#include <unicode/ustring.h>

#include "../unit/postings/corpus.h"
#include "core/bm25/tokens.h"
#include "fuzz_target.h"
#include "segment_damage.h"
#include "vecext/headline.h"
#include "vecext/postings/verify.h"
#include "vecext/websearch.h"

namespace vecext::postings {
namespace {

using fuzz::require;

constexpr std::string_view kParameters[] = {"{}",
											R"({"language": "english"})",
											R"({"tokenizer": "code"})",
											R"({"tokenizer": "prefix"})",
											R"({"tokenizer": "whitespace"})",
											R"({"tokenizer": "multilingual"})",
											R"({"tokenizer_version": 2, "language": "chinese"})",
											R"({"tokenizer_version": 2, "language": "spanish", "ascii_folding": true})",
											R"({"tokenizer_version": 3, "language": "english"})",
											R"({"tokenizer_version": 3, "language": "french", "min_token_len": 3})",
											R"({"tokenizer_version": 3, "language": "english", "tokenizer": "code"})",
											R"({"tokenizer_version": 3, "language": "english", "tokenizer": "prefix"})",
											R"({"tokenizer_version": 3})"};

size_t parameters_of(uint8_t options)
{
	return options < 0xe0 ? options % 8 : options % 8 == 4 ? 12 : 8 + options % 4;
}

bool is_whole_utf8(std::string_view text)
{
	UErrorCode error = U_ZERO_ERROR;
	u_strFromUTF8(nullptr, 0, nullptr, text.data(), static_cast<int32_t>(text.size()), &error);
	return error != U_INVALID_CHAR_FOUND;
}

std::string_view take_line(std::string_view *input)
{
	constexpr size_t kWithinLimits = 300;
	const std::string_view line = input->substr(0, std::min(input->find('\n'), kWithinLimits));
	input->remove_prefix(std::min(line.size() + 1, input->size()));
	return is_whole_utf8(line) ? line : "";
}

bm25::TextQuery read_typed(bm25::WebQuery web, std::string_view typed, std::string_view text, Corpus &corpus,
						   Arena arena)
{
	require(web.parse(typed).is_ok(), "any line is a query");
	/* The synonyms come from the input too: the typed line's halves and the start of the text. */
	const size_t blank = std::min(typed.find(' '), typed.size());
	const std::string_view entries[] = {typed.substr(0, blank), typed.substr(blank), text.substr(0, text.find(','))};
	const bm25::SynonymKeys keys = web.synonym_keys();
	if ((keys.condition != nullptr || !keys.signs.empty()) && text.find(',') != std::string_view::npos)
		web.add_synonyms({entries, {}}, arena);
	for (bm25::OpenWord &word : web.open_words())
		for (bool is_closed = false; !is_closed;) {
			WordSet found(arena);
			require(find_words(arena, corpus.store, corpus.segments[0], word.filter(), &found).is_ok(),
					"words are found");
			is_closed = web.choose(word, found);
		}
	bm25::TextQuery query;
	require(web.finish(&query).is_ok(), "its variants fit too");
	web.weigh(&query);
	const std::string_view printed = bm25::print_query(query, arena);
	const Result<bm25::TextQuery> again = bm25::parse_query(printed, arena);
	require(again.is_ok() && bm25::print_query(again.value(), arena) == printed, "a query survives printing");
	return again.value();
}

Verdict verdict_of_segment(Corpus &corpus, const Condition &condition)
{
	Verdict verdict = Verdict::kNo;
	const auto note = [](void *context, std::span<const Match> matches) {
		for (const Match &match : matches)
			*static_cast<Verdict *>(context) = match.is_certain ? Verdict::kYes : Verdict::kMaybe;
	};
	(void)visit_matches(corpus.store.arena(), corpus.store, corpus.segments[0], condition, {note, &verdict});
	return verdict;
}

void check_headline(bm25::Headline headline, std::string_view text, size_t characters)
{
	headline.add(text);
	const std::string_view plain = headline.finish({characters, "", "", "", false}).value();
	require(is_whole_utf8(plain) && text.find(plain) != std::string_view::npos, "a headline is a part of the text");
	require(headline.finish({text.size() + 1, "", "", "...", false}).value() == text, "a short text stays whole");
	const std::string_view marked = headline.finish({characters, "[", "]", "", true}).value();
	require(is_whole_utf8(marked) && marked.find_first_of("<>\"'") == std::string_view::npos, "a headline has no HTML");
}

void compare_tokens(const filter::TextOptions &options, std::string_view text)
{
	std::string general, quick;
	const auto append = [](void *all, std::string_view token) {
		return static_cast<std::string *>(all)->append(token).append(" ").empty();
	};
	filter::visit_tokens(options, text, filter::TextSide::kDocument, {append, &general});
	bm25::for_each_token(options, text, filter::TextSide::kDocument,
						 [&](std::string_view token) { return !append(&quick, token); });
	require(general == quick, "the short cut for ASCII gives the same tokens");
}

bool verifies(Corpus &corpus)
{
	return verify_segment(corpus.store.arena(), corpus.store, corpus.segments[0], Similarity::kBm25).is_ok();
}

void search_one_text(uint8_t options, std::string_view input, Arena arena)
{
	const std::string_view typed = take_line(&input), text = take_line(&input);
	filter::TextOptions tokens;
	require(bm25::read_parameters(kParameters[parameters_of(options)], arena, &tokens).is_ok(),
			"the parameters are valid");
	compare_tokens(tokens, text);
	bm25::TextVector counts(tokens, arena, bm25::Pairs::kStored);
	VectorView vector{};
	require(counts.add(text).is_ok() && counts.finish(&vector).is_ok(), "a short text is indexed");
	Corpus corpus;
	corpus.similarity = Similarity::kBm25;
	Builder *builder = Builder::create(arena, corpus.similarity, SIZE_MAX);
	builder->add({0, 1}, vector);
	builder->add_words(counts.words());
	corpus.segments = {builder->write(corpus.store, ++corpus.store.writing)};
	require(verifies(corpus), "a built segment is sound");

	const bm25::TextQuery query =
		read_typed({tokens, {(options & 8) != 0, (options & 16) != 0}, arena}, typed, text, corpus, arena);
	const Condition condition = bm25::for_index(bm25::condition_of(query, arena), tokens, bm25::Pairs::kStored, arena);
	bm25::TextMatcher matcher(query, tokens, arena);
	matcher.add(text);
	const Verdict wrong = matcher.matches() ? Verdict::kNo : Verdict::kYes;
	require(verdict_of_segment(corpus, condition) != wrong, "a segment agrees with the operator");
	require(judge(condition, vector, counts.words()) != wrong && judge(condition, vector, "") != wrong,
			"so does a pending row");
	bm25::TextScorer scorer(query, tokens, arena);
	scorer.add(text);
	require(scorer.scoring().bound(vector) >= scorer.score(), "an index bounds the score");
	check_headline({query, tokens, text, arena}, text, 1 + options / 32 * 9);

	FuzzedDataProvider rest(reinterpret_cast<const uint8_t *>(input.data()), input.size());
	damage(rest, corpus.store.pages, corpus.segments[0]);
	verdict_of_segment(corpus, condition);
	const bool is_sound = verifies(corpus), merges = corpus.merge().is_ok();
	require(!is_sound || (merges && verifies(corpus)), "a verified segment merges into a sound one");
}

} /* namespace */
} /* namespace vecext::postings */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	vecext::MallocArena memory;
	if (size > 0)
		vecext::postings::search_one_text(data[0], {reinterpret_cast<const char *>(data) + 1, size - 1},
										  memory.arena());
	return 0;
}
