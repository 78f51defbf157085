/* walk_kernels_test.cpp: every instruction set gives the portable kernels' bits, and those are the defined sums. */
#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>
#include <random>
#include <vector>

#include "vecext/packed/kernels.h"

namespace vecext::packed {
namespace {

class WalkKernelSet : public testing::TestWithParam<size_t> {
protected:
	void SetUp() override
	{
		const InstructionSet before = kernels().set;
		if (!select_kernels(kInstructionSets[GetParam()]))
			GTEST_SKIP() << "this CPU lacks the instruction set";
		tested = &walk_kernels();
		select_kernels(before);
	}

	const WalkKernels *tested = nullptr;
	std::mt19937 random{7};
};

constexpr uint32_t kTestedDims[] = {64, 128, 192, 768, kMostDims};

TEST_P(WalkKernelSet, TablesHoldTheSignedSums)
{
	for (const uint32_t dims : kTestedDims) {
		std::vector<float> values(dims);
		for (float &value : values)
			value = std::uniform_real_distribution<float>(-1, 1)(random);
		std::fill_n(values.begin(), 4, 1.0f);
		const float factor = kTableTop / 8.0f;
		std::vector<uint8_t> tables(size_t{dims} * 4), portable(tables.size());
		tested->make_tables(values.data(), dims, factor, tables.data());
		kPortableWalkKernels.make_tables(values.data(), dims, factor, portable.data());
		ASSERT_EQ(tables, portable);
		for (size_t entry = 0; entry < tables.size(); entry++) {
			double sum = 0;
			for (size_t i = 0; i < 4; i++)
				sum += (entry >> i & 1 ? 1.0 : -1.0) * values[entry / 16 * 4 + i];
			ASSERT_NEAR(tables[entry], kTableTop / 2.0 + sum * factor, 0.501);
		}
	}
}

TEST_P(WalkKernelSet, ProductsAreExactUpToTheLargest)
{
	for (const uint32_t dims : kTestedDims)
		for (const bool largest : {false, true}) {
			std::vector<int8_t> vector(dims, -INT8_MAX);
			std::vector<int16_t> query(dims, kQueryTop);
			int64_t expected = 0;
			for (uint32_t d = 0; d < dims; d++) {
				if (!largest) {
					vector[d] = static_cast<int8_t>(std::uniform_int_distribution(-INT8_MAX, INT8_MAX)(random));
					query[d] = static_cast<int16_t>(std::uniform_int_distribution(-kQueryTop, kQueryTop)(random));
				}
				expected += int64_t{vector[d]} * query[d];
			}
			EXPECT_EQ(tested->product(vector.data(), query.data(), dims, vector.data()), expected);
		}
}

TEST_P(WalkKernelSet, ScansSumTheEntriesThatCodesName)
{
	for (const uint32_t dims : kTestedDims)
		for (const bool largest : {false, true}) {
			std::vector<Edges> group(2 + size_t{dims} * 4 / sizeof(Edges));
			uint8_t *codes = Graph::codes(group[0]);
			std::vector<uint8_t> tables(size_t{dims} * 4);
			for (size_t i = 0; i < tables.size(); i++) {
				codes[i] = static_cast<uint8_t>(random());
				tables[i] = largest ? kTableTop : random() % (kTableTop + 1);
			}
			std::fill_n(group[0].scale, kGroupSlots, std::bit_cast<uint32_t>(-2.0f) >> 16);
			std::iota(group[0].add, group[0].add + kGroupSlots, 1.0f);
			float estimates[kGroupSlots];
			tested->scan(group[0], tables.data(), dims, {5, 0.25f}, group.data(), estimates);
			for (uint32_t slot = 0; slot < kGroupSlots; slot++) {
				double sum = 0;
				for (size_t at = 0; at < tables.size(); at += 16) {
					const uint8_t byte = codes[at + slot % 8 * 2 + slot / 8 % 2];
					sum += tables[at + (slot < 16 ? byte & 15 : byte >> 4)] - kTableTop / 2.0;
				}
				ASSERT_EQ(estimates[slot], 5 + (slot + 1) - 2 * 0.25 * sum) << dims << " dimensions, slot " << slot;
			}
		}
}

TEST_P(WalkKernelSet, ComparisonsFindTheFirstLeastAndThoseBelow)
{
	for (uint32_t round = 0; round < 200; round++) {
		std::vector<float> values(size_t{kGroupSlots} * (1 + round % 5));
		for (float &value : values)
			value = random() % 3 == 0 || round < 5 ? INFINITY : static_cast<float>(random() % 90) - 30;
		ASSERT_EQ(tested->least(values.data(), values.size()), std::ranges::min_element(values) - values.begin());
		values[round % kGroupSlots] = NAN;
		const uint32_t bits = tested->below(values.data(), 10);
		for (uint32_t i = 0; i < kGroupSlots; i++)
			ASSERT_EQ((bits >> i & 1) != 0, values[i] < 10);
	}
}

INSTANTIATE_TEST_SUITE_P(Sets, WalkKernelSet, testing::Range(size_t{0}, std::size(kInstructionSets)));

} /* namespace */
} /* namespace vecext::packed */
