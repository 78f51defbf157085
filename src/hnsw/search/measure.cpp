/*
 * measure.cpp: see measure.h.
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "hnsw/search/measure.h"

extern "C" {
#include "access/heaptoast.h"
}

#include "vecext/hnsw/rounded_value.h"

namespace vecext::hnsw {

namespace {

/* What a squared length is at least, if its root is off by at most `by`. */
float squared_less(float squared, float by)
{
	const float least = std::sqrt(std::max(squared, 0.0f)) - by;
	return least > 0 ? least * least : 0;
}

/* Where the distance of two vectors at least is, from that of both rounded to halves.
 * Rounding moves an element by 2^-11 of itself or, near zero, by 2^-25; a tenth more
 * is for what the arithmetic loses. */
float bound_of_rounded(const IndexReader &reader, const PreparedQuery &query, float distance, const void *value)
{
	constexpr float kUnit = 1.1f * 0x1p-11f, kLeast = 0x1p-24f;
	const IndexFormat &format = reader.handle->format;
	const float least = kLeast * std::sqrt(static_cast<float>(format.dims)), length = query.norm;
	switch (static_cast<Metric>(format.metric)) {
	case Metric::kCosine: /* of vectors made to have the length 1 */
		return squared_less(distance, 2 * kUnit + least);
	case Metric::kL2:
		return squared_less(distance, kUnit * (2 * length + std::sqrt(std::max(distance, 0.0f))) + least);
	case Metric::kInnerProduct: {
		const float norm = value_norm(kernels(), ElementType::kFloat16, format.dims, value);
		return distance - 2 * kUnit * length * norm - least * (length + norm);
	}
	default:
		return -std::numeric_limits<float>::infinity();
	}
}

IndexDistance measure_last_value(const IndexReader &reader, const PreparedQuery &query, const Value &value)
{
	const float error = reader.graph.rounding_error();
	if (query.examples == nullptr || error == 0)
		return index_distance(query, query.core.exact(value), value.norm, error);
	const Examples &examples = query.examples->query.exact;
	const Metric metric = examples.distance.metric();
	const auto best_case = [&](uint32 i) {
		const float distance = examples.distance(examples.values[i], value);
		const float margin =
			rounding_margin(metric, distance, error, metric == Metric::kCosine ? value.norm : query.examples->norms[i]);
		return examples.attracts(i) ? distance - margin : distance + margin;
	};
	return {certain_bound(examples, best_case), std::numeric_limits<float>::infinity()};
}

} /* namespace */

/* Only a query that is too long for any index has distances beyond float. */
IndexDistance index_distance(const PreparedQuery &query, float distance, float norm, float rounding_error)
{
	if (query.examples != nullptr && rounding_error > 0)
		return {-std::numeric_limits<float>::infinity(), std::numeric_limits<float>::infinity()};
	const Metric metric = query.core.distance.metric();
	const float margin =
		rounding_margin(metric, distance, rounding_error, metric == Metric::kCosine ? norm : query.norm) +
		query.by_operator.margin;
	return std::isfinite(margin) ? IndexDistance{distance - margin, 2 * margin} : IndexDistance{distance, 0};
}

float distance_bound(const IndexReader &reader, const PreparedQuery &query, float distance, const void *value)
{
	if (query.examples != nullptr && reader.handle->compact())
		return example_bound(query.examples, value, kNodeCodeDeviations);
	if (query.examples != nullptr)
		return -std::numeric_limits<float>::infinity();
	if (!reader.handle->compact())
		return bound_of_rounded(reader, query, distance, value);
	/* At the centre a code has no error, but its value may still be rounded. */
	const float rounding = reader.handle->format.rounded() ? 1e-4f * std::fabs(distance) : 0;
	return distance - rounding - query.by_operator.margin - kNodeCodeDeviations * query.coder.error(value, distance);
}

double distance_of_value(const IndexSearch *search, Datum value)
{
	const PreparedQuery &query = search->query;
	if (query.by_operator.decides())
		return query.by_operator.of_value(value);
	const Value exact = value_from_datum(query.heap_format, value).value;
	if (query.examples == nullptr)
		return query.heap_distance(query.heap_value, exact);
	if (static_cast<Metric>(query.heap_format.metric) == Metric::kCosine && !(exact.norm > 0))
		return std::numeric_limits<double>::quiet_NaN();
	return query.examples->heap(exact);
}

