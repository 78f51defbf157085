/*
 * vecquery.cpp: values of the type vecquery, and the functions that make them of
 * arrays.
 */
#include "types/vecquery.h"

#include <algorithm>

#include "types/array_cast.h"
#include "types/multivec.h"
#include "types/vector.h"

namespace vecext::types {

namespace {

/* As many as dense examples can have. A prepared example is padded to whole groups of rows, so a short one
 * counts as longer. */
constexpr int64 kMaxMultiElements = int64{kMaxExamples} * kMaxDenseDimensions;
constexpr int64 kLeastCountedRows = 32;

const char *example_type_name(ExampleType type)
{
	if (type == ExampleType::kMulti)
		return multivector::kTypeName;
	return type == ExampleType::kSparse ? kSparseTypeName : kVectorTypeName;
}

void check_fits(const ExampleList &list, ExampleType type, int64 dim)
{
	if (list.count == 0)
		return;
	if (list.type != type)
		ereport(ERROR, (errcode(ERRCODE_DATA_EXCEPTION),
						errmsg("vecquery cannot mix %s and %s examples", example_type_name(std::min(list.type, type)),
							   example_type_name(std::max(list.type, type)))));
	if (list.dim != dim)
		raise_different_dimensions(example_type_name(type), list.dim, dim);
}

void check_multi_elements(int64 rows, int64 dim)
{
	if (rows * dim > kMaxMultiElements)
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("vecquery cannot have more than " INT64_FORMAT " elements", kMaxMultiElements),
						errdetail("Each multivec counts as at least " INT64_FORMAT " rows.", kLeastCountedRows)));
}

void add_example(ExampleList *list, ExampleType type, int64 dim, const void *data, Size bytes)
{
	check_fits(*list, type, dim);
	if (list->count++ == 0)
		initStringInfo(&list->bytes);
	list->type = type;
	list->dim = dim;
	appendBinaryStringInfo(&list->bytes, static_cast<const char *>(data), static_cast<int>(bytes));
}

/* A list with the type and the dimensions that all vectors have. */
const ExampleList &common_shape(const VecQueryParts &parts)
{
	const ExampleList *shape = &parts.target;
	for (const ExampleList *list : {&parts.positives, &parts.negatives}) {
		if (list->count == 0)
			continue;
		check_fits(*shape, list->type, list->dim);
		shape = list;
	}
	return *shape;
}

void check_feedback(const VecQueryParts &parts)
{
	if (parts.score_count != parts.positives.count)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("feedback needs as many scores as examples, not %u and %u", parts.score_count,
							   parts.positives.count)));
	auto *weights = static_cast<double *>(palloc(sizeof(double) * (parts.score_count + 1)));
	pg::raise_if_error(feedback_weights(parts.coefficients, parts.scores, parts.score_count, weights));
	pfree(weights);
}

void check_parts(const VecQueryParts &parts, const ExampleList &shape)
{
	const Scorer scorer = {parts.kind, parts.positives.count, parts.negatives.count, nullptr};
	pg::raise_if_error(scorer.check());
	if (parts.kind == ScorerKind::kFeedback)
		check_feedback(parts);
	check_multi_elements(parts.target.rows + parts.positives.rows + parts.negatives.rows, shape.dim);
	if (shape.type != ExampleType::kDense)
		return;
	check_dimensions<float>(shape.dim);
	for (const ExampleList *list : {&parts.target, &parts.positives, &parts.negatives})
		pg::raise_if_error(
			check_finite(kVectorTypeName, reinterpret_cast<const float *>(list->bytes.data), list->count * shape.dim));
}

char *append(char *to, const ExampleList &list)
{
	return std::copy_n(list.bytes.data, list.bytes.len, to);
}

[[noreturn]] void raise_other_examples(const char *type_name, const VecQuery *query)
{
	ereport(ERROR, (errcode(ERRCODE_DATA_EXCEPTION), errmsg("cannot compare %s with a vecquery of %s examples",
															type_name, example_type_name(query->type))));
	pg_unreachable();
}

} /* namespace */

void ExampleList::add(const float *elements, int dimensions)
{
	add_example(this, ExampleType::kDense, dimensions, elements, sizeof(float) * dimensions);
}

void ExampleList::add(const SparseVector *vector)
{
	add_example(this, ExampleType::kSparse, dimensions_of(vector), vector, VARSIZE(vector));
}

