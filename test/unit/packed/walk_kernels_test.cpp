/* walk_kernels_test.cpp: every instruction set gives the portable kernels' bits, and those are the defined sums. */
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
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

TEST_P(WalkKernelSet, EstimatesSumLevelsTimesWeights)
{
	for (const uint32_t bits : {1, 2, 4})
		for (const uint32_t bytes : {64, 128, 192, 576})
			for (const bool largest : {false, true}) {
				const size_t fields = 8 / bits;
				std::vector<Code> code(bytes / sizeof(Code), {5, -2});
				std::vector<int8_t> elements(bytes * fields);
				int32_t sum = 0;
				for (size_t at = sizeof(Code); at < bytes; at++) {
					const uint8_t byte = reinterpret_cast<uint8_t *>(code.data())[at] = largest ? 255 : random();
					for (size_t field = 0; field < fields; field++) {
						const int weight =
							largest ? -INT8_MAX : std::uniform_int_distribution(-INT8_MAX, INT8_MAX)(random);
						elements[(at / 64 * fields + field) * 64 + at % 64] = static_cast<int8_t>(weight);
						sum += (byte >> field * bits & ((1 << bits) - 1)) * weight;
					}
				}
				const CodeWeights weights = {bits, bytes, elements.data(), 6, 0.25f, 3};
				const uint32_t record = 0;
				const CodeRun run = {reinterpret_cast<std::byte *>(code.data()), bytes, &record, 1, 1};
				float estimate = 0;
				tested->estimate(weights, run, &estimate);
				ASSERT_EQ(estimate, 3 + 5 - 2 * 0.25 * (2 * sum - 6)) << bits << " bits, " << bytes << " bytes";
				code[0].scale = NAN;
				tested->estimate(weights, run, &estimate);
				ASSERT_TRUE(std::isfinite(estimate));
			}
}

TEST_P(WalkKernelSet, ComparisonsFindTheFirstLeast)
{
	for (uint32_t round = 0; round < 200; round++) {
		std::vector<float> values(size_t{kGroupSlots} * (1 + round % 5));
		for (float &value : values)
			value = random() % 3 == 0 || round < 5 ? INFINITY : static_cast<float>(random() % 90) - 30;
		ASSERT_EQ(tested->least(values.data(), values.size()), std::ranges::min_element(values) - values.begin());
	}
}

INSTANTIATE_TEST_SUITE_P(Sets, WalkKernelSet, testing::Range(size_t{0}, std::size(kInstructionSets)));

} /* namespace */
} /* namespace vecext::packed */
