/*
 * prepared_query.cpp: see prepared_query.h.
 */
#include "hnsw/search/prepared_query.h"

#include "hnsw/pages/indexed_value.h"
#include "hnsw/pages/near_copies.h"
#include "hnsw/search/cosine_query.h"

namespace vecext::hnsw {

namespace {

/* The query of those that have no distance to anything. */
Value any_value(const IndexFormat &format)
{
	const auto element = static_cast<ElementType>(format.element);
	if (element == ElementType::kSparse) {
		auto *sparse = static_cast<int32 *>(palloc0(3 * sizeof(int32)));
		const float one = 1;
		sparse[0] = 1;
		memcpy(&sparse[2], &one, sizeof one);
		return {sparse, 1};
	}
	const Size bytes = value_size(element, format.dims, nullptr);
	auto *value = static_cast<char *>(palloc0(bytes));
	const float one = 1;
	const uint16 half_one = 0x3c00;
	if (element == ElementType::kFloat32)
		memcpy(value, &one, sizeof one);
	else if (element == ElementType::kFloat16)
		memcpy(value, &half_one, sizeof half_one);
	return {value, 1};
}

/* The query as the table's values are. They are rounded like those in the index
 * where no distance is to be more exact than the index's. */
void prepare_heap_query(const IndexReader &reader, PreparedQuery &query, Datum datum, bool has_distance)
{
	query.heap_format = reader.handle->format;
	query.heap_value = query.core.value;
	query.heap_distance = query.core.distance;
	if (query.heap_format.rounded() && reader.handle->metric() == Metric::kInnerProduct)
		query.norm = value_norm(kernels(), ElementType::kFloat32, query.heap_format.dims, query.core.value.data);
	if (query.rescore != RescoreFrom::kTable || !query.heap_format.narrowed() || !has_distance)
		return;
	query.norm = value_norm(kernels(), ElementType::kFloat16, query.heap_format.dims, query.core.value.data);
	query.heap_format.exact &= ~kExactNarrowed;
	query.heap_format.element = static_cast<uint8>(ElementType::kFloat32);
	query.heap_value = value_from_datum(query.heap_format, datum).value;
	query.heap_distance.init(reader.handle->metric(), ElementType::kFloat32, query.heap_format.dims, kernels());
}

void prepare_codes(IndexReader &reader, PreparedQuery &query, const MetaPage &meta)
{
	const Quantizer *quantizer = reader.graph.use_model(meta);
	if (query.examples != nullptr) {
		if (quantizer != nullptr)
			prepare_example_codes(query.examples, reader.handle, quantizer);
		return;
	}
	query.coder.init(reader.handle->format, quantizer, reader.context);
	if (quantizer == nullptr)
		return; /* then the graph is empty: see current_entry_point() */
	query.coder.prepare(query.core.value.data);
	query.core.estimator = query.coder.estimator();
	if (query.rescore != RescoreFrom::kNothing)
		measure_near_copies(*reader.handle, query.projection, &query.core);
}

/* The query's place in the space of codes. */
void project_query(const IndexReader &reader, PreparedQuery &query)
{
	const IndexHandle *handle = reader.handle;
	if (!handle->has_space())
		return;
	query.core.code.init(pg::context_arena(reader.context), handle->space.padded, handle->format.pending_bits);
	query.projection = query.core.code.rotated;
	handle->space.project(query.core.value, query.projection);
	query.core.code.prepare(query.projection);
}

void prepare_vector(const IndexReader &reader, PreparedQuery &query, Datum datum, bool is_null)
{
	const IndexFormat format = query_format(reader);
	if (!is_null)
		datum = PointerGetDatum(PG_DETOAST_DATUM(datum));
	query.core.value = is_null ? any_value(format) : value_from_datum(format, datum).value;
	const bool has_distance =
		!is_null && !(static_cast<Metric>(format.metric) == Metric::kCosine && !(query.core.value.norm > 0));
	if (!has_distance)
		query.core.value = any_value(format);
	prepare_heap_query(reader, query, datum, has_distance);
	const bool orders_by_codes = reader.handle->compact() && query.rescore == RescoreFrom::kNothing;
	if (has_distance && !orders_by_codes)
		query.by_operator = operator_distance(query.heap_format, reader.by_cosine, datum);
	if (reader.by_cosine)
		measure_by_cosine(reader, query);
}

void prepare_examples(const IndexReader &reader, PreparedQuery &query, Datum datum)
{
	const bool exact_table = query.rescore == RescoreFrom::kTable && reader.handle->format.narrowed();
	query.examples = make_example_search(reader.handle, datum, exact_table);
	query.core.examples = &query.examples->query;
	query.heap_format = reader.handle->format;
	if (exact_table) {
		query.heap_format.exact &= ~kExactNarrowed;
		query.heap_format.element = static_cast<uint8>(ElementType::kFloat32);
	}
}

/* A user who has not asked for codes does not expect estimates. Naming exact = int16 promises the exact order too. */
bool may_skip_rescoring(const IndexReader &reader)
{
	const FormatOptions options = options_of(reader.index).format;
	return !reader.handle->format.relies_on_copy() ||
		   (options.asks_for_codes() && options.exact != ExactOption::kInt16);
}

} /* namespace */

RescoreFrom rescore_from(const IndexReader &reader)
{
	const IndexFormat &format = reader.handle->format;
	const auto rescore =
		reader.is_exact || searches_exactly(reader.index) ? Rescore::kOn : static_cast<Rescore>(hnsw_rescore);
	if (rescore == Rescore::kOff && may_skip_rescoring(reader))
		return RescoreFrom::kNothing;
	if (format.rounded() && reader.by_examples) /* rounding can make such a score jump */
		return RescoreFrom::kTable;
	if (format.exact_in_heap() || (format.narrowed() && rescore == Rescore::kOn))
		return RescoreFrom::kTable;
	return format.compact ? RescoreFrom::kIndex : RescoreFrom::kNothing;
}

void prepare_distances(const IndexReader &reader, PreparedQuery &query, NullableDatum given)
{
	query.core.distance = reader.handle->distance();
	query.rescore = rescore_from(reader);
	query.core.estimator = {};
	query.core.examples = nullptr;
	query.examples = nullptr;
	query.by_operator = {};
	if (reader.by_examples && !given.isnull)
		prepare_examples(reader, query, given.value);
	else
		prepare_vector(reader, query, given.value, given.isnull);
}

void prepare_estimates(IndexReader &reader, PreparedQuery &query, const MetaPage &meta)
{
	if (query.examples == nullptr)
		project_query(reader, query);
	else
		prepare_node_codes(reader, query, meta); /* the copy serves no examples */
}

void prepare_node_codes(IndexReader &reader, PreparedQuery &query, const MetaPage &meta)
{
	if (reader.handle->compact() && !query.core.by_codes())
		prepare_codes(reader, query, meta);
}

uint32 current_entry_point(IndexReader &reader, PreparedQuery &query)
{
	const MetaPage meta = read_meta(reader.index);
	if (meta.state.entry_point != kNoNode)
		prepare_node_codes(reader, query, meta);
	return meta.state.entry_point;
}

} /* namespace vecext::hnsw */
