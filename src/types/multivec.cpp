/* multivec.cpp: makes, compares and pools values of the type multivec. */
#include "types/multivec.h"

#include <new>

#include "pg/arena.h"
#include "vecext/multivector/pool.h"

namespace vecext::types {

MultiVector *new_multivec(int64 rows, int64 dimensions, ElementType element)
{
	pg::raise_if_error(multivector::check_shape(rows, dimensions));
	const Size size = sizeof(MultiVector) + rows * dimensions * element_bytes(element);
	auto *value =
		new (palloc(size)) MultiVector{0, static_cast<uint32>(rows), static_cast<uint16>(dimensions), element, 0};
	SET_VARSIZE(value, size);
	return value;
}

MultiVector *multivec_of(const multivector::RowsView &view, ElementType element)
{
	MultiVector *value = new_multivec(view.rows, view.dimensions, element);
	if (element == view.element)
		memcpy(value->elements(), view.elements, view.size() * element_bytes(element));
	else if (element == ElementType::kFloat32)
		multivector::float_rows(view, 0, view.rows, static_cast<float *>(value->elements()));
	else
		narrow_checked(static_cast<const float *>(view.elements), static_cast<uint16_t *>(value->elements()),
					   view.size(), multivector::kTypeName);
	return value;
}

const MultiVector *fit_to_modifier(const MultiVector *value, int32 modifier)
{
	if (modifier < 0)
		return value;
	check_expected_dimensions(dimensions_of_modifier(modifier), value->dimensions);
	const ElementType element = (modifier & kHalfModifier) != 0 ? ElementType::kFloat16 : ElementType::kFloat32;
	return element == value->element ? value : multivec_of(value->view(), element);
}

void check_for_interrupts()
{
	CHECK_FOR_INTERRUPTS();
}

namespace {

int compare_elements(const multivector::RowsView &a, const multivector::RowsView &b)
{
	auto *buffer = static_cast<float *>(palloc(Size{2} * a.dimensions * sizeof(float)));
	int order = 0;
	for (uint32 row = 0; row < a.rows && order == 0; row++) {
		const float *left = multivector::float_rows(a, row, 1, buffer);
		const float *right = multivector::float_rows(b, row, 1, buffer + a.dimensions);
		const auto differing = std::mismatch(left, left + a.dimensions, right);
		if (differing.first != left + a.dimensions)
			order = *differing.first < *differing.second ? -1 : 1;
	}
	pfree(buffer);
	return order;
}

/* By dimensions, then rows, then elements. Sorts call it in a context that lasts, so it frees its copies. */
int compare_multivecs(FunctionCallInfo fcinfo)
{
	auto *left = PG_DETOAST_DATUM(PG_GETARG_DATUM(0)), *right = PG_DETOAST_DATUM(PG_GETARG_DATUM(1));
	const multivector::RowsView a = reinterpret_cast<const MultiVector *>(left)->view();
	const multivector::RowsView b = reinterpret_cast<const MultiVector *>(right)->view();
	const auto shapes = std::pair(a.dimensions, a.rows) <=> std::pair(b.dimensions, b.rows);
	const int order = std::is_eq(shapes) ? compare_elements(a, b) : std::is_lt(shapes) ? -1 : 1;
	PG_FREE_IF_COPY(left, 0);
	PG_FREE_IF_COPY(right, 1);
	return order;
}

/* Reads only the header of a toasted value. */
const MultiVector *multivec_header(Datum datum)
{
	return reinterpret_cast<const MultiVector *>(PG_DETOAST_DATUM_SLICE(datum, 0, sizeof(MultiVector) - VARHDRSZ));
}

} /* namespace */

VECEXT_FUNCTION(vecext_multivec_rows)
{
	PG_RETURN_INT32(multivec_header(PG_GETARG_DATUM(0))->rows);
}

VECEXT_FUNCTION(vecext_multivec_dims)
{
	PG_RETURN_INT32(multivec_header(PG_GETARG_DATUM(0))->dimensions);
}

VECEXT_FUNCTION(vecext_multivec_pool)
{
	const MultiVector *value = multivec_from(PG_GETARG_DATUM(0));
	const int32 rows = PG_GETARG_INT32(1);
	if (rows < 1)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("rows must be at least 1, not %d", rows)));
	if (static_cast<uint32>(rows) >= value->rows)
		PG_RETURN_POINTER(value);
	if (value->rows > multivector::kMaxPooledRows)
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("cannot pool %u rows; the limit is %u", value->rows, multivector::kMaxPooledRows)));
	MultiVector *pooled = new_multivec(rows, value->dimensions, ElementType::kFloat32);
	multivector::pool_rows(pg::context_arena(CurrentMemoryContext), value->view(), rows,
						   static_cast<float *>(pooled->elements()), check_for_interrupts);
	PG_RETURN_POINTER(multivec_of(pooled->view(), value->element));
}

VECEXT_FUNCTION(vecext_multivec_lt)
{
	PG_RETURN_BOOL(compare_multivecs(fcinfo) < 0);
}

VECEXT_FUNCTION(vecext_multivec_le)
{
	PG_RETURN_BOOL(compare_multivecs(fcinfo) <= 0);
}

VECEXT_FUNCTION(vecext_multivec_eq)
{
	PG_RETURN_BOOL(compare_multivecs(fcinfo) == 0);
}

VECEXT_FUNCTION(vecext_multivec_ne)
{
	PG_RETURN_BOOL(compare_multivecs(fcinfo) != 0);
}

VECEXT_FUNCTION(vecext_multivec_ge)
{
	PG_RETURN_BOOL(compare_multivecs(fcinfo) >= 0);
}

VECEXT_FUNCTION(vecext_multivec_gt)
{
	PG_RETURN_BOOL(compare_multivecs(fcinfo) > 0);
}

VECEXT_FUNCTION(vecext_multivec_cmp)
{
	PG_RETURN_INT32(compare_multivecs(fcinfo));
}

} /* namespace vecext::types */
