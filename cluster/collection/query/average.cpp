/*
 * average.cpp: see average.h. Sparse examples are averaged as dense vectors over the union of
 * their indices.
 */
#include "collection/query/average.h"

#include <algorithm>

#include "model/error.h"

namespace vecext::collection::queries {

using model::DenseVector;
using model::MultiVector;
using model::SparseVector;
using model::Vector;

namespace {

std::vector<uint32_t> union_of_indices(const std::vector<Vector> &positive, const std::vector<Vector> &negative)
{
	std::vector<uint32_t> all;
	for (const auto *examples : {&positive, &negative})
		for (const Vector &example : *examples) {
			const std::vector<uint32_t> &indices = std::get<SparseVector>(example).indices;
			all.insert(all.end(), indices.begin(), indices.end());
		}
	std::sort(all.begin(), all.end());
	all.erase(std::unique(all.begin(), all.end()), all.end());
	return all;
}

/* `add` adds an example to a sum of `size` elements. */
template <class Add>
DenseVector moved_mean(const std::vector<Vector> &positive, const std::vector<Vector> &negative, size_t size,
					   const Add &add)
{
	const auto mean = [&](const std::vector<Vector> &examples) {
		DenseVector sum(size);
		for (const Vector &example : examples)
			add(example, sum);
		for (float &x : sum)
			x /= static_cast<float>(examples.size());
		return sum;
	};
	DenseVector target = mean(positive);
	if (negative.empty())
		return target;
	const DenseVector away = mean(negative);
	for (size_t i = 0; i < size; i++)
		target[i] += target[i] - away[i];
	return target;
}

void add_dense_example(const Vector &example, DenseVector &sum)
{
	const auto &dense = std::get<DenseVector>(example);
	for (size_t i = 0; i < sum.size(); i++)
		sum[i] += dense[i];
}

const MultiVector *first_multivector(const std::vector<Vector> &positive, const std::vector<Vector> &negative)
{
	for (const auto *examples : {&positive, &negative})
		for (const Vector &example : *examples)
			if (const auto *multi = std::get_if<MultiVector>(&example))
				return multi;
	return nullptr;
}

void append_rows(const std::vector<Vector> &examples, float sign, MultiVector *rows)
{
	for (const Vector &example : examples) {
		const auto *multi = std::get_if<MultiVector>(&example);
		for (const float x : multi ? multi->values : std::get<DenseVector>(example))
			rows->values.push_back(sign * x);
	}
}

} /* namespace */

Vector average_target(const std::vector<Vector> &positive, const std::vector<Vector> &negative)
{
	if (positive.empty())
		throw model::wrong_input("Positive vectors should not be empty with `average` strategy");
	if (const MultiVector *multi = first_multivector(positive, negative)) {
		MultiVector rows{multi->dimension, {}};
		append_rows(positive, 1, &rows);
		append_rows(negative, -1, &rows);
		return rows;
	}
	if (const auto *first = std::get_if<DenseVector>(&positive.front()))
		return moved_mean(positive, negative, first->size(), add_dense_example);
	const std::vector<uint32_t> all = union_of_indices(positive, negative);
	const auto add_sparse_example = [&all](const Vector &example, DenseVector &sum) {
		const auto &sparse = std::get<SparseVector>(example);
		for (size_t i = 0; i < sparse.indices.size(); i++)
			sum[std::lower_bound(all.begin(), all.end(), sparse.indices[i]) - all.begin()] += sparse.values[i];
	};
	return SparseVector{all, moved_mean(positive, negative, all.size(), add_sparse_example)};
}

} /* namespace vecext::collection::queries */