void ExampleList::add(const multivector::RowsView &view)
{
	add_example(this, ExampleType::kMulti, view.dimensions, &view.rows, sizeof(view.rows));
	rows += std::max<int64>(view.rows, kLeastCountedRows);
	check_multi_elements(rows, dim);
	auto *widened = static_cast<float *>(palloc(view.size() * sizeof(float)));
	const float *elements = multivector::float_rows(view, 0, view.rows, widened);
	pg::raise_if_error(check_finite(multivector::kTypeName, elements, view.size()));
	appendBinaryStringInfo(&bytes, reinterpret_cast<const char *>(elements),
						   static_cast<int>(view.size() * sizeof(float)));
	pfree(widened);
}

VecQuery *make_vecquery(const VecQueryParts &parts)
{
	const ExampleList &shape = common_shape(parts);
	check_parts(parts, shape);
	const Size numbers = parts.kind == ScorerKind::kFeedback ? 3 + parts.score_count : 0;
	const Size head = sizeof(VecQuery) + numbers * sizeof(double);
	const Size size = head + parts.target.bytes.len + parts.positives.bytes.len + parts.negatives.bytes.len;
	auto *query = static_cast<VecQuery *>(palloc0(size));
	SET_VARSIZE(query, size);
	query->kind = static_cast<uint8>(parts.kind);
	query->type = shape.type;
	query->dim = static_cast<int16>(shape.type == ExampleType::kSparse ? 0 : shape.dim);
	query->positives = static_cast<int32>(parts.positives.count);
	query->negatives = static_cast<int32>(parts.negatives.count);
	if (numbers > 0) {
		auto *feedback = const_cast<double *>(feedback_numbers(query));
		feedback[0] = parts.coefficients.a;
		feedback[1] = parts.coefficients.b;
		feedback[2] = parts.coefficients.c;
		memcpy(feedback + 3, parts.scores, parts.score_count * sizeof(double));
	}
	char *elements = reinterpret_cast<char *>(query) + head;
	append(append(append(elements, parts.target), parts.positives), parts.negatives);
	return query;
}

void check_query_dimensions(const char *type_name, int dim, const VecQuery *query)
{
	if (unlikely(query->type != ExampleType::kDense))
		raise_other_examples(type_name, query);
	if (unlikely(dim != query->dim))
		raise_different_dimensions(type_name, dim, query->dim);
}

void check_query_dimensions(const SparseVector *vector, const VecQuery *query)
{
	if (unlikely(query->type != ExampleType::kSparse))
		raise_other_examples(kSparseTypeName, query);
	check_same_dimensions(vector, ExampleCursor(query).next_sparse());
}

void check_query_dimensions(const multivector::RowsView &view, const VecQuery *query)
{
	if (unlikely(query->type != ExampleType::kMulti))
		raise_other_examples(multivector::kTypeName, query);
	if (unlikely(static_cast<int>(view.dimensions) != query->dim))
		raise_different_dimensions(multivector::kTypeName, view.dimensions, query->dim);
}

const void *sparse_graph_value(const SparseVector *vector)
{
	const Size elements = VARSIZE(vector) - offsetof(SparseVector, indices);
	auto *words = static_cast<int32 *>(palloc(sizeof(int32) + elements));
	words[0] = vector->nnz;
	memcpy(words + 1, vector->indices, elements);
	return words;
}

namespace {

/* The next example, in the element type of what it is compared with. */
const void *converted(ExampleCursor &cursor, int dim, ElementType element)
{
	if (element == ElementType::kSparse)
		return sparse_graph_value(cursor.next_sparse());
	const float *elements = cursor.next_dense();
	if (element == ElementType::kFloat32)
		return elements;
	auto *halves = static_cast<uint16_t *>(palloc(sizeof(uint16_t) * dim));
	narrow_checked(elements, halves, static_cast<size_t>(dim));
	return halves;
}

/* A vector without direction has a cosine of 0 with every other: so it has if its
 * norm is not taken to be 0. */
float usable_norm(float norm)
{
	return norm > 0 ? norm : 1;
}

const double *weights_of(const VecQuery *query)
{
	const double *numbers = feedback_numbers(query);
	auto *weights = static_cast<double *>(palloc(sizeof(double) * (1 + query->positives)));
	pg::raise_if_error(feedback_weights({numbers[0], numbers[1], numbers[2]}, numbers + 3,
										static_cast<uint32>(query->positives), weights));
	return weights;
}

} /* namespace */

Scorer weighted_scorer_of(const VecQuery *query)
{
	Scorer scorer = scorer_of(query);
	if (scorer.kind == ScorerKind::kFeedback)
		scorer.weights = weights_of(query);
	return scorer;
}

