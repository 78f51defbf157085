/*
 * recall_curve_test.cpp: interpolation of recall curves, and the screen that speeds up their exact searches.
 */
#include <algorithm>
#include <cmath>
#include <random>

#include <gtest/gtest.h>

#include "vecext/batch/pair_screen.h"
#include "vecext/recall_curve.h"

namespace vecext {

namespace {

MissSeries miss_series(uint16_t first_ef, std::initializer_list<double> shares)
{
	MissSeries series = {first_ef, {}};
	for (const double share : shares)
		series.append(share);
	return series;
}

TEST(RecallCurve, InterpolatesBetweenEfsAndRanks)
{
	const MissSeries usual = miss_series(10, {0.4, 0.2, 0.1, 0.05, 0.025});
	const RecallCurve curve = {{usual, usual, miss_series(100, {0.16, 0.08, 0.04})}, {}};
	const EffortByRank effort = curve.effort_for(0.92);
	EXPECT_NEAR(effort.at(10), 50, 0.1);
	EXPECT_NEAR(effort.at(std::sqrt(1000)), 100, 0.1);
	EXPECT_NEAR(effort.at(1000), 800, 1);
	EXPECT_NEAR(curve.recall_at(100, std::sqrt(1000)), 0.92, 0.001);
	EXPECT_TRUE(curve.reaches(0.97, 10));
	EXPECT_FALSE(curve.reaches(0.97, 11));
	EXPECT_NEAR(curve.recall_at(1e6, 10), 0.975, 0.001);
	EXPECT_TRUE(RecallCurve{}.is_empty());
	EXPECT_EQ(EffortByRank{}.at(50), 0);
}

/* Misses follow a random power law. In small indexes they fall much faster than 1 / ef. */
TEST(RecallCurve, ReachesTheRecallAtEachLimit)
{
	std::mt19937 random(5);
	const auto between = [&](double least, double most) { return std::uniform_real_distribution(least, most)(random); };
	for (int turn = 0; turn < 300; turn++) {
		const double usual = between(0.05, 0.5), by_ef = between(1, 3), by_rank = between(0.2, 0.8);
		const auto missed = [&](double ef, double k) {
			return usual * std::pow(std::pow(k / 10, by_rank) * 10 / ef, by_ef);
		};
		RecallCurve curve = {{{10, {}}, {10, {}}, {100, {}}}, {}};
		for (uint32_t i = 0; i < kMeasuredRankCount; i++)
			for (uint32_t step = 0; step < 8; step++)
				curve.by_rank[i].append(missed(curve.by_rank[i].ef_of_step(step), kMeasuredRanks[i]));
		const double recall = between(0.9, 0.99), k = std::round(between(10, 100));
		const double ef = std::max<double>(curve.effort_for(recall).for_limit(k), k);
		EXPECT_LE(missed(ef, k), 1.05 * (1 - recall)) << turn;
		EXPECT_GE(curve.recall_at(static_cast<float>(ef), k), recall - 0.001) << turn;
	}
}

TEST(RecallCurve, SpendsNothingOnAFlatEnd)
{
	const MissSeries series = miss_series(10, {0.5, 0.2, 0.21, 0.2, 0.199});
	EXPECT_NEAR(series.share_of_step(1), 0.21, 0.001);
	EXPECT_NEAR(series.ef_for(0.05F), 19, 1);
	EXPECT_EQ(miss_series(10, {0, 0}).steps(), 2U);
}

double operator_distance(Metric metric, uint32_t dims, const hnsw::Value &a, const hnsw::Value &b)
{
	const auto *x = static_cast<const float *>(a.data), *y = static_cast<const float *>(b.data);
	if (metric == Metric::kL2)
		return std::sqrt(kernels().l2_squared_f32(x, y, dims));
	const double product = kernels().inner_product_f32(x, y, dims);
	return metric == Metric::kCosine ? 1 - product / a.norm / b.norm : -product;
}

void expect_screen_keeps_nearest(Metric metric, uint32_t dims)
{
	constexpr uint32_t kRows = 117, kQueries = 101, kNearest = 5;
	std::mt19937 random(dims);
	std::normal_distribution<float> normal;
	std::vector<float> elements((kRows + kQueries) * dims);
	std::vector<hnsw::Value> values;
	for (float *at = elements.data(); values.size() < kRows + kQueries; at += dims) {
		const float length = std::exp(normal(random) / 2);
		std::generate_n(at, dims, [&] { return length * normal(random); });
		values.push_back({at, hnsw::value_norm(kernels(), ElementType::kFloat32, dims, at)});
	}
	MallocArena memory;
	hnsw::CodeSpace space = {};
	space.init(memory.arena(), metric, ElementType::kFloat32, dims, 1, 1, nullptr);
	batch::PairScreen screen;
	screen.init(memory.arena(), &space, std::span(values).last(kQueries));
	std::vector<std::vector<std::pair<double, int32_t>>> order(kQueries);
	for (uint32_t query = 0; query < kQueries; query++) {
		for (uint32_t row = 0; row < kRows; row++)
			order[query].emplace_back(operator_distance(metric, dims, values[row], values[kRows + query]), row);
		std::ranges::sort(order[query]);
		screen.set_limit(query, order[query][kNearest - 1].first);
	}
	screen.screen(std::span(values).first(kRows));
	size_t passed = 0;
	for (uint32_t query = 0; query < kQueries; query++) {
		passed += screen.passed(query).size();
		for (uint32_t i = 0; i < kNearest; i++)
			EXPECT_EQ(std::ranges::count(screen.passed(query), order[query][i].second), 1) << dims;
	}
	EXPECT_LT(passed, 2 * kNearest * kQueries) << dims;
}

TEST(PairScreen, PassesTheNearestRowsAndFewOthers)
{
	for (const Metric metric : {Metric::kL2, Metric::kCosine, Metric::kInnerProduct})
		for (const uint32_t dims : {3, 100, 768})
			expect_screen_keeps_nearest(metric, dims);
}

} /* namespace */

} /* namespace vecext */
