/* runs_test.cpp: the bytes of runs, and segments whose runs are packed. */
#include "core/postings/runs.h"

#include <gtest/gtest.h>

#include <numeric>

#include "corpus.h"
#include "vecext/postings/verify.h"

namespace vecext::postings {
namespace {

RunFormat format_of_last_region(Layout layout, uint32_t documents)
{
	Segment segment{};
	segment.documents = documents;
	return {layout, segment, regions_of(segment) - 1};
}

std::vector<uint8_t> bare_run_of(const RunFormat &format, const std::vector<uint16_t> &places)
{
	const auto count = static_cast<uint32_t>(places.size());
	const std::vector<uint8_t> codes(count, kBareCode);
	std::vector<uint8_t> body(format.bytes(count) - sizeof(RunHeader), 0xff);
	format.write({places.data(), codes.data(), count}, body.data());
	return body;
}

TEST(PostingsRuns, KeepTheirStoredForm)
{
	const RunFormat format = format_of_last_region(Layout::kBareRuns, 1'000);
	EXPECT_EQ(bare_run_of(format, {0, 255, 256, 998, 999}), (std::vector<uint8_t>{0, 255, 0, 230, 231, 0b1100'1011}));
}

TEST(PostingsRuns, ReturnTheirPlacesAtAnyDensity)
{
	std::mt19937 random(82);
	uint16_t buffer[kLongestBareRun];
	for (const uint32_t documents : {1, 256, 257, 5'000, 65'536, 65'537, 70'000}) {
		const RunFormat format = format_of_last_region(Layout::kBareRuns, documents);
		std::vector<uint16_t> all((documents - 1) % kRegionDocuments + 1);
		std::iota(all.begin(), all.end(), 0);
		std::shuffle(all.begin(), all.end() - 1, random); /* each run has the region's last place */
		for (uint32_t count = 1; count <= std::min<size_t>(all.size(), kLongestBareRun); count++) {
			std::vector<uint16_t> places(all.end() - count, all.end());
			std::ranges::sort(places);
			const std::vector<uint8_t> body = bare_run_of(format, places);
			const auto run = format.read(body.data(), count, buffer);
			ASSERT_EQ(std::vector(run.places, run.places + run.count), places) << documents;
			ASSERT_EQ(run.codes[count - 1], kBareCode);
		}
	}
}

TEST(PostingsRuns, FillTheFreeSpaceOfAPage)
{
	for (const Layout layout : {Layout::kRuns, Layout::kBareRuns})
		for (const uint32_t documents : {1, 5'000, 65'536}) {
			const RunFormat format = format_of_last_region(layout, documents);
			for (uint32_t space = format.bytes(1); space <= kPageBytes; space += 2) {
				const uint32_t count = format.capacity(space);
				ASSERT_LE(format.bytes(count), space);
				ASSERT_TRUE(format.bytes(count + 1) > space || count == kLongestBareRun) << space;
			}
		}
}

TEST(PostingsRuns, NoticeAWrongBit)
{
	const RunFormat format = format_of_last_region(Layout::kBareRuns, kRegionDocuments);
	std::vector<uint16_t> places(kLongestBareRun);
	std::iota(places.begin(), places.end(), 30'000);
	const std::vector<uint8_t> body = bare_run_of(format, places);
	for (size_t bit = 8 * places.size(); bit < 8 * body.size(); bit++) {
		std::vector<uint8_t> damaged = body;
		damaged[bit / 8] ^= 1 << bit % 8;
		ASSERT_EQ(format.read(damaged.data(), kLongestBareRun, places.data()).count, 0U) << bit;
	}
	EXPECT_EQ(format.read(body.data(), kLongestBareRun + 1, places.data()).count, 0U);
}

TEST(PostingsRuns, SurviveMergesAcrossRegions)
{
	std::mt19937 random(83);
	Corpus corpus;
	for (const uint32_t count : {60'000, 9'000})
		corpus.draw_segment(random, count, 40, [](std::mt19937 &) { return 1.0f; });
	ASSERT_TRUE(corpus.merge().is_ok());
	const uint32_t pages_with_codes = corpus.segments[0].pages;
	corpus.segments[0].flags |= Segment::kBareRuns; /* so the first merge packs runs, and the second reads them */
	ASSERT_TRUE(corpus.merge().is_ok() && corpus.merge().is_ok());
	EXPECT_LT(corpus.segments[0].pages, pages_with_codes - 8);

	const auto digest = verify_segment(corpus.store.arena(), corpus.store, corpus.segments[0], corpus.similarity);
	ASSERT_TRUE(digest.is_ok());
	for (uint32_t i = 0; i < corpus.vectors.size(); i++)
		ASSERT_TRUE(digest.value()->matches(i, corpus.similarity, corpus.vectors[i].view())) << i;
}

} /* namespace */
} /* namespace vecext::postings */
