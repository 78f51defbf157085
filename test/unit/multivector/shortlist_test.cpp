/* shortlist_test.cpp: segments of multivectors are built, merged, verified and searched. */
#include <gtest/gtest.h>

#include <set>

#include "code_sets.h"
#include "multivector/points.h"
#include "vecext/postings/row_map.h"

namespace vecext::multivector {
namespace {

/* One point in 50 is NULL. */
std::vector<OwnedRows> draw_points(uint32_t seed, uint32_t count, uint32_t dimensions)
{
	std::mt19937 random(seed);
	std::vector<OwnedRows> points(count);
	for (OwnedRows &point : points)
		point = draw_rows(random, random() % 50 == 0 ? 0 : 1 + random() % 8, dimensions);
	return points;
}

std::set<uint32_t> listed_points(Points &points, const OwnedRows &query, uint64_t candidates)
{
	Shortlist found = {};
	EXPECT_TRUE(points.list(query, candidates, found).is_ok());
	std::set<uint32_t> listed;
	for (const ListedDocument &document : found.documents)
		EXPECT_TRUE(listed.insert(document.row.block).second);
	return listed;
}

TEST(MultivectorSegment, IsTheSameInAllSets)
{
	std::vector<std::vector<uint8_t>> contents;
	std::vector<std::set<uint32_t>> lists;
	test::for_each_set([&] {
		Points points;
		points.add_segment(draw_points(1, 600, 13));
		contents.emplace_back();
		for (const auto &page : points.store.pages)
			contents.back().insert(contents.back().end(), page.content.begin(), page.content.end());
		std::mt19937 random(2);
		lists.push_back(listed_points(points, draw_rows(random, 40, 13), 30));
		EXPECT_TRUE(contents.back() == contents.front());
		EXPECT_EQ(lists.back(), lists.front());
	});
}

/* With two dimensions, centroids stand for their rows almost exactly. */
TEST(MultivectorSegment, ListsTheBestThatPass)
{
	Points points;
	points.add_segment(draw_points(3, 3000, 2));
	points.filter = [](uint32_t point) { return point % 3 == 0; };
	std::mt19937 random(4);
	for (const uint32_t rows : {1U, 32U, 70U}) {
		const OwnedRows query = draw_rows(random, rows, 2);
		std::vector<std::pair<double, uint32_t>> ranked;
		for (uint32_t point = 0; point < 3000; point += 3)
			ranked.emplace_back(plain_distance(points.values[point], query, Metric::kInnerProduct), point);
		std::sort(ranked.begin(), ranked.end());
		const std::set<uint32_t> listed = listed_points(points, query, 60);
		EXPECT_EQ(listed.size(), 60U);
		EXPECT_TRUE(std::ranges::all_of(listed, points.filter));
		for (size_t i = 0; i < 10; i++)
			EXPECT_TRUE(listed.contains(ranked[i].second)) << rows << " rows, rank " << i;
	}
}

/* Each point must find itself, whatever the other rows of the segment look like. */
TEST(MultivectorSegment, RanksBesideOutliersAndEqualRows)
{
	for (const bool has_outlier : {true, false}) {
		std::mt19937 random(8);
		std::vector<OwnedRows> values(1000);
		for (OwnedRows &value : values) {
			value = draw_rows(random, 12, 16);
			for (size_t i = 0; !has_outlier && i < size_t{9} * 16; i++)
				value.elements[i] = 0.5F + value.elements[i] / 1000;
		}
		if (has_outlier)
			values[0] = {std::vector<float>(16, 1e7), 16};
		Points points;
		points.add_segment(values);
		for (uint32_t point = 1; point < 1000; point += 50)
			EXPECT_TRUE(listed_points(points, values[point], 20).contains(point)) << point << ", " << has_outlier;
	}
}

TEST(MultivectorSegment, MergeKeepsCodesAndDropsRemovedRows)
{
	Points points;
	points.add_segment(draw_points(5, 1400, 6), 0);
	points.add_segment({{{}, 6}});
	points.add_segment(draw_points(6, 300, 6));
	EXPECT_EQ(points.segments[0].terms, 0U);
	for (auto &page : points.store.pages)
		for (uint32_t slot = 0; page.kind == postings::PageKind::kRowMap && slot < page.size / 6; slot++)
			if (postings::read_row(page.content.data(), slot).block % 2 == 1)
				postings::remove_row(page.content.data(), slot);
	ASSERT_TRUE(points.merge().is_ok());
	ASSERT_EQ(points.segments[0].documents, 851U);
	EXPECT_GT(points.segments[0].terms, 400U);
	const Result<const uint64_t *> hashes = points.verify();
	ASSERT_TRUE(hashes.is_ok()) << hashes.status().message();
	for (uint32_t document = 0; document < 851; document++)
		EXPECT_EQ(hashes.value()[document], hash_of_codes(points.codes_of(points.values[2 * document])));
}

TEST(MultivectorSegment, ReadsStreamsWithTwoLevelsOfBranches)
{
	Points points;
	std::vector<OwnedRows> values(3, {std::vector<float>(300'000, 1), 1});
	values[2].elements.back() = 2;
	points.add_segment(values);
	ASSERT_GT(points.segments[0].pages, 1100U);
	EXPECT_TRUE(points.verify().is_ok());
	Shortlist found = {};
	ASSERT_TRUE(points.list({{1}, 1}, 10, found).is_ok());
	ASSERT_EQ(found.documents.size(), 3U);
	EXPECT_FLOAT_EQ(found.documents[2].estimate, 2);
}

TEST(MultivectorSegment, ListsFewOfManyNulls)
{
	Points points;
	std::vector<OwnedRows> values(5000, {{}, 1});
	values[4000] = {{1}, 1};
	points.add_segment(values);
	EXPECT_EQ(listed_points(points, {{1}, 1}, 100), std::set<uint32_t>{4000});
}

TEST(MultivectorSegment, ReportsAPageThatIsReusedAtAnyRead)
{
	Points points;
	points.add_segment(draw_points(7, 400, 4));
	const OwnedRows query = {{1, 2, 3, 4}, 4};
	Shortlist found = {};
	ASSERT_TRUE(points.list(query, 10, found).is_ok());
	for (uint64_t reads = UINT64_MAX - points.store.reads_left; reads-- > 0;) {
		points.store.reads_left = reads;
		EXPECT_TRUE(postings::is_missing_page(points.list(query, 10, found))) << reads;
		points.store.check_idle();
	}
}

} /* namespace */
} /* namespace vecext::multivector */
