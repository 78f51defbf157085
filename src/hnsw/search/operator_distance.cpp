/*
 * operator_distance.cpp: see operator_distance.h.
 */
#include "hnsw/search/operator_distance.h"

extern "C" {
PGDLLEXPORT Datum vecext_vector_cosine_distance(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_halfvec_cosine_distance(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_sparsevec_cosine_distance(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_jaccard_distance(PG_FUNCTION_ARGS);
}

namespace vecext::hnsw {

namespace {

/* Of a result up to 1 that was rounded once. */
constexpr float kFloatMargin = 0x1p-23F;
/* Five roundings take a third of it. The rest is for stored norms that another instruction set has summed. */
constexpr float kCosineMargin = 0x1p-19F;
/* Single precision tells apart all fractions with denominators below this. */
constexpr uint32 kLeastBitsInDoubt = 4096;

PGFunction cosine_function(ElementType element)
{
	if (element == ElementType::kSparse)
		return vecext_sparsevec_cosine_distance;
	return element == ElementType::kFloat16 ? vecext_halfvec_cosine_distance : vecext_vector_cosine_distance;
}

} /* namespace */

OperatorDistance operator_distance(const IndexFormat &format, bool by_cosine, Datum query)
{
	const auto metric = static_cast<Metric>(format.metric);
	const PGFunction cosine = cosine_function(static_cast<ElementType>(format.element));
	if (format.narrowed())
		return {};
	if (by_cosine)
		return {cosine, query, kFloatMargin, 1, -1};
	if (metric == Metric::kCosine)
		return {cosine, query, kCosineMargin, 2, 0};
	if (metric == Metric::kJaccard && format.dims >= kLeastBitsInDoubt)
		return {vecext_jaccard_distance, query, kFloatMargin, 1, 0};
	return {};
}

} /* namespace vecext::hnsw */
