/* search_test.cpp: the stream of candidates is complete and ordered, and its bounds are true and tight. */
#include <gtest/gtest.h>

#include <bit>
#include <cfloat>
#include <set>

#include "corpus.h"

namespace vecext::postings {
namespace {

Overlap true_overlap(const OwnedVector &vector, const OwnedVector &query)
{
	for (const uint32_t key : vector.keys)
		if (std::binary_search(query.keys.begin(), query.keys.end(), key))
			return Overlap::kCommon;
	return vector.is_null ? Overlap::kNull : Overlap::kDisjoint;
}

/* Checks the whole contract of search.h against the operator. */
void check_stream(Corpus &corpus, const OwnedVector &query, const SearchOptions &options = {},
				  const std::function<bool(uint32_t)> &is_dead = nullptr)
{
	Search &search = corpus.search(query, options);
	const bool is_limited = options.max_distance != INFINITY;
	std::vector<bool> seen(corpus.vectors.size());
	Candidate previous{};
	previous.bound = -INFINITY;
	for (const Candidate &candidate : read_all(search)) {
		const uint32_t i = candidate.row.block;
		const double distance = corpus.distance(i, query);
		ASSERT_FALSE(seen.at(i)) << i;
		ASSERT_PRED2(is_at_most, previous.bound, candidate.bound) << i;
		ASSERT_PRED2(is_at_most, candidate.bound, distance) << i;
		ASSERT_TRUE(!is_limited || candidate.bound <= options.max_distance) << i;
		ASSERT_EQ(candidate.overlap, true_overlap(corpus.vectors[i], query)) << i;
		ASSERT_TRUE(previous.overlap != Overlap::kNull || candidate.overlap == Overlap::kNull) << i;
		ASSERT_TRUE(!std::isnan(distance) || corpus.vectors[i].keys.empty() || search.may_be_nan()) << i;
		ASSERT_EQ(read_row(corpus.store.pages[candidate.map_block].content.data(), candidate.map_slot).block, i);
		seen[i] = true;
		previous = candidate;
	}
	ASSERT_TRUE(search.status().is_ok()) << search.status().message();
	for (uint32_t i = 0; i < seen.size(); i++) {
		const bool excluded = (is_dead && is_dead(i)) || (options.accept && !options.accept(options.context, {i, 1})) ||
							  (options.only_common && true_overlap(corpus.vectors[i], query) != Overlap::kCommon);
		if (excluded || !is_limited || corpus.distance(i, query) <= options.max_distance) {
			ASSERT_EQ(seen[i], !excluded) << i;
		}
	}
}

/* How many rows a caller measures before the ten nearest are certain. */
size_t rows_measured(Corpus &corpus, Search &search, const OwnedVector &query)
{
	std::multiset<double> distances;
	for (Candidate candidate{}; search.next(&candidate);) {
		if (distances.size() >= 10 && *std::next(distances.begin(), 9) <= candidate.bound)
			break;
		distances.insert(corpus.distance(candidate.row.block, query));
	}
	return distances.size();
}

ValueSource draw_value_source(std::mt19937 &random)
{
	const auto with_exponents = [](uint32_t first, uint32_t count) -> ValueSource {
		return [=](std::mt19937 &r) {
			const auto exponent = static_cast<uint32_t>(first + r() % count);
			return std::bit_cast<float>(static_cast<uint32_t>(r() & 0x807fffff) | exponent << 23 | 1);
		};
	};
	const ValueSource sources[] = {
		positive_value,
		signed_value,
		[](std::mt19937 &) { return 1.0f; },
		[](std::mt19937 &r) { return r() % 2 == 0 ? 255.0f : -std::nextafter(254.0f, 255.0f); },
		[](std::mt19937 &r) { return static_cast<float>(1 + r() % 9) * FLT_TRUE_MIN; },
		[](std::mt19937 &r) { return r() % 100 == 0 ? FLT_MAX : signed_value(r); },
		with_exponents(0, 255),
		with_exponents(48, 32), /* products and norms underflow */
		with_exponents(184, 9), /* they overflow */
		with_exponents(115, 24),
	};
	return sources[random() % std::size(sources)];
}

SearchOptions draw_options(std::mt19937 &random, const Corpus &corpus, const OwnedVector &query)
{
	SearchOptions options;
	options.wanted = random() % 20 == 0 ? UINT64_MAX : random() % 30;
	options.only_common = random() % 3 == 0;
	options.memory_limit = corpus.vectors.size() << random() % 8;
	if (random() % 3 == 0)
		options.max_distance = corpus.distance(random() % corpus.vectors.size(), query);
	if (random() % 3 == 0) {
		options.accept = [](void *, Row row) { return row.block % 3 == 0; };
		options.accepted_share = static_cast<double>(random() % 3) / 2;
	}
	return options;
}

/* Builds segments, searches them, removes rows, merges, and searches again. */
void check_random_corpus(uint32_t seed, std::initializer_list<uint32_t> sizes, uint32_t terms, int queries)
{
	SCOPED_TRACE(seed);
	std::mt19937 random(seed);
	Corpus corpus;
	corpus.similarity = seed % 2 == 0 ? Similarity::kInnerProduct : Similarity::kCosine;
	const ValueSource usual = seed < 2 ? signed_value : draw_value_source(random);
	const auto values = [&] { return seed >= 2 && random() % 4 == 0 ? draw_value_source(random) : usual; };
	for (const uint32_t size : sizes)
		corpus.draw_segment(random, size, terms, values());
	const auto is_dead = [](uint32_t i) { return i % 7 == 3; };
	corpus.mark_rows(remove_row, is_dead);
	for (int i = 0; i < queries && !testing::Test::HasFailure(); i++) {
		ASSERT_TRUE(i != queries / 2 || corpus.merge().is_ok());
		const OwnedVector query = draw_vector(random, terms, i % 2, values());
		check_stream(corpus, query, draw_options(random, corpus, query), is_dead);
	}
}

TEST(PostingsSearch, AgreesWithTheOperatorOnRuns)
{
	for (uint32_t seed = 0; seed < 500; seed++)
		check_random_corpus(seed, {1 + seed % 130, seed % 3, 40}, 2 + seed % 40, 20);
}

TEST(PostingsSearch, AgreesWithTheOperatorOnColumns)
{
	for (uint32_t seed = 0; seed < 16; seed++)
		check_random_corpus(seed, {12'000 + seed, 100}, 5, 6);
}

TEST(PostingsSearch, AgreesWithTheOperatorAcrossRegions)
{
	check_random_corpus(0, {131'073, 30'000}, 8, 4);
	check_random_corpus(1, {65'536, 20'000}, 8, 4);
}

TEST(PostingsSearch, SkipsRegionsWithoutPostings)
{
	std::vector<OwnedVector> vectors(200'000);
	vectors[3] = vectors[199'999] = {{5}, {2}};
	vectors[131'072] = {{5}, {-2}};
	Corpus corpus;
	corpus.add_segment(vectors);
	check_stream(corpus, {{5}, {1}});
}

TEST(PostingsSearch, FindsColumnsWhoseWeightRoundsToNothing)
{
	std::vector<OwnedVector> vectors(4'000, {{1}, {1}});
	vectors[7] = {{2}, {1}};
	vectors[8] = {{3}, {1}};
	Corpus corpus;
	corpus.add_segment(vectors);
	ASSERT_EQ(corpus.segments[0].columns, 1u);
	check_stream(corpus, {{1, 2}, {1e-9f, 1}});
}

TEST(PostingsSearch, BoundsTheLongestVectors)
{
	for (const Similarity similarity : {Similarity::kInnerProduct, Similarity::kCosine}) {
		std::mt19937 random(1);
		std::vector<OwnedVector> vectors(4);
		for (uint32_t key = 0; key < 16'000; key++) {
			vectors[0].add(key, 255);
			vectors[1].add(key, -255);
			vectors[2].add(key, signed_value(random));
			vectors[3].add(key, key == 0 ? 255 : 0.045f); /* each addition of its square rounds up */
		}
		Corpus corpus;
		corpus.similarity = similarity;
		corpus.add_segment(vectors);
		for (const OwnedVector &vector : vectors)
			corpus.add_segment({vector});
		for (const OwnedVector &query : vectors)
			check_stream(corpus, query);
	}
}

TEST(PostingsSearch, MeasuresFewRowsEvenForTheLongestQuery)
{
	std::mt19937 random(1);
	std::vector<OwnedVector> vectors(3'000);
	for (OwnedVector &vector : vectors)
		for (uint32_t key = random() % 500; key < 16'000; key += 1 + random() % 500)
			vector.add(key, positive_value(random));
	OwnedVector longest;
	for (uint32_t key = 0; key < 16'000; key++)
		longest.add(key, positive_value(random));
	Corpus corpus;
	corpus.add_segment(vectors);
	for (const OwnedVector &query : {vectors[0], longest}) {
		Search &search = corpus.search(query);
		EXPECT_LE(rows_measured(corpus, search, query), 20u);
		EXPECT_EQ(search.counters().passes, 1u);
		EXPECT_FALSE(search.may_be_nan());
	}
}

TEST(PostingsSearch, TiesCostNeitherRowsNorMemory)
{
	const OwnedVector vector = {{1, 2, 3}, {0.1f, 0.7f, 1.3f}};
	Corpus corpus;
	corpus.add_segment(std::vector<OwnedVector>(70'000, vector));
	EXPECT_EQ(rows_measured(corpus, corpus.search(vector), vector), 10u);

	SearchOptions options;
	options.memory_limit = 200'000;
	corpus.store.allocated_bytes = 0;
	check_stream(corpus, vector, options);
	EXPECT_LE(corpus.store.allocated_bytes, 200'000 + 2 * options.memory_limit);
}

TEST(PostingsSearch, AFilterAgainstTheBestRowsCostsOneMorePass)
{
	std::vector<OwnedVector> vectors(20'000);
	for (size_t i = 0; i < vectors.size(); i++)
		vectors[i].add(1, static_cast<float>(i + 1));
	Corpus corpus;
	corpus.add_segment(vectors);
	SearchOptions options;
	options.accept = [](void *, Row row) { return row.block < 50; };
	Search &search = corpus.search(vectors[0], options);
	EXPECT_EQ(read_all(search).size(), 50u);
	EXPECT_EQ(search.counters().passes, 2u);
}

TEST(PostingsSearch, KilledRowsSurviveAMergeForStandbys)
{
	std::mt19937 random(1);
	Corpus corpus;
	corpus.draw_segment(random, 300, 10, signed_value);
	const auto is_killed = [](uint32_t i) { return i % 2 == 0; };
	corpus.mark_rows(kill_row, is_killed);
	ASSERT_TRUE(corpus.merge().is_ok());
	const OwnedVector query = draw_vector(random, 10, 0, signed_value);
	SearchOptions options;
	check_stream(corpus, query, options, is_killed);
	options.include_killed = true;
	check_stream(corpus, query, options);
}

TEST(PostingsSearch, StartRewinds)
{
	std::mt19937 random(1);
	Corpus corpus;
	corpus.draw_segment(random, 300, 10, signed_value);
	Search &search = corpus.search(draw_vector(random, 10, 0, signed_value));
	for (int taken = 0; taken <= 300; taken += 50) {
		search.start({});
		Candidate candidate{};
		for (int i = 0; i < taken; i++)
			ASSERT_TRUE(search.next(&candidate));
		search.start({});
		EXPECT_EQ(read_all(search).size(), 300u);
	}
}

TEST(PostingsSearch, ReportsAReusedPageAtAnyRead)
{
	std::mt19937 random(1);
	Corpus corpus;
	corpus.draw_segment(random, 60, 6, signed_value);
	corpus.draw_segment(random, 60, 6, signed_value);
	const OwnedVector query = {{0, UINT32_MAX}, {1, -1}};
	Search &whole = corpus.search(query);
	ASSERT_EQ(read_all(whole).size(), 120u);
	for (uint64_t reads = whole.counters().pages; reads-- > 0;) {
		corpus.store.reads_left = reads;
		Search &search = corpus.search(query);
		read_all(search);
		ASSERT_TRUE(is_missing_page(search.status())) << reads;
		corpus.store.check_idle();
	}
}

} /* namespace */
} /* namespace vecext::postings */