bool measure_node(IndexSearch *search, uint32 node, NodeHeader *header, IndexDistance *distance)
{
	IndexReader &reader = search->reader;
	const bool apart = reader.handle->format.values_apart();
	bool has_rows = false;
	const auto measure = [&](const void *value) {
		*distance = measure_last_value(reader, search->query, {value, header->norm});
	};
	reader.graph.visit(node, [&](ConstNodeRecord record) {
		*header = record.header();
		has_rows = header->state == NodeState::kLive && header->level == 0 && header->row_count > 0;
		if (has_rows && !apart)
			measure(record.value());
	});
	return has_rows && (!apart || reader.graph.visit_value(*header, measure));
}

bool distance_in_index(IndexSearch *search, const FoundRow &row, IndexDistance *distance)
{
	return search->reader.graph.visit_value(row.place, [&](const void *value) {
		*distance = measure_last_value(search->reader, search->query, {value, row.norm});
	});
}

candidates::Distance distance_in_table(const IndexSearch *search, const ItemPointerData &tid)
{
	candidates::Table &table = *search->table;
	const NullableDatum value = table.value_of(tid);
	if (value.isnull)
		return table.order.of_null();
	MemoryContext caller = MemoryContextSwitchTo(table.value_context);
	const double distance = distance_of_value(search, value.value);
	MemoryContextSwitchTo(caller);
	return table.order.of(distance);
}

bool measure_in_table(const IndexSearch *search, candidates::Candidate &candidate)
{
	candidate.set_exact(distance_in_table(search, candidate.tid));
	return candidate.rank == candidates::DistanceRank::kNumber;
}

/* The graph and the operators use the same kernels, but the graph takes no root. Its cosine has another form,
 * and narrowed vectors are not the rows' own. */
bool measures_like_operator(const IndexReader &reader)
{
	const IndexHandle &handle = *reader.handle;
	const bool dense = handle.element() == ElementType::kFloat32 || handle.element() == ElementType::kFloat16;
	return dense && handle.metric() != Metric::kCosine && !reader.by_examples && !handle.format.narrowed();
}

bool returns_table_distances(const IndexSearch *search)
{
	const IndexReader &reader = search->reader;
	if (!search->given.returns_distance || search->query.rescore != RescoreFrom::kIndex || reader.by_examples)
		return false;
	return search->query.by_operator.decides() || measures_like_operator(reader);
}

bool has_toasted_values(const IndexReader &reader)
{
	return reader.handle->value_bytes(nullptr) > TOAST_TUPLE_THRESHOLD;
}

float graph_distance(const IndexSearch *search, double distance)
{
	constexpr double kSlack = 1e-5;
	if (std::isinf(distance))
		return static_cast<float>(distance);
	if (search->reader.by_cosine)
		return static_cast<float>(distance - 1 + kUnitTolerance);
	const Metric metric = search->reader.handle->metric();
	if (metric == Metric::kL2)
		distance = distance < 0 ? -1 : distance * distance;
	if (metric == Metric::kCosine)
		distance = 2 * distance + kSlack;
	return static_cast<float>(distance + kSlack * std::fabs(distance));
}

bool operator_result(const IndexSearch *search, double measured, bool is_from_table, double *distance)
{
	const PreparedQuery &query = search->query;
	if (search->given.value.isnull || !std::isfinite(measured) || search->reader.by_examples)
		return false;
	if (is_from_table && query.by_operator.decides()) {
		*distance = query.by_operator.result_at(measured);
		return true;
	}
	if (!measures_like_operator(search->reader) || !(is_from_table || query.rescore == RescoreFrom::kNothing))
		return false;
	if (search->reader.by_cosine)
		return query.by_operator.decides() && recall_cosine_distance(query, measured, distance);
	*distance = search->reader.handle->metric() == Metric::kL2 ? std::sqrt(measured) : measured;
	return true;
}

} /* namespace vecext::hnsw */
