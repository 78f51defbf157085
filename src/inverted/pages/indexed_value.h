/*
 * indexed_value.h: a column's value as the index takes it.
 */
#pragma once

#include "inverted/pages/pages.h"
#include "types/sparsevec.h"

namespace vecext::inverted {

struct IndexedValue {
	postings::VectorView vector;
	int64 dimensions; /* kNoDimensions for NULL */

	bool is_null() const { return dimensions == kNoDimensions; }
};

/* Detoasts into the current memory context. */
inline IndexedValue indexed_value(Datum datum, bool is_null)
{
	if (is_null)
		return {{}, kNoDimensions};
	const types::SparseVector *vector = types::sparse_vector_from(datum);
	return {{vector->indices, types::values_of(vector), static_cast<uint32>(vector->nnz)},
			types::dimensions_of(vector)};
}

/* What MetaPage::dimensions becomes when a value is added. */
inline int64 dimensions_with(int64 known, const IndexedValue &value)
{
	if (value.is_null() || value.dimensions == known)
		return known;
	return known == kNoDimensions ? value.dimensions : kMixedDimensions;
}

/* The row's address. Raises an error if the table's access method uses offsets that do not fit. */
inline postings::Row storable_row(const ItemPointerData &tid)
{
	if (tid.ip_posid > postings::RowEntry::kOffsetMask)
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("row offset %u is too large for an inverted index", tid.ip_posid)));
	return row_of(tid);
}

} /* namespace vecext::inverted */
