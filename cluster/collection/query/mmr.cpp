/*
 * mmr.cpp: see mmr.h.
 */
#include "collection/query/mmr.h"

#include <cmath>

#include "model/error.h"
#include "vecext/kernels.h"
#include "vecext/multivector/max_sim.h"
#include "vecext/multivector/similarity.h"
#include "vecext/ranking/mmr.h"
#include "vecext/sparse.h"

namespace vecext::collection::queries {

using model::DenseVector;
using model::Distance;

namespace {

/* Of two stored vectors; those of a cosine distance have length 1, but for uint8. */
float dense_similarity(Distance distance, const DenseVector &a, const DenseVector &b)
{
	const Kernels &kernel = kernels();
	switch (distance) {
	case Distance::kDot:
		return kernel.inner_product_f32(a.data(), b.data(), a.size());
	case Distance::kEuclid:
		return -kernel.l2_squared_f32(a.data(), b.data(), a.size());
	case Distance::kManhattan:
		return -kernel.l1_f32(a.data(), b.data(), a.size());
	case Distance::kCosine:
		break;
	}
	const CosineTerms terms = kernel.cosine_f32(a.data(), b.data(), a.size());
	const float lengths = std::sqrt(terms.norm_a) * std::sqrt(terms.norm_b);
	return lengths > 0 ? terms.dot / lengths : 0;
}

multivector::RowsView rows_view(const model::MultiVector &vector)
{
	return {vector.values.data(), static_cast<uint32_t>(vector.rows()), vector.dimension, ElementType::kFloat32};
}

Metric metric_of(Distance distance)
{
	switch (distance) {
	case Distance::kDot:
		return Metric::kInnerProduct;
	case Distance::kEuclid:
		return Metric::kL2;
	case Distance::kManhattan:
		return Metric::kL1;
	case Distance::kCosine:
		break;
	}
	return Metric::kCosine;
}

float multi_similarity(Metric metric, const multivector::RowsView &query, const multivector::RowsView &stored)
{
	MallocArena memory;
	const double distance = multivector::ExactQuery(memory.arena(), query, metric, nullptr).distance(stored);
	return multivector::similarity_of_rows(metric, distance, query.rows);
}

/* Of multivectors, `left` is the query. */
float raw_similarity(Distance distance, const model::Vector &left, const model::Vector &right)
{
	if (const auto *dense = std::get_if<DenseVector>(&left))
		return dense_similarity(distance, *dense, std::get<DenseVector>(right));
	if (const auto *multi = std::get_if<model::MultiVector>(&left))
		return multi_similarity(metric_of(distance), rows_view(*multi), rows_view(std::get<model::MultiVector>(right)));
	const auto &a = std::get<model::SparseVector>(left), &b = std::get<model::SparseVector>(right);
	return sparse_inner_product(a.indices.data(), a.values.data(), a.indices.size(), b.indices.data(), b.values.data(),
								b.indices.size());
}

/* Looks at the clock once in `between` calls. */
class Timer {
public:
	Timer(model::Deadline deadline, uint64_t between) : deadline_(deadline), between_(between) {}

	bool has_passed()
	{
		if (asked_++ % between_ == 0)
			passed_ = deadline_.is_over();
		return passed_;
	}

private:
	model::Deadline deadline_;
	uint64_t between_, asked_ = 0;
	bool passed_ = false;
};

} /* namespace */

ScoredList chosen_by_mmr(const MmrStep &mmr, ScoredList candidates, uint64_t n, model::Deadline deadline)
{
	const Distance distance = mmr.search.vector->params.distance;
	const auto &query = std::get<model::Vector>(mmr.search.scorer);
	const auto vector = [&](uint32_t i) -> const model::Vector & { return candidates[i].vectors->front().second; };
	/* One pair of multivectors can take milliseconds. */
	Timer timer(deadline, mmr.search.vector->params.multivector ? 1 : 4096);
	std::vector<MmrCandidate> waiting;
	for (uint32_t i = 0; i < candidates.size() && !timer.has_passed(); i++)
		waiting.push_back({i, raw_similarity(distance, query, vector(i)), 0});
	std::vector<uint32_t> chosen(std::min<uint64_t>(n, waiting.size()));
	const auto similarity = [&](uint32_t i, uint32_t j) {
		return timer.has_passed() ? 0 : raw_similarity(distance, vector(i), vector(j));
	};
	chosen.resize(select_mmr(waiting, 1 - mmr.diversity, chosen.size(), similarity, chosen));
	if (timer.has_passed())
		throw model::Error(model::ErrorKind::kTimeout, "choosing diverse points took too long");
	ScoredList points;
	for (const uint32_t i : chosen) {
		points.push_back(std::move(candidates[i]));
		points.back().vectors.reset();
	}
	return points;
}

} /* namespace vecext::collection::queries */
