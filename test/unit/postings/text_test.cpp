/* text_test.cpp: segments of texts: lengths, statistics, and the order of a BM25 search. */
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "corpus.h"
#include "vecext/postings/statistics.h"
#include "vecext/postings/verify.h"

namespace vecext::postings {
namespace {

constexpr uint32_t kVocabulary = 3'000;

uint32_t draw_term(std::mt19937 &random)
{
	return kLengthKeys + static_cast<uint32_t>(std::pow(kVocabulary, std::uniform_real_distribution<>()(random)));
}

OwnedVector text_of(const std::map<uint32_t, uint32_t> &counts)
{
	uint32_t length = 0;
	for (const auto &term : counts)
		length += term.second;
	OwnedVector text = {std::vector<uint32_t>(kLengthKeys), std::vector<float>(kLengthKeys)};
	text.keys.resize(write_length(length, text.keys.data(), text.values.data()));
	text.values.resize(text.keys.size());
	for (const auto &term : counts)
		text.add(term.first, static_cast<float>(std::min(term.second, kGreatestCount)));
	return text;
}

/* Only the later half has NULLs and empty texts, so that the lengths fill some pages and not others. */
void draw_texts(std::mt19937 &random, uint32_t count, Corpus &corpus)
{
	std::vector<OwnedVector> texts;
	for (uint32_t i = 0; i < count; i++) {
		std::map<uint32_t, uint32_t> counts;
		const bool is_odd = i > count / 2 && random() % 50 == 0;
		for (uint32_t left = is_odd ? 0 : 1 + random() % 8; left > 0; left--)
			counts[draw_term(random)] += random() % 1'000 == 0 ? 1 + random() % 70'000 : 1;
		texts.push_back(text_of(counts));
		texts.back().is_null = is_odd && i % 2 == 0;
	}
	corpus.similarity = Similarity::kBm25;
	corpus.add_segment(texts);
}

struct DrawnQuery {
	std::vector<TextTerm> terms;
	OwnedVector keys;
	float k, b;

	DrawnQuery(std::mt19937 &random, uint32_t size)
		: k(static_cast<float>(random() % 4)), b(static_cast<float>(random() % 3) / 2)
	{
		std::set<uint32_t> distinct;
		for (uint32_t i = 0; i < size; i++) {
			const uint32_t key = draw_term(random);
			terms.push_back({key, std::log(static_cast<float>(key - kLengthKeys) + 0.1f)});
			distinct.insert(key);
		}
		std::ranges::sort(terms, std::greater<>(), &TextTerm::weight);
		for (const uint32_t key : distinct)
			keys.add(key, 1);
	}