hnsw::Examples make_examples(const VecQuery *query, Metric metric, ElementType element)
{
	hnsw::Examples examples;
	examples.scorer = weighted_scorer_of(query);
	const auto dim = static_cast<uint32>(query->dim);
	examples.distance.init(metric, element, dim, kernels());
	const uint32 count = examples.count();
	auto *values = static_cast<hnsw::Value *>(palloc(sizeof(hnsw::Value) * count));
	ExampleCursor cursor(query);
	for (uint32 i = 0; i < count; i++) {
		values[i] = {converted(cursor, query->dim, element), 0};
		if (metric == Metric::kCosine)
			values[i].norm = usable_norm(hnsw::value_norm(kernels(), element, dim, values[i].data));
	}
	examples.values = values;
	examples.similarities = static_cast<float *>(palloc(sizeof(float) * count));
	return examples;
}

namespace {

/* ---- constructors ---- */

/* Checked before memory is asked for by it. */
void check_count(int count)
{
	if (count > static_cast<int>(kMaxExamples))
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("vecquery cannot have more than %u examples", kMaxExamples)));
}

/* Adds an argument of the constructor's vector type. */
using AddDatum = void (*)(ExampleList *list, Datum datum);

void add_dense_datum(ExampleList *list, Datum datum)
{
	const Vector *vector = vector_from(datum);
	list->add(vector->x, vector->dim);
}

void add_sparse_datum(ExampleList *list, Datum datum)
{
	list->add(sparse_vector_from(datum));
}

void add_multi_datum(ExampleList *list, Datum datum)
{
	list->add(multivec_from(datum)->view());
}

ExampleList vectors_of(FunctionCallInfo fcinfo, int argument, AddDatum add)
{
	int count;
	const Datum *elements = checked_array_elements(PG_GETARG_ARRAYTYPE_P(argument), &count);
	check_count(count);
	ExampleList list;
	for (int i = 0; i < count; i++)
		add(&list, elements[i]);
	return list;
}

/* A float8[]; float8 may or may not be passed by value. */
const double *numbers_of(FunctionCallInfo fcinfo, int argument, uint32 *count)
{
	int length;
	const Datum *elements = checked_array_elements(PG_GETARG_ARRAYTYPE_P(argument), &length);
	check_count(length);
	auto *numbers = static_cast<double *>(palloc(sizeof(double) * length));
	for (int i = 0; i < length; i++)
		numbers[i] = DatumGetFloat8(elements[i]);
	*count = static_cast<uint32>(length);
	return numbers;
}

/* The arguments are the target if the kind has one, the positives, and the rest. */
VecQuery *vecquery_of_arguments(FunctionCallInfo fcinfo, ScorerKind kind, AddDatum add)
{
	VecQueryParts parts = {};
	parts.kind = kind;
	int argument = 0;
	if (Scorer{kind, 0, 0, nullptr}.has_target())
		add(&parts.target, PG_GETARG_DATUM(argument++));
	parts.positives = vectors_of(fcinfo, argument++, add);
	if (kind == ScorerKind::kFeedback) {
		parts.scores = numbers_of(fcinfo, argument, &parts.score_count);
		parts.coefficients = {PG_GETARG_FLOAT8(3), PG_GETARG_FLOAT8(4), PG_GETARG_FLOAT8(5)};
	} else {
		parts.negatives = vectors_of(fcinfo, argument, add);
	}
	return make_vecquery(parts);
}

} /* namespace */

} /* namespace vecext::types */

using namespace vecext;
using namespace vecext::types;

#define VECQUERY_CONSTRUCTOR(name, kind, add)                        \
	VECEXT_FUNCTION(name)                                            \
	{                                                                \
		PG_RETURN_POINTER(vecquery_of_arguments(fcinfo, kind, add)); \
	}

VECQUERY_CONSTRUCTOR(vecext_vecquery_best_score, ScorerKind::kBestScore, add_dense_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_sum_scores, ScorerKind::kSumScores, add_dense_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_discover, ScorerKind::kDiscover, add_dense_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_context, ScorerKind::kContext, add_dense_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_feedback, ScorerKind::kFeedback, add_dense_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_sparse_best_score, ScorerKind::kBestScore, add_sparse_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_sparse_sum_scores, ScorerKind::kSumScores, add_sparse_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_sparse_discover, ScorerKind::kDiscover, add_sparse_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_sparse_context, ScorerKind::kContext, add_sparse_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_sparse_feedback, ScorerKind::kFeedback, add_sparse_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_multi_best_score, ScorerKind::kBestScore, add_multi_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_multi_sum_scores, ScorerKind::kSumScores, add_multi_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_multi_discover, ScorerKind::kDiscover, add_multi_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_multi_context, ScorerKind::kContext, add_multi_datum)
VECQUERY_CONSTRUCTOR(vecext_vecquery_multi_feedback, ScorerKind::kFeedback, add_multi_datum)
