/*
 * indexed_value.h: a column's value as the index takes it.
 */
#pragma once

#include "inverted/pages/options.h"
#include "pg/arena.h"
#include "types/multivec.h"
#include "types/sparsevec.h"
#include "vecext/multivector/codes.h"

namespace vecext::inverted {

/* The member of the index's kind has the value. The other is empty, and both are for NULL. */
struct ValueContent {
	postings::VectorView vector;
	multivector::CodedRows codes;
	std::string_view words = {}; /* the packed spellings of a text, if they are known */
};

struct IndexedValue : ValueContent {
	int64 dimensions; /* kNoDimensions for NULL */

	bool is_null() const { return dimensions == kNoDimensions; }
};

/* Of a sparse vector. It detoasts into the current memory context. */
inline IndexedValue indexed_value(Datum datum, bool is_null)
{
	if (is_null)
		return {{}, kNoDimensions};
	const types::SparseVector *vector = types::sparse_vector_from(datum);
	return {{{vector->indices, types::values_of(vector), static_cast<uint32>(vector->nnz)}, {}},
			types::dimensions_of(vector)};
}

/* Of either kind of vector, or NULL of any kind. Codes lie in the current memory context. */
inline IndexedValue indexed_value(OpclassTraits traits, Datum datum, bool is_null)
{
	if (is_null || traits.kind == ValueKind::kSparse)
		return indexed_value(datum, is_null);
	const multivector::RowsView view = types::multivec_from(datum)->view();
	return {{{}, multivector::encode_rows(pg::context_arena(CurrentMemoryContext), view, traits.similarity)},
			view.dimensions};
}

/* What MetaPage::dimensions becomes when a value is added. */
inline int64 dimensions_with(int64 known, const IndexedValue &value)
{
	if (value.is_null() || value.dimensions == known)
		return known;
	return known == kNoDimensions ? value.dimensions : kMixedDimensions;
}

/* Multivectors share their centroids, so an index of them has one number of dimensions. */
inline void check_fits_dimensions(Relation index, int64 known, const IndexedValue &value)
{
	if (value.codes.rows > 0 && dimensions_with(known, value) == kMixedDimensions)
		ereport(ERROR, (errcode(ERRCODE_DATA_EXCEPTION),
						errmsg("index \"%s\" expects %d dimensions, not %d", RelationGetRelationName(index),
							   static_cast<int>(known), static_cast<int>(value.dimensions)),
						errdetail("The first multivector of an index fixes its dimensions until it is rebuilt.")));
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
