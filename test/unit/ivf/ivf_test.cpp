/* ivf_test.cpp: segments of dense vectors are well formed, and their searches reach the recall that was asked for. */
#include <array>
#include <bit>

#include <gtest/gtest.h>

#include "dense_rows.h"

namespace vecext::ivf {
namespace {

constexpr size_t kIvfQueries = 40;

/* Removes the last rows, which become the queries. */
std::vector<Values> take_queries(std::vector<Values> &rows)
{
	std::vector<Values> queries(rows.end() - kIvfQueries, rows.end());
	rows.resize(rows.size() - kIvfQueries);
	return queries;
}

double recall_of(DenseRows &index, const std::vector<Values> &queries, const SearchOptions &options = {.wanted = 10})
{
	double hits = 0;
	for (const Values &query : queries) {
		std::vector<double> all, found;
		for (uint32_t row = 0; row < index.values.size(); row++)
			if (index.filter(row))
				all.push_back(index.distance(query, row));
		std::ranges::nth_element(all, all.begin() + static_cast<ptrdiff_t>(options.wanted) - 1);
		EXPECT_TRUE(index.search(query, options, found).is_ok());
		hits +=
			static_cast<double>(std::ranges::count_if(found, [&](double d) { return d <= all[options.wanted - 1]; }));
	}
	return hits / static_cast<double>(queries.size() * options.wanted);
}

TEST(Ivf, ReachesItsRecallByEachMetric)
{
	std::vector<Values> rows = draw_vectors(6000, 100, 50, 1);
	for (size_t i = 0; i < rows.size(); i++)
		kernels().scale_f32(rows[i].data(), 1 + static_cast<float>(i % 7) / 10, rows[i].data(), rows[i].size());
	const std::vector<Values> queries = take_queries(rows);
	for (const Metric metric : {Metric::kL2, Metric::kInnerProduct, Metric::kCosine}) {
		DenseRows index(metric, rows);
		ASSERT_TRUE(index.add_segment(rows).is_ok());
		EXPECT_STREQ(index.verify().message(), "");
		EXPECT_GE(recall_of(index, queries), 0.95);
		EXPECT_LT(index.counters.coarse_codes, kIvfQueries * rows.size());
		EXPECT_GE(recall_of(index, queries, {.wanted = 100, .effort = 100}), 0.99);
	}
}

TEST(Ivf, FindsTheFewMatchesInARangeWheneverItsBitmapComes)
{
	std::vector<Values> rows = draw_vectors(20000, 96, 200, 1);
	const std::vector<Values> queries = take_queries(rows);
	DenseRows index(Metric::kCosine, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	index.filter = [](uint32_t row) { return row % 100 == 0; };
	for (const int step : {-1, 2, 5, 10, 20}) {
		double hits = 0, matches = 0;
		for (const Values &query : queries) {
			std::vector<double> all, found;
			for (uint32_t row = 0; row < rows.size(); row += 100)
				all.push_back(index.distance(query, row));
			std::ranges::nth_element(all, all.begin() + 3);
			const auto bound = static_cast<float>(2 * all[3]); /* the square of the chord */
			index.has_bitmap = false;
			index.step_of_bitmap = step;
			ASSERT_TRUE(index.search(query, {.wanted = 40, .care = Care::kRows, .max_distance = bound}, found).is_ok());
			hits += static_cast<double>(std::ranges::count_if(found, [&](double d) { return d < all[3]; }));
			matches += 3;
		}
		EXPECT_GE(hits / matches, 0.99) << "the bitmap comes after step " << step;
	}
}

TEST(Ivf, TestsFewRowsBehindThoseWantedIfFewPass)
{
	constexpr uint32_t kRowsPerMatch = 200;
	std::vector<Values> rows = draw_vectors(20000, 96, 200, 1);
	const std::vector<Values> queries = take_queries(rows);
	DenseRows index(Metric::kCosine, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	index.filter = [](uint32_t row) { return row % kRowsPerMatch == 0; };
	EXPECT_GE(recall_of(index, queries, {.wanted = 10, .effort = 30, .care = Care::kRows}), 0.98);
	uint64_t tests = 0;
	index.filter = [&](uint32_t row) {
		tests++;
		return row % kRowsPerMatch == 0;
	};
	std::vector<double> found;
	for (const Values &query : queries)
		ASSERT_TRUE(index.search(query, {.wanted = 2, .care = Care::kRows}, found).is_ok());
	EXPECT_LT(tests / queries.size(), 15 * kRowsPerMatch) << "22 leaders that pass would take more";
}

/* The lengths are log-normal, and span a factor of a thousand. */
TEST(Ivf, ReachesItsRecallOnRowsOfVeryUnequalLengths)
{
	std::vector<Values> rows = draw_vectors(12000, 64, 100, 0.7F);
	std::mt19937_64 random(rows.size());
	for (Values &row : rows) {
		const auto steps = static_cast<float>(std::popcount(random()) - 32);
		kernels().scale_f32(row.data(), std::exp(steps / 4), row.data(), row.size());
	}
	const std::vector<Values> queries = take_queries(rows);
	for (const Metric metric : {Metric::kL2, Metric::kInnerProduct}) {
		DenseRows index(metric, rows);
		ASSERT_TRUE(index.add_segment(rows).is_ok());
		EXPECT_STREQ(index.verify().message(), "");
		EXPECT_GE(recall_of(index, queries), 0.98);
		EXPECT_LT(index.counters.coarse_codes, kIvfQueries * rows.size() / 2);
	}
}

TEST(Ivf, ReachesItsRecallOnTwoScalesOfRows)
{
	std::vector<Values> rows = draw_vectors(12000, 64, 100, 0.7F);
	const std::vector<Values> queries = take_queries(rows);
	for (size_t i = 0; i < rows.size(); i += 4)
		kernels().scale_f32(rows[i].data(), 20, rows[i].data(), rows[i].size());
	for (const uint32_t lists_per_row : {1, 2}) {
		DenseRows index(Metric::kInnerProduct, rows);
		ASSERT_TRUE(index.add_segment(rows, {.lists_per_row = lists_per_row}).is_ok());
		EXPECT_GE(recall_of(index, queries), 0.95) << lists_per_row;
	}
}

/* Compares the searches with those of a new index on the rows that are left. */
void expect_cost_of_new_index(DenseRows &lived, Metric metric, const std::vector<Values> &queries)
{
	std::vector<Values> rows = lived.values;
	std::erase(rows, Values());
	DenseRows fresh(metric, rows);
	ASSERT_TRUE(fresh.add_segment(rows).is_ok());
	EXPECT_GE(recall_of(lived, queries), recall_of(fresh, queries) - 0.02);
	EXPECT_LT(lived.counters.lists, 2 * fresh.counters.lists);
	EXPECT_LT(lived.counters.fine_codes, 2 * fresh.counters.fine_codes);
}

TEST(Ivf, IsNotSlowedByOldVersionsOfLongRows)
{
	std::vector<Values> rows = draw_vectors(6000, 64, 100, 0.7F);
	const std::vector<Values> queries = take_queries(rows);
	const size_t live = rows.size();
	for (size_t i = 0; i < live; i += 8)
		kernels().scale_f32(rows[i].data(), 20, rows[i].data(), rows[i].size());
	for (size_t version = 0; version < 1200; version++)
		rows.push_back(rows[version % 20 * 8]);
	DenseRows index(Metric::kInnerProduct, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	EXPECT_STREQ(index.verify().message(), "");
	EXPECT_GE(recall_of(index, queries), 0.95);
	index.remove_rows([&](uint32_t row) { return row >= live; });
	expect_cost_of_new_index(index, Metric::kInnerProduct, queries);
}

/* Each row is the sum of three words. The versions must not take the centres of the words that they share. */
TEST(Ivf, IsNotSlowedByOldVersionsOfNeighbours)
{
	const std::vector<Values> words = draw_vectors(150, 96, 150, 0);
	std::mt19937_64 random(1);
	std::vector<Values> rows(8000, Values(96));
	for (size_t i = 0; i < rows.size(); i++)
		for (const size_t word : {i % words.size(), random() % words.size(), random() % words.size()})
			std::ranges::transform(rows[i], words[word], rows[i].begin(), std::plus());
	const size_t live = rows.size();
	std::vector<Values> queries(rows.begin() + 1, rows.begin() + 141);
	for (size_t i = 0; i < queries.size(); i++) {
		const Values updated = rows[i % 20 * words.size()];
		rows.resize(rows.size() + 10, updated);
		std::ranges::transform(queries[i], updated, queries[i].begin(),
							   [](float own, float near) { return std::lerp(near, own, 0.2F); });
	}
	for (const Metric metric : {Metric::kL2, Metric::kCosine, Metric::kInnerProduct}) {
		DenseRows index(metric, rows);
		ASSERT_TRUE(index.add_segment(rows).is_ok());
		EXPECT_STREQ(index.verify().message(), "");
		index.remove_rows([&](uint32_t row) { return row >= live; });
		expect_cost_of_new_index(index, metric, queries);
	}
}

TEST(Ivf, KeepsItsListOfFarRowsBesideCopiesOfTheLongest)
{
	std::vector<Values> rows = draw_vectors(6000, 64, 100, 0.7F);
	const std::vector<Values> queries = take_queries(rows);
	const size_t live = rows.size();
	for (size_t i = 0; i < live; i += 30)
		kernels().scale_f32(rows[i].data(), i == 0 ? 40 : 20, rows[i].data(), rows[i].size());
	rows.resize(live + 1000, Values(rows[0]));
	DenseRows index(Metric::kInnerProduct, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	index.remove_rows([&](uint32_t row) { return row >= live; });
	expect_cost_of_new_index(index, Metric::kInnerProduct, queries);
}

/* Each query is a short row, and its best rows are copies of that row made long. */
TEST(Ivf, FindsTheCopiesOfLongRows)
{
	std::vector<Values> rows = draw_vectors(3000, 96, 3, 0.3F),
						queries = draw_vectors(kIvfQueries, 96, kIvfQueries, 0.3F);
	for (size_t i = 0; i < rows.size(); i += 8)
		kernels().scale_f32(rows[i].data(), 21, rows[i].data(), rows[i].size());
	for (size_t i = 0; i < kIvfQueries * 40; i++) {
		Values &copy = rows.emplace_back(queries[i % kIvfQueries]);
		kernels().scale_f32(copy.data(), 20, copy.data(), copy.size());
	}
	DenseRows index(Metric::kInnerProduct, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	EXPECT_STREQ(index.verify().message(), "");
	EXPECT_GE(recall_of(index, queries), 0.99);
}

/* Lists of their own would rank first for most queries, and use up their effort. */
TEST(Ivf, IsNotMisledByCopiesOfShortRows)
{
	std::vector<Values> rows = draw_vectors(5000, 96, 400, 0.6F);
	for (Values &row : rows)
		std::ranges::transform(row, row.begin(), [](float value) { return value - 0.5F; });
	const std::vector<Values> queries = take_queries(rows);
	for (size_t i = 0; i < 50; i++) {
		Values row = rows[i];
		kernels().scale_f32(row.data(), 0.1F, row.data(), row.size());
		rows.resize(rows.size() + 36, row);
	}
	DenseRows index(Metric::kL2, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	EXPECT_GE(recall_of(index, queries), 0.92);
}

TEST(Ivf, DoesNotCountTheListsOfDeletedTopics)
{
	std::vector<Values> rows = draw_vectors(8000, 96, 16, 0.3F);
	std::vector<Values> queries = take_queries(rows);
	DenseRows index(Metric::kL2, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	const Values deleted = queries[0];
	for (Values &query : queries)
		std::ranges::transform(query, deleted, query.begin(),
							   [](float own, float near) { return std::lerp(near, own, 0.2F); });
	index.remove_rows([&](uint32_t row) { return index.distance(deleted, row) < 4; });
	ASSERT_GT(index.segments[0].dead, 400U);
	expect_cost_of_new_index(index, Metric::kL2, queries);
}

TEST(Ivf, FindsTheFarthestRows)
{
	std::vector<Values> rows = draw_vectors(6000, 100, 50, 1);
	const std::vector<Values> queries = take_queries(rows);
	DenseRows index(Metric::kL2, rows);
	index.seeks_farthest = true;
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	EXPECT_GE(recall_of(index, queries), 0.95);
	EXPECT_LT(index.counters.fine_codes, kIvfQueries * rows.size() / 10);
}

TEST(Ivf, TellsNearCopiesApart)
{
	std::vector<Values> rows = draw_vectors(6000, 256, 20, 0.05F);
	const std::vector<Values> queries = take_queries(rows);
	DenseRows index(Metric::kCosine, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	EXPECT_GE(recall_of(index, queries), 0.97);
}

/* The errors of codes change their nature where a row's distance from its list's mean nears the steps of its code. */
TEST(Ivf, ReachesItsRecallInTopicsOfAnyWidth)
{
	std::mt19937_64 random(1);
	for (int turn = 0; turn < 6; turn++) {
		const float noise = 0.28F + 0.05F * (static_cast<float>(turn) + static_cast<float>(random() % 100) / 100);
		std::vector<Values> rows = draw_vectors(1500 + turn, turn % 2 == 0 ? 384 : 768, 5, noise);
		std::vector<Values> queries = take_queries(rows);
		for (size_t i = 0; i < queries.size(); i++)
			std::ranges::transform(queries[i], rows[i], queries[i].begin(),
								   [](float own, float near) { return std::lerp(near, own, 0.2F); });
		DenseRows index(turn % 3 == 0 ? Metric::kCosine : Metric::kL2, rows);
		ASSERT_TRUE(index.add_segment(rows).is_ok());
		EXPECT_GE(recall_of(index, queries), 0.95) << noise;
		EXPECT_GE(recall_of(index, queries, {.wanted = 10, .effort = 200}), 0.985) << noise;
		for (Values &query : queries) {
			std::ranges::fill(query, 0);
			for (int i = 0; i < 40; i++)
				std::ranges::transform(query, rows[random() % rows.size()], query.begin(),
									   [](float sum, float value) { return sum + value / 40; });
		}
		EXPECT_GE(recall_of(index, queries), 0.95) << "for means of rows, at " << noise;
	}
}

TEST(Ivf, FindsNearCopiesFromAfarAndSkipsThemBeyondARange)
{
	const std::vector<Values> rows = draw_vectors(3000, 384, 5, 0.1F);
	std::vector<Values> queries = draw_vectors(kIvfQueries, 384, kIvfQueries, 0);
	for (size_t i = 0; i < queries.size(); i++)
		std::ranges::transform(queries[i], rows[i], queries[i].begin(), std::plus());
	DenseRows index(Metric::kL2, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	EXPECT_GE(recall_of(index, queries), 0.95);
	index.counters = {};
	for (uint32_t i = 0; i < queries.size(); i++) {
		const auto bound = static_cast<float>(0.55 * std::pow(index.distance(queries[i], i), 2));
		std::vector<double> found;
		ASSERT_TRUE(index.search(queries[i], {.wanted = 10, .max_distance = bound}, found).is_ok());
	}
	EXPECT_LT(index.counters.fine_codes, kIvfQueries * 30);
}

TEST(Ivf, IsNotBlurredByOutliers)
{
	std::vector<Values> rows = draw_vectors(4000, 64, 50, 1);
	const std::vector<Values> queries = take_queries(rows);
	for (size_t i = 0; i < rows.size(); i += 50)
		kernels().scale_f32(rows[i].data(), 1e8F, rows[i].data(), rows[i].size());
	DenseRows index(Metric::kL2, rows);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	EXPECT_GE(recall_of(index, queries), 0.95);
	EXPECT_LT(index.counters.fine_codes, kIvfQueries * 300);
}

/* Rows that lack the direction which all others share lie in wide lists. Those rank badly even for their own rows. */
TEST(Ivf, FindsEachRowByItsOwnVector)
{
	constexpr size_t kRowsPerStranger = 60;
	std::mt19937_64 random(2);
	for (int turn = 0; turn < 6; turn++) {
		const std::vector<Values> words = draw_vectors(270 + turn, turn < 3 ? 256 : 384, 1000, 0);
		std::vector<Values> rows(8000 + random() % 4000, Values(words[0].size())), strangers, others;
		for (size_t i = 0; i < rows.size(); i++) {
			const bool is_stranger = i % kRowsPerStranger == 0;
			if (is_stranger)
				std::ranges::generate(rows[i], [&] { return static_cast<float>(random() % 2001) / 600 - 1.67F; });
			for (int word = 0; word < 3 && !is_stranger; word++)
				std::ranges::transform(rows[i], words[random() % words.size()], rows[i].begin(), std::plus());
			if (i % kRowsPerStranger < 2)
				(is_stranger ? strangers : others).push_back(rows[i]);
		}
		DenseRows index(std::array{Metric::kL2, Metric::kInnerProduct, Metric::kCosine}[turn % 3], rows);
		ASSERT_TRUE(index.add_segment(rows).is_ok());
		EXPECT_GE(recall_of(index, strangers, {.wanted = 1}), 0.97) << turn;
		EXPECT_GE(recall_of(index, others, {.wanted = 1}), 0.97) << turn;
	}
}

/* By the rows and by their codes. */
std::pair<double, double> misfits_of(const Coder &coder, std::span<const Values> rows)
{
	Values flat;
	std::vector<uint8_t> codes(rows.size() * coder.code_bytes());
	for (size_t i = 0; i < rows.size(); i++) {
		flat.insert(flat.end(), rows[i].begin(), rows[i].end());
		coder.encode(rows[i].data(), &codes[i * coder.code_bytes()]);
	}
	return {coder.misfit(flat).value(), coder.misfit_of_codes(codes).value()};
}

TEST(Ivf, TellsWhetherItsCentreFits)
{
	std::vector<Values> rows = draw_vectors(456, 64, 50, 1);
	const DenseRows index(Metric::kL2, rows);
	const std::span<Values> sample = std::span(rows).last(256);
	const auto expect_fit = [&](const char *which) {
		const auto [by_rows, by_codes] = misfits_of(index.coder(), sample);
		EXPECT_LT(std::max(by_rows, by_codes), 1.05) << which;
	};
	expect_fit("like the first rows");
	for (Values &row : sample.first(100))
		std::ranges::transform(row, row.begin(), [](float value) { return value + 30; });
	expect_fit("a minority is far away");
	const auto [by_rows, by_codes] = misfits_of(index.coder(), sample.first(100));
	EXPECT_GT(std::min(by_rows, by_codes), 20);
	std::ranges::fill(sample.first(200), Values(64, 30));
	expect_fit("most rows are one placeholder");
}

TEST(Ivf, TellsWhenRowsHaveOutgrownItsLength)
{
	std::vector<Values> rows = draw_vectors(456, 64, 50, 1);
	for (size_t i = 0; i + 1 < rows.size(); i += 2) /* so that they have no common direction */
		std::ranges::transform(rows[i], rows[i + 1].begin(), [](float value) { return -value; });
	const DenseRows index(Metric::kInnerProduct, rows);
	for (const float factor : {0.1F, 1.0F, 3.0F, 127.0F}) {
		std::vector<Values> sample(rows.end() - 256, rows.end());
		for (Values &row : sample)
			std::ranges::transform(row, row.begin(), [=](float value) { return value * factor; });
		const auto [by_rows, by_codes] = misfits_of(index.coder(), sample);
		EXPECT_EQ(by_rows > 1.4, factor > 2) << factor;
		EXPECT_EQ(by_codes > 1.4, factor > 2) << factor;
	}
}

TEST(Ivf, SearchesSeveralSegmentsAndTheirMerge)
{
	std::vector<Values> rows = draw_vectors(5000, 96, 30, 1);
	const std::vector<Values> queries = take_queries(rows);
	std::ranges::sort(rows);
	DenseRows index(Metric::kL2, rows);
	for (const auto &[first, end] : {std::pair(0, 3000), {3000, 4500}, {4500, 4959}, {4959, 4960}})
		ASSERT_TRUE(index.add_segment({rows.begin() + first, rows.begin() + end}).is_ok());
	ASSERT_TRUE(index.add_segment({{}}).is_ok());
	EXPECT_GE(recall_of(index, queries), 0.95);
	index.filter = [](uint32_t row) { return row % 20 == 0; };
	EXPECT_GE(recall_of(index, queries), 0.95) << "it notices that its leaders fail";
	EXPECT_GE(recall_of(index, queries, {.wanted = 10, .care = Care::kRows}), 0.95);
	index.has_bitmap = true;
	EXPECT_GE(recall_of(index, queries), 0.95);
	ASSERT_TRUE(index.add_segment({}, {}, true).is_ok());
	EXPECT_STREQ(index.verify().message(), "");
	EXPECT_EQ(index.segments[0].documents, 4961U);
	EXPECT_EQ(index.segments[0].postings, 2 * 4960U);
	EXPECT_GE(recall_of(index, queries), 0.95);
}

/* The entries fill two buckets, and the lists need two levels of branches. */
TEST(Ivf, WritesTheSameBytesWithAnyThreads)
{
	std::vector<Values> rows = draw_vectors(70000, 8, 1000, 0.2F);
	std::fill_n(rows.begin() + 1000, 20000, rows[0]);
	DenseRows one(Metric::kL2, rows), two(Metric::kL2, rows);
	ASSERT_TRUE(one.add_segment(rows).is_ok());
	ASSERT_TRUE(two.add_segment(rows, {.threads = 2}).is_ok());
	EXPECT_STREQ(one.verify().message(), "");
	EXPECT_TRUE(std::ranges::equal(one.store.pages, two.store.pages,
								   [](const auto &a, const auto &b) { return a.content == b.content; }));
}

/* The least memory holds a quarter of the sample. Some rows are copies, and some are outliers. */
TEST(Ivf, LearnsAsGoodListsInLittleMemory)
{
	std::vector<Values> rows = draw_vectors(14000, 2000, 300, 1);
	const std::vector<Values> queries = take_queries(rows);
	std::fill_n(rows.begin(), 1000, rows[0]);
	for (size_t i = 1000; i < rows.size(); i += 200)
		kernels().scale_f32(rows[i].data(), 10, rows[i].data(), rows[i].size());
	DenseRows tight(Metric::kL2, rows), ample(Metric::kL2, rows);
	ASSERT_TRUE(tight.add_segment(rows).is_ok());
	ASSERT_TRUE(ample.add_segment(rows, {.memory_limit = 256 << 20}).is_ok());
	EXPECT_STREQ(tight.verify().message(), "");
	EXPECT_GE(recall_of(tight, queries), recall_of(ample, queries) - 0.02);
	EXPECT_LT(tight.counters.coarse_codes, ample.counters.coarse_codes * 5 / 4);
}

TEST(Ivf, EndsWhenInterruptedOrWhenPagesAreReused)
{
	const std::vector<Values> rows = draw_vectors(2000, 64, 10, 1);
	DenseRows index(Metric::kL2, rows);
	const auto yes = [](void *) { return true; };
	EXPECT_EQ(index.add_segment(rows, {.interrupts = {yes, yes, nullptr}}).kind(), ErrorKind::kCancelled);
	ASSERT_TRUE(index.add_segment(rows).is_ok());
	std::vector<double> found;
	for (uint64_t reads = 0; reads < 30; reads++) {
		index.store.reads_left = reads;
		EXPECT_TRUE(postings::is_missing_page(index.search(rows[0], {.wanted = 10}, found))) << reads;
	}
}

} /* namespace */
} /* namespace vecext::ivf */
