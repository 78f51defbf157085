/*
 * bm25_test.cpp: indices, weights, options and limits of BM25.
 */
#include "vecext/bm25.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

using namespace vecext;

namespace {

using TermWeights = std::map<uint32_t, float>;

Status try_bm25(std::string_view text, std::string_view json, bm25::Role role, TermWeights *terms)
{
	MallocArena memory;
	bm25::Options options;
	Status status = bm25::read_options(json, bm25::UnknownOptions::kRefuse, memory.arena(), &options);
	bm25::Encoder encoder(options, role, text, memory.arena());
	while (status.is_ok() && !encoder.done())
		status = encoder.advance();
	if (!status.is_ok())
		return status;
	std::vector<uint32_t> indices(encoder.size());
	std::vector<float> weights(encoder.size());
	status = encoder.write(indices.data(), weights.data());
	for (size_t i = 0; status.is_ok() && i < indices.size(); i++) {
		EXPECT_TRUE(i == 0 || indices[i - 1] < indices[i]);
		(*terms)[indices[i]] = weights[i];
	}
	return status;
}

TermWeights bm25_of(std::string_view text, std::string_view json = "{}", bm25::Role role = bm25::Role::kDocument)
{
	TermWeights terms;
	EXPECT_STREQ(try_bm25(text, json, role, &terms).message(), "");
	return terms;
}

std::string bm25_error(std::string_view text, std::string_view json)
{
	TermWeights terms;
	return try_bm25(text, json, bm25::Role::kDocument, &terms).message();
}

/* The vector of exactly these tokens. */
TermWeights bm25_of_tokens(std::string_view tokens)
{
	return bm25_of(tokens, R"({"language": "none", "lowercase": false, "tokenizer": "whitespace"})");
}

/* The signed hash of "hello" is positive, and that of "foo" is negative. */
constexpr uint32_t kHelloIndex = 613153351, kFooIndex = 156908512;

TEST(Bm25, QueryTermsWeighOne)
{
	EXPECT_EQ(bm25_of("Hello, the foo foo", "{}", bm25::Role::kQuery), (TermWeights{{kFooIndex, 1}, {kHelloIndex, 1}}));
}

TEST(Bm25, WeightsFollowTheFormula)
{
	/* Four tokens are twice the average: n * 3 / (n + 2 * 1.5). */
	EXPECT_EQ(bm25_of("foo the foo hello foo", R"({"k": 2, "b": 0.5, "avg_len": 2})"),
			  (TermWeights{{kFooIndex, 1.5f}, {kHelloIndex, 0.75f}}));
	EXPECT_EQ(bm25_of("foo foo", R"({"k": 0})"), (TermWeights{{kFooIndex, 1}}));
	EXPECT_EQ(bm25_of("foo foo"), bm25_of("foo foo", R"({"k": 1.2, "b": 0.75, "avg_len": 256, "language": null})"));
}

TEST(Bm25, TokensWithOneHashAreOneTerm)
{
	EXPECT_EQ(bm25_of("w30181 w38066"), bm25_of("w30181 w30181"));
}

TEST(Bm25, OptionsChooseTheTokens)
{
	const std::pair<const char *, const char *> cases[] = {
		{"{}", "café die run"},
		{R"({"language": "none"})", "the cafés die running"},
		{R"({"language": "de", "stemmer": {"type": "none"}})", "the cafés running"},
		{R"({"stopwords": {"custom": ["DIE"]}})", "the café run"},
		{R"({"stopwords": {}, "ascii_folding": true})", "the cafe die run"},
		{R"({"lowercase": false})", "The café die run"},
		{R"({"min_token_len": 4})", "café"},
		{R"({"max_token_len": 3})", "die run"},
		{R"({"tokenizer": "whitespace"})", "cafés, die run"},
		{R"({"tokenizer": "multilingual"})", "cafe die run"},
		{R"({"tokenizer": "prefix", "max_token_len": 2})", "c ca d di r ru"},
	};
	for (const auto &[options, tokens] : cases)
		EXPECT_EQ(bm25_of("The cafés, die running", options), bm25_of_tokens(tokens)) << options;
}

TEST(Bm25, IgnoresHowATextWasSaved)
{
	for (const char *text : {"\ufeffred fox\r\n", "red\u00a0fox", "\tRED\rFOX\x1a", "“red”—fox’s…", "red\u200bfox 🦊"})
		EXPECT_EQ(bm25_of(text), bm25_of_tokens("red fox")) << text;
	for (const char *text : {"", " \n", "?!", "to be or not to be"})
		EXPECT_EQ(bm25_of(text), TermWeights()) << text;
}

TEST(Bm25, StepsCutNoToken)
{
	constexpr double kTimes = 70'000;
	const std::pair<std::string, const char *> cases[] = {
		{"word", "дом。"}, {"multilingual", "дома,"}, {"whitespace", "д,о,м, "}};
	for (const auto &[tokenizer, word] : cases) {
		std::string text;
		for (int i = 0; i < kTimes; i++)
			text += word;
		const TermWeights terms = bm25_of(text, R"({"k": 1e9, "b": 0, "tokenizer": ")" + tokenizer + "\"}");
		ASSERT_EQ(terms.size(), 1u) << tokenizer;
		EXPECT_FLOAT_EQ(terms.begin()->second, kTimes * (1e9 + 1) / (kTimes + 1e9));
	}
}

TEST(Bm25, HasLimits)
{
	std::string text;
	for (int i = 0; i < 16'000; i++)
		text += " w" + std::to_string(i);
	EXPECT_EQ(bm25_of(text + text + text + text + text).size(), 16'000u);
	EXPECT_EQ(bm25_error(text + " foo", "{}"), "a text for BM25 cannot have more than 16000 distinct terms");

	const std::string word(bm25::kMaxPrefixBytes, 'x');
	EXPECT_EQ(bm25_of(word, R"({"tokenizer": "prefix"})").size(), word.size());
	EXPECT_EQ(bm25_error(word + "x", R"({"tokenizer": "prefix"})"),
			  "BM25 cannot take prefixes of more than 1024 bytes");
	EXPECT_EQ(bm25_of(word + "x", R"({"tokenizer": "prefix", "max_token_len": 9})").size(), 9u);
	EXPECT_EQ(bm25_of(word + "x").size(), 1u);
}

TEST(Bm25, CutsLongValuesBetweenCharacters)
{
	const std::string start(59, 'x');
	EXPECT_EQ(bm25_error("", "{\"" + start + "éé\": 1}"), "BM25 has no option \"" + start + "...\"");
}

} /* namespace */
