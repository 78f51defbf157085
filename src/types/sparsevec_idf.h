/*
 * sparsevec_idf.h: weights a sparse query by inverse document frequency.
 */
#pragma once

#include "types/sparsevec.h"

namespace vecext::types {

/*
 * A new vector: element i of `query` times ln(1 + (N - df + 0.5) / (df + 0.5)).
 *
 * N is `documents`, the number of vectors that have any element. df is `frequencies[i]`, the
 * number of those that have element i; more than N counts as N. A product that is too small
 * for float is dropped, and one that is too large raises 22003.
 */
SparseVector *weight_by_idf(const SparseVector *query, uint64 documents, const uint64_t *frequencies);

} /* namespace vecext::types */
