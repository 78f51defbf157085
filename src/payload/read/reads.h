/*
 * reads.h: counts, facets, pages and samples of the rows that pass a filter.
 *
 * Each works without indexes too, by reading the table. Results lie in the current memory context.
 */
#pragma once

#include <optional>

#include "payload/read/matches.h"
#include "vecext/filter/facet.h"

namespace vecext::payload {

/* ---- sample.cpp ---- */

/* Exact up to 256 rows. Beyond that, its standard error is about 6 % at worst. */
uint64 estimate_count(PayloadTable &table, const filter::Condition &condition);

/* `wanted` different rows, or all if there are fewer. */
RowSet sample_rows(PayloadTable &table, const filter::Condition &condition, uint64 wanted);

/* ---- facet.cpp ---- */

struct FacetWants {
	std::optional<uint64> total; /* the number of visible payloads, if the caller knows it */
	uint32 limit;                /* so many of the most frequent values are enough */
	bool exact = true;
};

/* The field's type must have facets. */
filter::FacetCounts count_values(PayloadTable &table, const filter::Condition &condition, const Field &field,
								 const FacetWants &wants);

/* ---- missing.cpp ---- */

/* The payloads without a value of the field's type. Unless `exact`, rare fractions may count as integers. */
uint64 count_missing(PayloadTable &table, const Field &field, bool exact);

/* ---- first_rows.cpp ----
 * Both return matches that include the first `wanted`. They return more if sorting those is cheaper. */

/* By the primary key, from `start` on, which has the key's type. */
RowSet first_by_key(PayloadTable &table, const filter::Condition &condition, uint64 wanted, NullableDatum start);

struct ValueOrder {
	Field field;  /* integer, float or datetime */
	double start; /* inclusive; may be infinite */
	bool descending;
};

/* By each value of a field, and then by the primary key in the same direction. */
RowSet first_by_value(PayloadTable &table, const filter::Condition &condition, uint64 wanted, const ValueOrder &order);

} /* namespace vecext::payload */
