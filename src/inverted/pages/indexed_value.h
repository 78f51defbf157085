/*
 * indexed_value.h: a column's value as the index takes it.
 */
#pragma once

#include "inverted/pages/centre.h"
#include "inverted/pages/options.h"
#include "pg/arena.h"
#include "types/dense.h"
#include "types/multivec.h"
#include "types/sparsevec.h"
#include "vecext/multivector/codes.h"

namespace vecext::inverted {

/* A row of the table has its values, and perhaps its code. A pending row has at most one of them. */
struct DenseContent {
	std::span<const float> values = {};
	std::span<const uint8> code = {};
	ivf::RowKind kind = ivf::RowKind::kCoded; /* it does not tell NULL */
	uint64 centre = 0;                        /* the number of the one that the code refers to */
};

/* The member of the index's kind has the value. The others are empty, and all are for NULL. */
struct ValueContent {
	postings::VectorView vector = {};
	multivector::CodedRows codes = {};
	std::string_view words = {}; /* the packed spellings of a text, if they are known */
	DenseContent dense = {};

	bool is_dense() const { return !dense.values.empty() || !dense.code.empty(); }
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

/* In the current memory context, and without a code. */
inline DenseContent dense_content(OpclassTraits traits, Datum datum)
{
	DenseContent content;
	if (traits.kind == ValueKind::kHalfDense) {
		const types::HalfVector *halves = types::dense_from<uint16_t>(datum);
		const std::span values(static_cast<float *>(palloc(halves->dim * sizeof(float))), halves->dim);
		kernels().f16_to_f32(halves->x, values.data(), values.size());
		content.values = values;
	} else {
		const types::Vector *vector = types::dense_from<float>(datum);
		content.values = {vector->x, static_cast<size_t>(vector->dim)};
	}
	content.kind = ivf::kind_of_row(dense_metric(traits.similarity), content.values);
	return content;
}

/* In the current memory context. Empty without a coder, and for a vector that it cannot code. */
inline std::span<const uint8> code_of(const DenseContent &content, const ivf::Coder *coder)
{
	if (content.kind != ivf::RowKind::kCoded || coder == nullptr || coder->dimensions() != content.values.size())
		return {};
	auto *code = static_cast<uint8 *>(palloc(coder->code_bytes()));
	coder->encode(content.values.data(), code);
	return {code, coder->code_bytes()};
}

/* Of any kind of vector, or NULL of any kind. Codes lie in the current memory context. */
inline IndexedValue indexed_value(OpclassTraits traits, Datum datum, bool is_null)
{
	if (is_null || traits.kind == ValueKind::kSparse)
		return indexed_value(datum, is_null);
	if (is_dense(traits.kind)) {
		const DenseContent content = dense_content(traits, datum);
		return {{.dense = content}, static_cast<int64>(content.values.size())};
	}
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

/* Multivectors and dense vectors share their centroids, so an index of them has one number of dimensions. */
inline void check_fits_dimensions(Relation index, int64 known, const IndexedValue &value)
{
	if ((value.codes.rows > 0 || value.is_dense()) && dimensions_with(known, value) == kMixedDimensions)
		ereport(ERROR, (errcode(ERRCODE_DATA_EXCEPTION),
						errmsg("index \"%s\" expects %d dimensions, not %d", RelationGetRelationName(index),
							   static_cast<int>(known), static_cast<int>(value.dimensions)),
						errdetail("The first %s of an index fixes its dimensions until it is rebuilt.",
								  value.is_dense() ? "vector" : "multivector")));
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
