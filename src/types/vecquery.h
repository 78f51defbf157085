/*
 * vecquery.h: the SQL type vecquery, a query of several vectors: what is wanted,
 * said by examples (vecext/ranking/scorer.h has the kinds and their formulas).
 *
 * The datum, 8-byte aligned:
 *
 *     0  int32   varlena header
 *     4  uint8   kind         ScorerKind
 *     5  uint8   type         ExampleType
 *     6  int16   dim          1 .. 16,000; 0 if sparse
 *     8  int32   positives    kFeedback: examples
 *    12  int32   negatives
 *    16  float8  a, b, c, score[positives]    kFeedback only
 *        float4  target[dim]                  kDiscover and kFeedback
 *        float4  positive[positives][dim]
 *        float4  negative[negatives][dim]
 *
 * Sparse examples are whole sparsevec datums of equal dimensions, in the same order.
 * A multivec example is a uint32 count of rows, and then float4 [rows][dim].
 *
 * All numbers are finite, the counts what Scorer::check() allows. Text is that of
 * vecquery_text.cpp. Examples are floats; where they meet a halfvec they are rounded
 * to halves, as a vector is that is compared with a halfvec.
 */
#pragma once

#include <utility>

#include "pg/compat.h"

#include "types/dense.h"
#include "types/sparsevec.h"
#include "vecext/hnsw/examples.h"
#include "vecext/multivector/rows.h"
#include "vecext/ranking/scorer.h"

namespace vecext::types {

/* Stored: append only. */
enum class ExampleType : uint8 { kDense = 0, kSparse = 1, kMulti = 2 };

struct VecQuery {
	int32 vl_len_; /* varlena header: read and set with VARSIZE and SET_VARSIZE only */
	uint8 kind;
	ExampleType type;
	int16 dim;
	int32 positives;
	int32 negatives;
};

static_assert(sizeof(VecQuery) == 16);

/* The scorer, without weights. */
inline Scorer scorer_of(const VecQuery *query)
{
	return {static_cast<ScorerKind>(query->kind), static_cast<uint32>(query->positives),
			static_cast<uint32>(query->negatives), nullptr};
}

/* a, b, c and the scores of a kFeedback's examples. */
inline const double *feedback_numbers(const VecQuery *query)
{
	return reinterpret_cast<const double *>(query + 1);
}

inline uint32 feedback_number_count(const VecQuery *query)
{
	return static_cast<ScorerKind>(query->kind) == ScorerKind::kFeedback ? 3 + static_cast<uint32>(query->positives)
																		 : 0;
}

/* Reads the examples one after another, in the scorer's order. */
class ExampleCursor {
public:
	explicit ExampleCursor(const VecQuery *query)
		: at_(reinterpret_cast<const char *>(feedback_numbers(query) + feedback_number_count(query))), dim_(query->dim)
	{
	}

	const float *next_dense() { return take<float>(sizeof(float) * dim_); }
	const SparseVector *next_sparse() { return take<SparseVector>(VARSIZE(at_)); }
	multivector::RowsView next_multi()
	{
		const uint32 rows = *take<uint32>(sizeof(uint32));
		return {take<float>(sizeof(float) * dim_ * rows), rows, static_cast<uint32>(dim_), ElementType::kFloat32};
	}

private:
	template <class T> const T *take(Size bytes)
	{
		return reinterpret_cast<const T *>(std::exchange(at_, at_ + bytes));
	}

	const char *at_;
	int dim_;
};

/* The value of `datum`, detoasted: in place when it is plain already, else a copy
 * in the current memory context. */
inline const VecQuery *vecquery_from(Datum datum)
{
	return reinterpret_cast<const VecQuery *>(PG_DETOAST_DATUM(datum));
}

/* Vectors of one kind of example, or none. */
struct ExampleList {
	StringInfoData bytes = {}; /* as in the datum */
	uint32 count = 0;
	ExampleType type = ExampleType::kDense;
	int64 dim = 0;  /* 0 without vectors */
	int64 rows = 0; /* of multivectors, as their limit counts them */

	/* All raise 22000 unless the vector has the type and the dimensions of those before it. */
	void add(const float *elements, int dimensions);
	void add(const SparseVector *vector);
	void add(const multivector::RowsView &view);
};

/* What a value is made of, from whatever source. */
struct VecQueryParts {
	ScorerKind kind;
	ExampleList target, positives, negatives;
	FeedbackCoefficients coefficients; /* kFeedback */
	const double *scores;              /* kFeedback: score_count of them */
	uint32 score_count;
};

/* A new value in the current memory context. Checks everything. */
VecQuery *make_vecquery(const VecQueryParts &parts);

/* The scorer with its weights, which are in the current memory context. */
Scorer weighted_scorer_of(const VecQuery *query);

/* The dense or sparse examples of a query as they are compared with values of a type, in the
 * current memory context. Raises an error for what does not fit into halves. */
hnsw::Examples make_examples(const VecQuery *query, Metric metric, ElementType element);

/* Raises 22000 unless a value of `dim` dimensions can be compared with the query. */
void check_query_dimensions(const char *type_name, int dim, const VecQuery *query);
void check_query_dimensions(const SparseVector *vector, const VecQuery *query);
void check_query_dimensions(const multivector::RowsView &view, const VecQuery *query);

/* A copy of the vector as hnsw::Examples compares it. */
const void *sparse_graph_value(const SparseVector *vector);

} /* namespace vecext::types */
