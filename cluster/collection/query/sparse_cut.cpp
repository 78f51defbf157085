/*
 * sparse_cut.cpp: see sparse_cut.h.
 */
#include "collection/query/sparse_cut.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace vecext::collection::queries {

namespace {

model::SparseVector heaviest(const model::SparseVector &vector, uint64_t most)
{
	std::vector<size_t> places(vector.indices.size());
	std::iota(places.begin(), places.end(), 0);
	std::ranges::sort(places, {},
					  [&](size_t place) { return std::pair(-std::fabs(vector.values[place]), vector.indices[place]); });
	places.resize(most);
	std::ranges::sort(places);
	model::SparseVector kept;
	for (const size_t place : places) {
		kept.indices.push_back(vector.indices[place]);
		kept.values.push_back(vector.values[place]);
	}
	return kept;
}

struct SparseCut {
	uint64_t most;

	void operator()(model::Vector &vector) const
	{
		if (auto *sparse = std::get_if<model::SparseVector>(&vector); sparse && sparse->indices.size() > most)
			*sparse = heaviest(*sparse, most);
	}

	void operator()(shard::Feedback &feedback) const
	{
		(*this)(feedback.target);
		std::ranges::for_each(feedback.examples, *this);
	}

	template <class Scorer> void operator()(Scorer &scorer) const
	{
		if constexpr (requires { scorer.target; })
			(*this)(scorer.target);
		std::ranges::for_each(scorer.positive, *this);
		std::ranges::for_each(scorer.negative, *this);
	}
};

} /* namespace */

void cut_sparse_vectors(uint64_t most, shard::VectorScorer *scorer)
{
	std::visit(SparseCut{most}, *scorer);
}

} /* namespace vecext::collection::queries */
