/* max_sim_test.cpp: exact distances, estimates by codes and pooling, beside their plain definitions. */
#include <gtest/gtest.h>

#include "code_sets.h"
#include "multivector/points.h"
#include "vecext/mixed_kernels.h"
#include "vecext/multivector/max_sim.h"
#include "vecext/multivector/pool.h"

namespace vecext::multivector {
namespace {

constexpr Metric kRowMetrics[] = {Metric::kInnerProduct, Metric::kCosine, Metric::kL2, Metric::kL1};

double exact_distance(const RowsView &stored, const RowsView &query, Metric metric)
{
	MallocArena memory;
	return ExactQuery(memory.arena(), query, metric, nullptr).distance(stored);
}

/* Rounds the rows to half precision, and returns them in that form. */
std::vector<uint16_t> round_to_halves(OwnedRows &rows)
{
	std::vector<uint16_t> halves(rows.elements.size());
	kernels().f32_to_f16(rows.elements.data(), halves.data(), halves.size());
	kernels().f16_to_f32(halves.data(), rows.elements.data(), halves.size());
	return halves;
}

TEST(MaxSim, EqualsThePlainDefinition)
{
	std::mt19937 random(1);
	for (int round = 0; round < 120; round++) {
		const uint32_t dimensions = 1 + random() % (round % 2 == 0 ? 9 : 140);
		OwnedRows stored = draw_rows(random, 1 + random() % 80, dimensions);
		const OwnedRows query = draw_rows(random, 1 + random() % 36, dimensions);
		std::fill_n(stored.elements.begin(), round % 5 == 0 ? dimensions : 0, 0.0F);
		const std::vector<uint16_t> halves = round_to_halves(stored);
		const RowsView half_view = {halves.data(), stored.rows(), dimensions, ElementType::kFloat16};
		for (const Metric metric : kRowMetrics) {
			const double expected = plain_distance(stored, query, metric);
			test::for_each_set([&] {
				const double distance = exact_distance(stored.view(), query.view(), metric);
				EXPECT_NEAR(distance, expected, 1e-5 * (1 + std::abs(expected)));
				EXPECT_EQ(exact_distance(half_view, query.view(), metric), distance);
			});
		}
	}
}

TEST(MaxSim, TakesTheLargestValuesOnEitherSide)
{
	std::mt19937 random(2);
	for (const uint32_t dimensions : {1U, 1025U, 13'981U}) {
		const OwnedRows large = draw_rows(random, kMaxElements / dimensions, dimensions);
		const OwnedRows small = draw_rows(random, 1, dimensions);
		ASSERT_EQ(large.elements.size(), kMaxElements);
		for (const Metric metric : kRowMetrics) {
			const double one = plain_distance(large, small, metric), other = plain_distance(small, large, metric);
			EXPECT_NEAR(exact_distance(large.view(), small.view(), metric), one, 1e-4 * (1 + std::abs(one)));
			EXPECT_NEAR(exact_distance(small.view(), large.view(), metric), other, 1e-4 * (100 + std::abs(other)));
		}
	}
}

TEST(MaxSim, KeepsItsBitsWhileOtherKernelsChange)
{
	std::mt19937 random(3);
	const OwnedRows stored = draw_rows(random, 20, 128), query = draw_rows(random, 20, 128);
	const InstructionSet before = kernels().set;
	const double distance = exact_distance(stored.view(), query.view(), Metric::kCosine);
	ASSERT_TRUE(select_mixed_kernels(InstructionSet::kPortable, before));
	EXPECT_EQ(exact_distance(stored.view(), query.view(), Metric::kCosine), distance);
	select_kernels(before);
}

TEST(MultivectorCodes, EstimateCloselyAndAlikeInAllSets)
{
	std::mt19937 random(4);
	for (int round = 0; round < 60; round++) {
		const uint32_t dimensions = 1 + random() % 140;
		const OwnedRows stored = draw_rows(random, 1 + random() % 140, dimensions);
		const OwnedRows query = draw_rows(random, 1 + random() % 36, dimensions);
		const bool is_cosine = round % 2 == 0;
		const Similarity similarity = is_cosine ? Similarity::kCosine : Similarity::kInnerProduct;
		const double exact = is_cosine ? query.rows() - plain_distance(stored, query, Metric::kCosine)
									   : -plain_distance(stored, query, Metric::kInnerProduct);
		std::vector<float> estimates;
		test::for_each_set([&] {
			MallocArena memory;
			const CodedRows codes = encode_rows(memory.arena(), stored.view(), similarity);
			EXPECT_TRUE(are_valid_codes(codes));
			estimates.push_back(CodedQuery::create(memory.arena(), query.view(), similarity, nullptr)->estimate(codes));
			EXPECT_EQ(estimates.back(), estimates.front());
		});
		EXPECT_NEAR(estimates.front(), exact, 0.01 * query.rows() * (is_cosine ? 1 : std::sqrt(dimensions)));
	}
}

/* The greatest codes on both sides must not saturate a sum of 16 bits. */
TEST(MultivectorCodes, SumTheGreatestCodesExactly)
{
	for (const float sign : {1.0F, -1.0F}) {
		const OwnedRows stored = {std::vector<float>(16'000, sign), 16'000},
						query = {std::vector<float>(16'000, 1), 16'000};
		test::for_each_set([&] {
			MallocArena memory;
			const CodedRows codes = encode_rows(memory.arena(), stored.view(), Similarity::kInnerProduct);
			CodedQuery *coded = CodedQuery::create(memory.arena(), query.view(), Similarity::kInnerProduct, nullptr);
			EXPECT_NEAR(coded->estimate(codes), sign * 16'000, 0.01);
		});
	}
}

/* Joins the cheapest pair of clusters again and again. */
std::vector<float> plain_pool(const OwnedRows &value, uint32_t rows)
{
	const size_t dimensions = value.dimensions;
	std::vector<float> means = value.elements;
	std::vector<float> sizes(value.rows(), 1);
	while (sizes.size() > rows) {
		size_t kept = 0, absorbed = 0;
		double least = INFINITY;
		for (size_t a = 0; a < sizes.size(); a++)
			for (size_t b = a + 1; b < sizes.size(); b++) {
				const double cost =
					sizes[a] * sizes[b] / (sizes[a] + sizes[b]) *
					plain_row_distance(&means[a * dimensions], &means[b * dimensions], dimensions, Metric::kL2);
				if (cost < least)
					std::tie(least, kept, absorbed) = std::tuple(cost, a, b);
			}
		sizes[kept] += sizes[absorbed];
		for (size_t i = 0; i < dimensions; i++)
			means[kept * dimensions + i] +=
				(means[absorbed * dimensions + i] - means[kept * dimensions + i]) * sizes[absorbed] / sizes[kept];
		means.erase(means.begin() + absorbed * dimensions, means.begin() + (absorbed + 1) * dimensions);
		sizes.erase(sizes.begin() + absorbed);
	}
	return means;
}

TEST(MultivectorPool, EqualsWardsMethod)
{
	std::mt19937 random(5);
	for (int round = 0; round < 40; round++) {
		const OwnedRows value = draw_rows(random, 1 + random() % 40, 4 + random() % 12);
		const uint32_t rows = 1 + random() % value.rows();
		const std::vector<float> expected = plain_pool(value, rows);
		std::vector<float> pooled(expected.size());
		MallocArena memory;
		pool_rows(memory.arena(), value.view(), rows, pooled.data(), nullptr);
		for (size_t i = 0; i < pooled.size(); i++)
			ASSERT_NEAR(pooled[i], expected[i], 1e-5) << "round " << round;
	}
}

} /* namespace */
} /* namespace vecext::multivector */
