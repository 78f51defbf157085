/*
 * measure.cpp: see measure.h.
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "hnsw/search/measure.h"

#include "pg/read_ahead.h"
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

pg::ToastValues *toast_values(TableValues &table)
{
	if (table.toast == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(table.context);
		table.toast = pg::open_toast_values();
		MemoryContextSwitchTo(caller);
	}
	return table.toast;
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

pages::HeapValues *heap_values(const IndexReader &reader, TableValues &table)
{
	if (table.values == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(table.context);
		table.values = pages::open_heap_values(table.heap, reader.index, table.snapshot);
		MemoryContextSwitchTo(caller);
	}
	return table.values;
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

bool distance_of_datum(TableValues &table, const PreparedQuery &query, Datum value, double *distance)
{
	const Datum plain = detoasted(toast_values(table), value);
	if (query.by_operator.decides()) {
		*distance = query.by_operator.of_value(plain);
		return !std::isnan(*distance);
	}
	const Value exact = value_from_datum(query.heap_format, plain).value;
	if (query.examples != nullptr) {
		*distance = query.examples->heap(exact);
		return static_cast<Metric>(query.heap_format.metric) != Metric::kCosine || exact.norm > 0;
	}
	*distance = query.heap_distance(query.heap_value, exact);
	return !std::isnan(*distance);
}

bool measure_node(IndexReader &reader, const PreparedQuery &query, uint32 node, NodeHeader *header,
				  IndexDistance *distance)
{
	const bool apart = reader.handle->format.values_apart();
	bool has_rows = false;
	const auto measure = [&](const void *value) {
		*distance = measure_last_value(reader, query, {value, header->norm});
	};
	reader.graph.visit(node, [&](ConstNodeRecord record) {
		*header = record.header();
		has_rows = header->state == NodeState::kLive && header->level == 0 && header->row_count > 0;
		if (has_rows && !apart)
			measure(record.value());
	});
	return has_rows && (!apart || reader.graph.visit_value(*header, measure));
}

bool distance_of_node(IndexReader &reader, const PreparedQuery &query, uint32 node, const RowId &row,
					  IndexDistance *distance)
{
	NodeHeader header = {};
	return node != kNoNode && measure_node(reader, query, node, &header, distance) &&
		   std::count(header.rows, header.rows + header.row_count, row) > 0;
}

void read_exact_ahead(const IndexReader &reader, TableValues &table, const PreparedQuery &query,
					  std::span<const FoundRow> rows)
{
	if (query.rescore == RescoreFrom::kTable) {
		ItemPointerData tids[pages::kMostRowsAhead];
		std::ranges::transform(rows, tids, [](const FoundRow &row) { return tid_of(row.row); });
		pages::read_rows_ahead(heap_values(reader, table), {tids, rows.size()});
		return;
	}
	BlockNumber blocks[pages::kMostRowsAhead];
	uint32 count = 0;
	for (const FoundRow &row : rows)
		if (row.value.block != InvalidBlockNumber)
			blocks[count++] = row.value.block;
	pg::read_ahead(reader.index, {blocks, count}, nullptr);
}

bool distance_in_table(const IndexReader &reader, TableValues &table, const PreparedQuery &query, const RowId &row,
					   double *distance)
{
	Datum datum;
	if (!pages::fetch_heap_value(heap_values(reader, table), tid_of(row), &datum))
		return false;
	MemoryContext caller = MemoryContextSwitchTo(heap_value_context(table.values));
	const bool measured = distance_of_datum(table, query, datum, distance);
	MemoryContextSwitchTo(caller);
	return measured;
}

bool exact_distance(IndexReader &reader, TableValues &table, const PreparedQuery &query, const FoundRow &row,
					IndexDistance *distance)
{
	distance->doubt = 0;
	if (query.rescore == RescoreFrom::kTable)
		return distance_in_table(reader, table, query, row.row, &distance->least);
	return reader.graph.visit_value(row.value, [&](const void *value) {
		*distance = measure_last_value(reader, query, {value, row.norm});
	});
}

} /* namespace vecext::hnsw */
