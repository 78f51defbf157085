/*
 * cosine_query.cpp: see cosine_query.h.
 */
#include <algorithm>
#include <cmath>
#include <span>

#include "hnsw/search/cosine_query.h"

#include "hnsw/pages/opclass.h"
#include "hnsw/search/sources.h"

namespace vecext::hnsw {

namespace {

struct CosineLog {
	static constexpr uint64 kMost = 1000;

	uint64 count; /* may exceed kMost */
	double cosines[kMost];
};

/* The state of a GraphDistance. */
struct CosineOrigin {
	const void *query;
	CosineLog *log;

	static const CosineOrigin &of(const GraphDistance &distance)
	{
		return *static_cast<const CosineOrigin *>(distance.state());
	}
};

template <class Element>
CosineTerms terms_with_query(CosineTerms (*kernel)(const Element *, const Element *, size_t) noexcept,
							 const GraphDistance &distance, const Value &row)
{
	return kernel(static_cast<const Element *>(row.data),
				  static_cast<const Element *>(CosineOrigin::of(distance).query), distance.dims());
}

/* With the arithmetic of the operator. */
float cosine_in_table(const GraphDistance &distance, const Value & /*scaled*/, const Value &row) noexcept
{
	const CosineTerms terms = distance.element() == ElementType::kFloat16
								  ? terms_with_query(distance.kernels().cosine_f16, distance, row)
								  : terms_with_query(distance.kernels().cosine_f32, distance, row);
	const double norms = std::sqrt(static_cast<double>(terms.norm_a) * terms.norm_b);
	CosineLog &log = *CosineOrigin::of(distance).log;
	const double cosine = log.cosines[log.count++ % CosineLog::kMost] = std::clamp(terms.dot / norms, -1.0, 1.0);
	return static_cast<float>(-cosine);
}

float cosine_in_index(const GraphDistance &distance, const Value &scaled, const Value &row) noexcept
{
	const float cosine = cosine_in_table(distance, scaled, row);
	return std::isnan(cosine) ? 0 : cosine;
}

Value scaled_to_unit(const IndexHandle &handle, const Value &value)
{
	const uint32 dims = handle.format.dims;
	auto *floats = static_cast<float *>(palloc(sizeof(float) * dims));
	const bool is_half = handle.element() == ElementType::kFloat16;
	if (is_half)
		kernels().f16_to_f32(static_cast<const uint16 *>(value.data), floats, dims);
	const float *given = is_half ? floats : static_cast<const float *>(value.data);
	std::transform(given, given + dims, floats, [factor = 1 / value.norm](float x) { return x * factor; });
	if (!is_half)
		return {floats, 0};
	auto *halves = static_cast<uint16 *>(palloc(sizeof(uint16) * dims));
	kernels().f32_to_f16(floats, halves, dims);
	return {halves, 0};
}

} /* namespace */

bool serves_cosine(Relation index)
{
	return options_of(index).normalized && opclass_traits(index).metric == Metric::kInnerProduct;
}

IndexFormat query_format(const IndexReader &reader)
{
	IndexFormat format = reader.handle->format;
	if (reader.by_cosine)
		format.metric = static_cast<uint8>(Metric::kCosine);
	return format;
}

void measure_by_cosine(const IndexReader &reader, PreparedQuery &query)
{
	auto *log = static_cast<CosineLog *>(palloc(sizeof(CosineLog)));
	log->count = 0;
	auto *origins = static_cast<CosineOrigin *>(palloc(2 * sizeof(CosineOrigin)));
	origins[0] = {query.heap_value.data, log};
	origins[1] = {query.core.value.data, log};
	query.heap_distance.replace(cosine_in_table, &origins[0]);
	query.core.distance.replace(cosine_in_index, &origins[1]);
	query.core.value = scaled_to_unit(*reader.handle, query.core.value);
	query.norm = 1;
}

bool recall_cosine_distance(const PreparedQuery &query, double measured, double *distance)
{
	const CosineLog &log = *CosineOrigin::of(query.core.distance).log;
	if (log.count > CosineLog::kMost)
		return false;
	bool is_known = false;
	for (const double cosine : std::span(log.cosines, log.count)) {
		if (!(std::fabs(measured + cosine) <= 2 * query.by_operator.margin))
			continue;
		if (is_known && *distance != 1 - cosine)
			return false;
		*distance = 1 - cosine;
		is_known = true;
	}
	return is_known;
}

} /* namespace vecext::hnsw */
