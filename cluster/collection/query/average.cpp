/*
 * average.cpp: see average.h. Sparse examples are averaged as dense vectors over the union of
 * their indices.
 */
#include "collection/query/average.h"

#include <algorithm>

#include "model/error.h"

namespace vecext::collection::queries {

using model::DenseVector;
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

} /* namespace */

Vector average_target(const std::vector<Vector> &positive, const std::vector<Vector> &negative)
{
	if (positive.empty())
		throw model::wrong_input("Positive vectors should not be empty with `average` strategy");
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
