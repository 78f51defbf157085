/*
 * multivec_casts.cpp: casts between multivec and vectors, arrays of vectors, and arrays of numbers.
 *
 * A cast to multivec takes the target's type modifier as its second argument.
 */
#include "types/array_cast.h"
#include "types/multivec.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "utils/lsyscache.h"
}

namespace vecext::types {

namespace {

template <class Element>
constexpr ElementType kElementOf = std::is_same_v<Element, float> ? ElementType::kFloat32 : ElementType::kFloat16;

Datum cast_result(FunctionCallInfo fcinfo, const MultiVector *value)
{
	PG_RETURN_POINTER(fit_to_modifier(value, PG_GETARG_INT32(1)));
}

ArrayType *array_of_rows(Datum datum, int dimensions)
{
	ArrayType *array = DatumGetArrayTypeP(datum);
	if (ARR_NDIM(array) == 0)
		pg::raise(multivector::check_shape(0, 0));
	if (ARR_NDIM(array) != dimensions)
		ereport(ERROR, (errcode(ERRCODE_DATA_EXCEPTION),
						errmsg("array must be %d-D to become a multivec, not %d-D", dimensions, ARR_NDIM(array))));
	if (array_contains_nulls(array))
		ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED), errmsg("array must not contain nulls")));
	return array;
}

template <class Element> Datum multivec_from_dense(FunctionCallInfo fcinfo)
{
	const auto *vector = dense_argument<Element>(fcinfo, 0);
	const multivector::RowsView view = {vector->x, 1, static_cast<uint32>(vector->dim), kElementOf<Element>};
	return cast_result(fcinfo, multivec_of(view, view.element));
}

template <class Element> Datum multivec_from_dense_array(FunctionCallInfo fcinfo)
{
	ArrayType *array = array_of_rows(PG_GETARG_DATUM(0), 1);
	Datum *rows = nullptr;
	int count = 0;
	deconstruct_array(array, ARR_ELEMTYPE(array), -1, false, TYPALIGN_INT, &rows, nullptr, &count);
	MultiVector *value = new_multivec(count, dense_from<Element>(rows[0])->dim, kElementOf<Element>);
	auto *elements = static_cast<Element *>(value->elements());
	for (int i = 0; i < count; i++) {
		const auto *row = dense_from<Element>(rows[i]);
		if (row->dim != value->dimensions)
			pg::raise(multivector::uneven_row(i + 1, row->dim, value->dimensions));
		elements = std::copy_n(row->x, row->dim, elements);
	}
	return cast_result(fcinfo, value);
}

template <class Element> Datum multivec_to_dense_array(FunctionCallInfo fcinfo)
{
	const multivector::RowsView view = multivec_from(PG_GETARG_DATUM(0))->view();
	auto *buffer = static_cast<float *>(palloc(view.dimensions * sizeof(float)));
	auto *rows = static_cast<Datum *>(palloc(view.rows * sizeof(Datum)));
	for (uint32 i = 0; i < view.rows; i++) {
		auto *row = new_dense<Element>(static_cast<int>(view.dimensions));
		narrow_checked(multivector::float_rows(view, i, 1, buffer), row->x, view.dimensions);
		rows[i] = dense_datum(row);
	}
	const Oid type = get_element_type(get_func_rettype(fcinfo->flinfo->fn_oid));
	PG_RETURN_ARRAYTYPE_P(construct_array(rows, static_cast<int>(view.rows), type, -1, false, TYPALIGN_INT));
}

} /* namespace */

VECEXT_FUNCTION(vecext_multivec)
{
	return cast_result(fcinfo, multivec_from(PG_GETARG_DATUM(0)));
}

VECEXT_FUNCTION(vecext_vector_to_multivec)
{
	return multivec_from_dense<float>(fcinfo);
}

VECEXT_FUNCTION(vecext_halfvec_to_multivec)
{
	return multivec_from_dense<uint16_t>(fcinfo);
}

VECEXT_FUNCTION(vecext_vectors_to_multivec)
{
	return multivec_from_dense_array<float>(fcinfo);
}

VECEXT_FUNCTION(vecext_halfvecs_to_multivec)
{
	return multivec_from_dense_array<uint16_t>(fcinfo);
}

VECEXT_FUNCTION(vecext_numbers_to_multivec)
{
	ArrayType *array = array_of_rows(PG_GETARG_DATUM(0), 2);
	MultiVector *value = new_multivec(ARR_DIMS(array)[0], ARR_DIMS(array)[1], ElementType::kFloat32);
	auto *elements = static_cast<float *>(value->elements());
	array_to_floats(array, elements);
	pg::raise_if_error(check_finite(multivector::kTypeName, elements, value->view().size()));
	return cast_result(fcinfo, value);
}

VECEXT_FUNCTION(vecext_multivec_to_vectors)
{
	return multivec_to_dense_array<float>(fcinfo);
}

VECEXT_FUNCTION(vecext_multivec_to_halfvecs)
{
	return multivec_to_dense_array<uint16_t>(fcinfo);
}

VECEXT_FUNCTION(vecext_multivec_to_float4)
{
	const multivector::RowsView view = multivec_from(PG_GETARG_DATUM(0))->view();
	const float *elements =
		multivector::float_rows(view, 0, view.rows, static_cast<float *>(palloc(view.size() * sizeof(float))));
	auto *numbers = static_cast<Datum *>(palloc(view.size() * sizeof(Datum)));
	std::transform(elements, elements + view.size(), numbers, [](float element) { return Float4GetDatum(element); });
	int lengths[] = {static_cast<int>(view.rows), static_cast<int>(view.dimensions)}, lower_bounds[] = {1, 1};
	PG_RETURN_ARRAYTYPE_P(
		construct_md_array(numbers, nullptr, 2, lengths, lower_bounds, FLOAT4OID, sizeof(float), true, TYPALIGN_INT));
}

} /* namespace vecext::types */
