/*
 * sparse_vectors_test.cpp: sparse vectors on their way to PostgreSQL and back.
 */
#include <gtest/gtest.h>

#include <cmath>
#include <numeric>

#include "collection/query/average.h"
#include "model/error.h"
#include "shard/sql/sparse_sql.h"

namespace vecext::shard {
namespace {

using model::SparseVector;

void expect_same_sparse(const SparseVector &found, const SparseVector &wanted)
{
	EXPECT_EQ(found.indices, wanted.indices);
	EXPECT_EQ(found.values, wanted.values);
}

TEST(SparseVectors, HaveTheBinaryFormOfSparsevec)
{
	postgres::Parameters parameters({});
	EXPECT_EQ(parameters.add_sparse_vector({{UINT32_MAX}, {-2}}), "$1::public.sparsevec");
	const std::string bytes = parameters.value(0);
	EXPECT_EQ(bytes, std::string("\0\0\0\0\0\0\0\1\0\0\0\1\xff\xff\xff\xff\xc0\0\0\0", 20));
	expect_same_sparse(postgres::read_sparse_vector(bytes), {{UINT32_MAX}, {-2}});
	for (size_t length = 0; length < bytes.size(); length++)
		EXPECT_THROW(postgres::read_sparse_vector(bytes.substr(0, length)), model::Error) << length;
}

TEST(SparseVectors, AreNullInAnArrayOnlyWhenAbsent)
{
	constexpr size_t kArrayHeadBytes = 20;
	const SparseVector empty;
	postgres::Parameters parameters({});
	parameters.add_sparse_vectors(std::vector<const SparseVector *>{nullptr, &empty});
	const std::string elements = parameters.value(0).substr(kArrayHeadBytes);
	EXPECT_EQ(elements.substr(0, 8), std::string("\xff\xff\xff\xff\0\0\0\x0c", 8));
	expect_same_sparse(postgres::read_sparse_vector(elements.substr(8)), empty);
}

TEST(SparseVectors, LoseTheirZerosBeforeTheLimitApplies)
{
	expect_same_sparse(as_sparsevec("s", {{1, 2, 3, 4}, {0, 5, -0.0f, -1}}), {{2, 4}, {5, -1}});
	EXPECT_THROW(as_sparsevec("s", {{1}, {NAN}}), model::Error);
	SparseVector large{std::vector<uint32_t>(16001), std::vector<float>(16001, 1)};
	std::iota(large.indices.begin(), large.indices.end(), 0);
	EXPECT_THROW(as_sparsevec("s", large), model::Error);
	large.values[7] = 0;
	EXPECT_EQ(as_sparsevec("s", large).indices.size(), 16000u);
}

TEST(SparseVectors, AreAveragedOverTheUnionOfTheirIndices)
{
	using collection::queries::average_target;
	const std::vector<model::Vector> positive{SparseVector{{1, UINT32_MAX}, {2, 4}}, SparseVector{{1}, {6}}};
	expect_same_sparse(std::get<SparseVector>(average_target(positive, {})), {{1, UINT32_MAX}, {4, 2}});
	expect_same_sparse(std::get<SparseVector>(average_target(positive, {SparseVector{{0, 1}, {3, 1}}})),
					   {{0, 1, UINT32_MAX}, {-3, 7, 4}});
}

} /* namespace */
} /* namespace vecext::shard */
