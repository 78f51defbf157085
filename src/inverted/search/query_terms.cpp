/*
 * query_terms.cpp: see query_terms.h.
 */
#include <cmath>

#include "inverted/search/query_terms.h"

#include "vecext/kernels.h"

namespace vecext::inverted {

QueryTerms::QueryTerms(postings::VectorView query)
	: query_(query), norm_squared_(kernels().norm_squared_f32(query.values, query.count))
{
	for (uint32 i = 0; i < query.count; i++)
		occupied_[bucket_of(query.keys[i])] = true;
}

Comparison QueryTerms::compare(postings::VectorView vector, postings::Similarity similarity) const
{
	float product = 0;
	bool overlaps = false;
	for_each_common(vector, [&](uint32 element, uint32 term) {
		product += vector.values[element] * query_.values[term];
		overlaps = true;
	});
	if (similarity == postings::Similarity::kInnerProduct)
		return {-static_cast<double>(product), overlaps};
	const double norm_squared = kernels().norm_squared_f32(vector.values, vector.count);
	const double cosine = product / std::sqrt(norm_squared * norm_squared_);
	return {1 - (std::isnan(cosine) ? cosine : std::clamp(cosine, -1.0, 1.0)), overlaps};
}

} /* namespace vecext::inverted */
