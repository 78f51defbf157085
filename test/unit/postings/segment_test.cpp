/* segment_test.cpp: building, merging and verifying segments. */
#include <gtest/gtest.h>

#include <ctime>
#include <map>

#include "corpus.h"
#include "vecext/postings/verify.h"

namespace vecext::postings {
namespace {

/* Whether the corpus's only segment is well formed and holds exactly these vectors. */
testing::AssertionResult holds_vectors(Corpus &corpus, const std::vector<OwnedVector> &vectors)
{
	corpus.store.reset_arena();
	const Result<const Digest *> digest =
		verify_segment(corpus.store.arena(), corpus.store, corpus.segments.at(0), corpus.similarity);
	if (!digest.is_ok())
		return testing::AssertionFailure() << digest.status().message();
	for (uint32_t i = 0; i < vectors.size(); i++)
		if (!digest.value()->matches(i, corpus.similarity, vectors[i].view()))
			return testing::AssertionFailure() << "document " << i;
	return testing::AssertionResult(corpus.segments[0].documents == vectors.size());
}

TEST(PostingsSegment, KeepsItsStoredFormat)
{
	Corpus corpus;
	corpus.add_segment({{{7}, {1.5f}}, {{}, {}, true}, {{7}, {0.01f}}, {}});
	const std::vector<std::vector<uint8_t>> expected = {
		{255, 255, 255, 255, 18, 0, 0, 0, /* run */ 0, 0, 2, 0, /* places */ 0, 0, 2, 0, /* codes */ 192, 2},
		{1, 0, 0, 0, /* list */ 7, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 8, 0, 0, 0, /* 1.5 */ 0, 0, 0xc0, 0x3f},
		{0, 0, 0, 0, 1, 0, /* NULL */ 1, 0, 0, 0, 1, 0x40, 2, 0, 0, 0, 1, 0, /* empty */ 3, 0, 0, 0, 1, 0x20},
	};
	std::vector<std::vector<uint8_t>> written;
	written.reserve(expected.size());
	for (const MemoryPages::Page &page : corpus.store.pages)
		written.emplace_back(page.content.data(), page.content.data() + page.size);
	EXPECT_EQ(written, expected);
}

TEST(PostingsSegment, WithoutDocumentsHasNoPages)
{
	Corpus corpus;
	ASSERT_TRUE(corpus.merge().is_ok());
	corpus.add_segment({});
	EXPECT_TRUE(corpus.store.pages.empty());
	corpus.add_segment({{{1}, {1}}});
	corpus.mark_rows(remove_row, [](uint32_t) { return true; });
	ASSERT_TRUE(corpus.merge().is_ok());
	EXPECT_EQ(corpus.segments[0].pages, 0u);
	EXPECT_TRUE(holds_vectors(corpus, {}));
}

TEST(PostingsSegment, RepeatedMergesLoseNoPrecision)
{
	for (const Similarity similarity : {Similarity::kInnerProduct, Similarity::kCosine}) {
		std::mt19937 random(1);
		Corpus corpus;
		corpus.similarity = similarity;
		for (const float scale : {1.0f, 1.4f, 3.0f, 0.01f, 20.0f, 1e30f}) {
			corpus.draw_segment(random, 3 * kRowsPerPage, 12, [&](std::mt19937 &r) { return scale * signed_value(r); });
			ASSERT_TRUE(corpus.merge().is_ok());
			ASSERT_TRUE(holds_vectors(corpus, corpus.vectors));
		}
		EXPECT_GT(corpus.segments[0].columns, 0u);
	}
}

TEST(PostingsSegment, AMergeDropsRemovedRowsAndTheirTerms)
{
	std::mt19937 random(1);
	Corpus corpus;
	for (int i = 0; i < 9; i++)
		corpus.draw_segment(random, 100, 3'000, signed_value);
	corpus.mark_rows(remove_row, [](uint32_t i) { return i % 3 != 0; });
	ASSERT_TRUE(corpus.merge().is_ok());

	std::vector<OwnedVector> kept;
	std::map<uint32_t, uint64_t> frequencies;
	for (size_t i = 0; i < corpus.vectors.size(); i += 3)
		for (const uint32_t key : kept.emplace_back(corpus.vectors[i]).keys)
			frequencies[key]++;
	EXPECT_TRUE(holds_vectors(corpus, kept));
	EXPECT_EQ(corpus.segments[0].terms, frequencies.size());
	uint64_t squares = 0;
	for (const auto &[key, frequency] : frequencies) {
		const uint32_t keys[] = {key, key + 1};
		uint64_t found[] = {0, 0};
		ASSERT_TRUE(add_document_frequencies(corpus.store, corpus.segments[0], keys, 2, found).is_ok());
		ASSERT_EQ(found[0], frequency);
		ASSERT_EQ(found[1], 0u);
		squares += frequency * frequency;
	}
	EXPECT_EQ(corpus.segments[0].squares, static_cast<double>(squares));
}

TEST(PostingsSegment, TreesGrowToTwoLevels)
{
	Corpus corpus;
	Builder *builder = Builder::create(corpus.store.arena(), corpus.similarity, SIZE_MAX);
	for (uint32_t i = 0; i < 1'400'000; i++) {
		const float value = 1;
		builder->add({i, 1}, {&i, &value, i % 3 == 0 ? 1u : 0u});
	}
	corpus.segments = {builder->write(corpus.store, ++corpus.store.writing)};
	ASSERT_EQ(corpus.segments[0].dictionary_height, 2);

	SearchOptions options;
	options.only_common = true;
	const std::vector<Candidate> found = read_all(corpus.search({{0, 4, 1'399'998}, {1, 1, 2}}, options));
	ASSERT_EQ(found.size(), 2u);
	EXPECT_EQ(found[0].row.block, 1'399'998u);
	EXPECT_EQ(found[1].row.block, 0u);
	std::vector<Block> blocks(row_map_pages(corpus.segments[0]));
	ASSERT_TRUE(find_row_map_blocks(corpus.store, corpus.segments[0], blocks.data()).is_ok());
	EXPECT_EQ(blocks.back(), found[0].map_block);
	EXPECT_TRUE(verify_segment(corpus.store.arena(), corpus.store, corpus.segments[0], corpus.similarity).is_ok());
}

TEST(PostingsSegment, VisitsEachPageOnce)
{
	struct Visits final : PageVisitor {
		std::multimap<Block, PageKind> pages;
		void visit(Block block, PageKind kind) override { pages.emplace(block, kind); }
	} visited, written;
	std::mt19937 random(1);
	Corpus corpus;
	corpus.draw_segment(random, 20'000, 20, positive_value);
	for (Block block = 0; block < corpus.store.pages.size(); block++)
		written.visit(block, corpus.store.pages[block].kind);
	ASSERT_TRUE(visit_pages(corpus.store, corpus.segments[0], visited).is_ok());
	EXPECT_EQ(visited.pages, written.pages);
}

TEST(PostingsSegment, BuildAndMergeKeepToTheirMemory)
{
	constexpr size_t kLimit = 4 << 20, kFixed = 300'000;
	std::mt19937 random(1);
	Corpus corpus;
	Builder *builder = Builder::create(corpus.store.arena(), corpus.similarity, kLimit);
	while (!builder->is_full())
		builder->add({builder->documents(), 1}, draw_vector(random, 200, 0, signed_value).view());
	corpus.segments.assign(2, builder->write(corpus.store, ++corpus.store.writing));
	EXPECT_GT(corpus.store.allocated_bytes, kLimit * 9 / 10);
	EXPECT_LT(corpus.store.allocated_bytes, kLimit + kFixed);

	corpus.store.allocated_bytes = 0;
	ASSERT_TRUE(corpus.merge().is_ok());
	EXPECT_LT(corpus.store.allocated_bytes, 2 * kMergeBytesPerInput + kFixed);
}

TEST(PostingsSegment, CollidingKeysDoNotMakeABuildQuadratic)
{
	/* The keys whose Fibonacci hash begins with eight zero bits. */
	std::vector<OwnedVector> vectors(10);
	uint32_t key = 0;
	for (OwnedVector &vector : vectors)
		for (; vector.keys.size() < 16'000; key++)
			if (key * uint64_t{0x9e3779b97f4a7c15} >> 56 == 0)
				vector.add(key, 1);
	Corpus corpus;
	const std::clock_t start = std::clock();
	corpus.add_segment(vectors);
	/* CPU time. Without the seeded hash, this build makes more than 10^10 probes. */
	EXPECT_LT(std::clock() - start, 3 * CLOCKS_PER_SEC);
	EXPECT_TRUE(holds_vectors(corpus, vectors));
}

TEST(PostingsSegment, AMergeRefusesTooManyRows)
{
	Corpus corpus;
	corpus.segments.resize(2);
	corpus.segments[0].documents = kMaxDocuments;
	corpus.segments[1].documents = 1;
	EXPECT_STREQ(corpus.merge().message(), "a segment cannot have 2147483649 rows; the limit is 2147483648");
}

TEST(PostingsSegment, TheDigestNoticesAnotherVector)
{
	Corpus corpus;
	corpus.add_segment({{{1, 2}, {1, 2}}});
	ASSERT_TRUE(holds_vectors(corpus, corpus.vectors));
	const std::vector<OwnedVector> others = {
		{}, {{1}, {1}}, {{1, 3}, {1, 2}}, {{1, 2}, {1, -2}}, {{1, 2}, {0.99f, 2}}, {{1, 2}, {1, 2.001f}}};
	for (const OwnedVector &other : others)
		EXPECT_FALSE(holds_vectors(corpus, {other}));
}

TEST(PostingsSegment, VerificationNoticesAChangedByte)
{
	std::vector<OwnedVector> vectors(2'800, {{1}, {1}});
	vectors[5] = vectors[2'000] = {{2, 3}, {1, -1}};
	Corpus corpus;
	corpus.add_segment(vectors);
	ASSERT_EQ(corpus.segments[0].columns, 1u);
	for (MemoryPages::Page &page : corpus.store.pages) {
		/* Only the table can tell that a row is wrong. */
		for (size_t i = 0; page.kind != PageKind::kRowMap && i < page.size; i += i < 80 ? 1 : 97) {
			/* A slightly greater bound of a list's values is still a bound, and no list reaches
 * the bytes that the last run page gains. */
			const bool is_harmless = (page.kind == PageKind::kDictionary && i >= 20 && i % 20 < 2) ||
									 (page.kind == PageKind::kRuns && i == 4);
			page.content[i] ^= 0x98;
			read_all(corpus.search({{2, 3}, {1, 1}}));
			EXPECT_EQ(static_cast<bool>(holds_vectors(corpus, vectors)), is_harmless)
				<< "byte " << i << " of kind " << static_cast<int>(page.kind);
			page.content[i] ^= 0x98;
		}
	}
}

} /* namespace */
} /* namespace vecext::postings */