	TextScoring scoring() const { return {terms, k * (1 - b), k * b / 5}; }
};

/* The stream must have exactly the scores of all accepted texts with a common term, best first. */
void expect_best_texts(Corpus &corpus, const DrawnQuery &query, SearchOptions options, size_t read)
{
	options.only_common = true;
	std::vector<double> expected;
	for (uint32_t i = 0; i < corpus.vectors.size(); i++)
		if (const double bound = -query.scoring().bound(corpus.vectors[i].view());
			bound < 0 && bound <= options.max_distance &&
			(options.accept == nullptr || options.accept(nullptr, {i, 1})))
			expected.push_back(bound);
	std::ranges::sort(expected);
	expected.resize(std::min(expected.size(), read));

	Search &search = corpus.search(query.scoring(), query.keys.view(), options);
	std::vector<double> found;
	std::set<uint32_t> rows;
	for (Candidate candidate{}; found.size() < read && search.next(&candidate);) {
		ASSERT_EQ(candidate.bound, -query.scoring().bound(corpus.vectors[candidate.row.block].view()));
		ASSERT_TRUE(rows.insert(candidate.row.block).second);
		found.push_back(candidate.bound);
	}
	ASSERT_TRUE(search.status().is_ok()) << search.status().message();
	ASSERT_EQ(found, expected);
}

TEST(PostingsText, LengthsSurviveTheirDigits)
{
	for (const uint32_t length :
		 {0U, 1U, 254U, 255U, 256U, 510U, 65'025U, 65'026U, 65'280U, 16'581'376U, 4'000'000'000U}) {
		const OwnedVector text =
			text_of(length > 0 ? std::map<uint32_t, uint32_t>{{9, length}} : std::map<uint32_t, uint32_t>{});
		EXPECT_EQ(length_of(text.view()), length);
		EXPECT_TRUE(std::ranges::all_of(text.values, [](float digit) { return digit >= 1 && digit <= 255; })) << length;
	}
}

TEST(PostingsText, PositionsInAListLeadToTheirRows)
{
	std::mt19937 random(64);
	Corpus corpus;
	draw_texts(random, 70'000, corpus);
	for (const uint32_t key : {kLengthKeys + 1, kLengthKeys + 100}) { /* a column, and runs */
		std::vector<uint32_t> positions, expected;
		for (uint32_t i = 0, position = 0; i < corpus.vectors.size(); i++)
			if (std::ranges::count(corpus.vectors[i].keys, key) > 0 && position++ % 7 < 2) {
				positions.push_back(position - 1);
				expected.push_back(i);
			}
		std::vector<RowEntry> rows(positions.size());
		ASSERT_TRUE(find_documents(corpus.store, corpus.segments[0], key, positions).is_ok());
		ASSERT_TRUE(find_rows(corpus.store, corpus.segments[0], positions, rows.data()).is_ok());
		EXPECT_TRUE(!rows.empty() && std::ranges::equal(rows, expected, {}, &RowEntry::block)) << key;
	}
}

TEST(PostingsText, SearchesGiveExactScoresInOrder)
{
	std::mt19937 random(43);
	Corpus corpus;
	for (const uint32_t count : {140'000, 900, 1})
		draw_texts(random, count, corpus);
	ASSERT_GT(corpus.segments[0].columns, 2U);
	for (uint32_t round = 0; round < 24; round++) {
		SCOPED_TRACE(round);
		SearchOptions options;
		options.wanted = round % 3 == 0 ? 100 : 1;
		if (round % 4 == 1)
			options.accept = [](void *, Row row) { return row.block % 97 == 0; };
		if (round % 8 == 2)
			options.max_distance = -3;
		expect_best_texts(corpus, DrawnQuery(random, 1 + round % 7), options, round % 6 == 5 ? SIZE_MAX : 300);
	}
}

TEST(PostingsText, AGuessThatFindsNothingLosesNothing)
{
	/* The query's term occurs only in texts that are far longer than the average. */
	std::vector<OwnedVector> texts(5'000, text_of({{7, 1}}));
	std::fill_n(texts.begin(), 500, text_of({{8, 1}, {9, 40}}));
	Corpus corpus;
	corpus.similarity = Similarity::kBm25;
	corpus.add_segment(texts);
	const TextTerm term = {8, 1};
	const OwnedVector keys = {{8}, {1}};
	SearchOptions options;
	options.wanted = 1;
	options.only_common = true;
	Search &search = corpus.search({{&term, 1}, 0.3f, 0.2f}, keys.view(), options);
	Candidate first{};
	ASSERT_TRUE(search.next(&first));
	EXPECT_EQ(search.counters().passes, 2U);
	EXPECT_EQ(read_all(search).size(), 499U);
}

TEST(PostingsText, MergesKeepCountsAndLengths)
{
	std::mt19937 random(44);
	Corpus corpus;
	for (const uint32_t count : {6'000, 50, 3'000})
		draw_texts(random, count, corpus);
	corpus.mark_rows(remove_row, [](uint32_t row) { return row % 3 == 0; });
	ASSERT_TRUE(corpus.merge().is_ok());
	Segment &merged = corpus.segments[0];

	constexpr uint32_t kKey = kLengthKeys + 1;
	TextTotals expected{};
	uint64_t frequency = 0;
	for (uint32_t i = 0; i < corpus.vectors.size(); i++) {
		if (i % 3 == 0)
			corpus.vectors[i] = {};
		expected.documents += corpus.vectors[i].keys.empty() ? 0 : 1;
		expected.tokens += length_of(corpus.vectors[i].view());
		frequency += std::ranges::count(corpus.vectors[i].keys, kKey);
	}
	const std::vector<uint64_t> none(document_set_words(merged)), all(none.size(), UINT64_MAX);
	uint64_t found = 0;
	for (const auto *omitted : {&none, &all})
		ASSERT_TRUE(add_frequencies_without(corpus.store, merged, {&kKey, 1}, omitted->data(), &found).is_ok());
	EXPECT_EQ(found, frequency);
	EXPECT_EQ(merged.documents - merged.nulls - merged.empties, expected.documents);
	EXPECT_EQ(merged.tokens, expected.tokens);
	EXPECT_EQ(count_tokens(corpus.store, merged, all.data()).value(), expected.tokens);
	expect_best_texts(corpus, DrawnQuery(random, 5), {}, SIZE_MAX);
	EXPECT_TRUE(verify_segment(corpus.store.arena(), corpus.store, merged, Similarity::kBm25).is_ok());
	merged.tokens++;
	EXPECT_FALSE(verify_segment(corpus.store.arena(), corpus.store, merged, Similarity::kBm25).is_ok());
}

} /* namespace */
} /* namespace vecext::postings */
