/*
 * multivec.h: the type `multivec`, a list of dense vectors of one length.
 *
 *     0  varlena header    4 bytes
 *     4  rows              uint32, at least 1
 *     8  dimensions        uint16, 1 to 16,000
 *    10  element           uint8, 0 for float32 and 1 for binary16
 *    11  unused            uint8, 0
 *    12  elements          row after row, finite, at most 1,048,575
 *
 * A type modifier fixes both the dimensions and the element. All functions here may raise errors.
 */
#pragma once

#include "types/dense.h"
#include "vecext/multivector/max_sim.h"

namespace vecext::types {

struct MultiVector {
	int32 vl_len_;
	uint32 rows;
	uint16 dimensions;
	ElementType element;
	uint8 unused;

	void *elements() { return this + 1; }
	multivector::RowsView view() const { return {this + 1, rows, dimensions, element}; }
};
static_assert(sizeof(MultiVector) == 12);

/* The modifier of multivec(d) is d, and that of multivec(d, half) also has this bit. */
constexpr int32 kHalfModifier = 1 << 16;

/* -1 without a modifier. */
inline int32 dimensions_of_modifier(int32 modifier)
{
	return modifier < 0 ? -1 : modifier & ~kHalfModifier;
}

inline Size element_bytes(ElementType element)
{
	return element == ElementType::kFloat16 ? sizeof(uint16_t) : sizeof(float);
}

/* Checks the shape. The elements are left for the caller to fill. */
MultiVector *new_multivec(int64 rows, int64 dimensions, ElementType element);

/* Detoasts into the current memory context where necessary. */
inline const MultiVector *multivec_from(Datum datum)
{
	return reinterpret_cast<const MultiVector *>(PG_DETOAST_DATUM(datum));
}

/* Copies finite rows, and converts them to `element`. Raises 22003 if half precision cannot hold one. */
MultiVector *multivec_of(const multivector::RowsView &view, ElementType element);

/* The value itself if it fits the modifier, which may be -1, or else a converted copy. */
const MultiVector *fit_to_modifier(const MultiVector *value, int32 modifier);

/* Prepares a query in the current memory context. Its work can be cancelled. */
multivector::ExactQuery *new_exact_query(const multivector::RowsView &query, Metric metric);

/* What the operator returns. Raises 22000 if the dimensions differ. */
double multivec_distance(const multivector::RowsView &stored, multivector::ExactQuery &query);

/* For the core. */
void check_for_interrupts();

} /* namespace vecext::types */
