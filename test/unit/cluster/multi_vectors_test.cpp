/*
 * multi_vectors_test.cpp: multivectors on their way to PostgreSQL and back.
 */
#include <gtest/gtest.h>

#include "collection/query/average.h"
#include "model/error.h"
#include "shard/sql/vector_sql.h"

namespace vecext::shard {
namespace {

using model::Datatype;
using model::DenseVector;
using model::Distance;
using model::MultiVector;

VectorColumn multi_column(Distance distance, Datatype datatype = Datatype::kFloat32)
{
	VectorColumn column;
	column.name = "late";
	column.column = "v1";
	column.params.size = 2;
	column.params.distance = distance;
	column.params.datatype = datatype;
	column.params.multivector = model::MultiVectorComparator::kMaxSim;
	column.hnsw.m = 16;
	return column;
}

DenseVector stored_values(const VectorColumn &column, model::Vector vector)
{
	return std::get<MultiVector>(as_stored(column, std::move(vector))).values;
}

std::string misfit_of(const VectorColumn &column, const model::Vector &vector)
{
	try {
		check_fits(column, vector);
	} catch (const model::Error &error) {
		return std::string(error.what()).substr(std::string_view("Wrong input: ").size());
	}
	return "it fits";
}

TEST(MultiVectors, HaveTheBinaryFormOfMultivec)
{
	postgres::Parameters parameters({});
	EXPECT_EQ(parameters.add_multi_vector({1, {-2, 0}}), "$1::public.multivec");
	const std::string bytes = parameters.value(0);
	EXPECT_EQ(bytes, std::string("\0\0\0\2\0\1\0\0\xc0\0\0\0\0\0\0\0", 16));
	const MultiVector read = postgres::read_multi_vector(bytes);
	EXPECT_EQ(read.dimension, 1u);
	EXPECT_EQ(read.values, (DenseVector{-2, 0}));
	for (size_t length = 0; length < bytes.size(); length++)
		EXPECT_THROW(postgres::read_multi_vector(bytes.substr(0, length)), model::Error) << length;
	EXPECT_THROW(postgres::read_multi_vector(postgres::multivec_head(1, 2, true) + "halv"), model::Error);
}

TEST(MultiVectors, AreNullInAnArrayWhenAbsent)
{
	constexpr size_t kHeadOfArray = 20;
	const MultiVector one{1, {5}};
	postgres::Parameters parameters({});
	EXPECT_EQ(parameters.add_multi_vectors(std::vector<const MultiVector *>{nullptr, &one}), "$1::public.multivec[]");
	const std::string elements = parameters.value(0).substr(kHeadOfArray);
	EXPECT_EQ(elements.substr(0, 8), std::string("\xff\xff\xff\xff\0\0\0\x0c", 8));
	EXPECT_EQ(postgres::read_multi_vector(elements.substr(8)).values, one.values);
}

TEST(MultiVectors, AreStoredRowByRow)
{
	const MultiVector rows{2, {3, 4, 0, 0, 0, -300.5}};
	EXPECT_EQ(stored_values(multi_column(Distance::kCosine), rows), (DenseVector{0.6f, 0.8f, 0, 0, 0, -1}));
	EXPECT_EQ(stored_values(multi_column(Distance::kCosine, Datatype::kUint8), rows), (DenseVector{3, 4, 0, 0, 0, 0}));
	EXPECT_EQ(stored_values(multi_column(Distance::kDot, Datatype::kFloat16), DenseVector{2049, -1e9}),
			  (DenseVector{2048, -65504}));
}

TEST(MultiVectors, FitOnlyTheirColumns)
{
	VectorColumn column = multi_column(Distance::kDot);
	EXPECT_EQ(misfit_of(column, MultiVector{2, DenseVector(model::kMultiVectorLimit - 2)}), "it fits");
	EXPECT_EQ(misfit_of(column, MultiVector{2, DenseVector(model::kMultiVectorLimit)}),
			  "Multivector `late` has 1048576 values; the limit is 1048575");
	EXPECT_EQ(misfit_of(column, MultiVector{1, {1, 2}}), "Vector dimension error: expected dim: 2, got 1");
	EXPECT_EQ(misfit_of(column, DenseVector(4)), "Vector dimension error: expected dim: 2, got 4");
	column.params.multivector.reset();
	EXPECT_EQ(misfit_of(column, MultiVector{2, {1, 2}}),
			  "Conversion between multi and regular vectors failed: vector `late` is not a multivector");
}

TEST(MultiVectors, HaveAnIndexForProductsAndCosines)
{
	const auto index_of = [](const VectorColumn &column) { return index_sql(column, model::ScalarQuantization()); };
	EXPECT_EQ(index_of(multi_column(Distance::kCosine, Datatype::kFloat16)), "USING inverted (v1 multivec_ip_ops)");
	EXPECT_EQ(index_of(multi_column(Distance::kCosine, Datatype::kUint8)), "USING inverted (v1 multivec_cosine_ops)");
	EXPECT_EQ(index_of(multi_column(Distance::kManhattan)), std::nullopt);
}

TEST(MultiVectors, HaveAnAverageOfAllTheirRows)
{
	using collection::queries::average_target;
	const auto rows = std::get<MultiVector>(average_target({DenseVector{1, 2}}, {MultiVector{2, {3, 4, 5, -6}}}));
	EXPECT_EQ(rows.dimension, 2u);
	EXPECT_EQ(rows.values, (DenseVector{1, 2, -3, -4, -5, 6}));
}

TEST(MultiVectors, ScoreOneForEachRowOfEqualDirection)
{
	const model::Vector query = MultiVector{2, DenseVector(6, 1)};
	EXPECT_EQ(score_of(multi_column(Distance::kCosine, Datatype::kUint8).params, query, 0.5), 2.5f);
}

} /* namespace */
} /* namespace vecext::shard */
