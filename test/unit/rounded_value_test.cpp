/* rounded_value_test.cpp: a rounded vector is stored exactly, and its margin covers what rounding changes. */
#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

#include "vecext/hnsw/distance.h"
#include "vecext/hnsw/rounded_value.h"

namespace vecext::hnsw {
namespace {

class RoundedValue : public testing::Test {
protected:
	static constexpr uint32_t kDims = 300;
	using Floats = std::vector<float>;

	Floats draw(float scale, float offset = 0)
	{
		Floats values(kDims);
		for (float &value : values)
			value = offset + scale * std::uniform_real_distribution<float>(-1, 1)(random);
		return values;
	}
	bool rounds(const Floats &values) { return round_elements(values.data(), kDims, rounded.data()); }
	/* Returns the error. */
	float store_and_read(const Floats &values)
	{
		Floats stored(kDims), read(kDims);
		EXPECT_TRUE(rounds(values));
		EXPECT_TRUE(pack_rounded(rounded.data(), kDims, stored.data()));
		const float error = unpack_rounded(stored.data(), kDims, read.data());
		EXPECT_EQ(read, rounded);
		return error;
	}
	static Value with_norm(const Floats &values)
	{
		return {values.data(), value_norm(kernels(), ElementType::kFloat32, kDims, values.data())};
	}

	std::mt19937 random{3};
	Floats rounded = Floats(kDims);
};

TEST_F(RoundedValue, IsStoredExactlyAtAnyScaleAndAtTheEdgesOfAUnit)
{
	for (const float scale : {0x1p-38F, 0x1p-5F, 1.0F, 0x1p50F})
		for (const float largest : {1.0F, -1.0F, 32767 / 16384.0F, 32767.4F / 16384, -32767.6F / 16384}) {
			Floats values = draw(scale);
			values[7] = largest * scale;
			EXPECT_LE(store_and_read(values), scale * std::sqrt(float{kDims}) / 16384);
		}
}

TEST_F(RoundedValue, KeepsFloatsWhereSixteenBitsWouldLoseTheDifferences)
{
	Floats outlier = draw(1), one_hot(kDims), stored(kDims);
	outlier[0] = 1e5F;
	one_hot[9] = 0.3F;
	for (const Floats &values : {outlier, draw(0.01F, 1000), draw(1e-20F), Floats(kDims)}) {
		EXPECT_FALSE(rounds(values));
		EXPECT_FALSE(pack_rounded(values.data(), kDims, stored.data()));
	}
	EXPECT_TRUE(rounds(one_hot));
}

/* The worst case: every element is rounded by nearly half a unit, and the query lies in that direction. */
TEST_F(RoundedValue, MarginsHoldAgainstTheWorstQuery)
{
	for (const Metric metric : {Metric::kL2, Metric::kCosine, Metric::kInnerProduct})
		for (const float step : {0.0F, 1e-4F, -0.01F, 1.0F, -100.0F}) {
			GraphDistance distance;
			distance.init(metric, ElementType::kFloat32, kDims, kernels());
			store_and_read(draw(0.9F));
			Floats values = rounded, query = rounded;
			for (uint32_t d = 0; d < kDims; d++) {
				values[d] += 0.49F / 32768;
				query[d] += step;
			}
			const float error = store_and_read(values), found = distance(with_norm(query), with_norm(rounded));
			const float norm = with_norm(metric == Metric::kCosine ? rounded : query).norm;
			EXPECT_NEAR(distance(with_norm(query), with_norm(values)), found,
						rounding_margin(metric, found, error, norm));
		}
}

} /* namespace */
} /* namespace vecext::hnsw */
