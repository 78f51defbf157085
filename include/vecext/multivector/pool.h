/*
 * pool.h: shrinks a multivector by replacing similar rows with their mean.
 *
 * Rows are clustered by Ward's method, as in Clavié, Chaffin and Adams, "Reducing the Footprint of
 * Multi-Vector Retrieval with Minimal Performance Impact via Token Pooling" (2024).
 */
#pragma once

#include "vecext/arena.h"
#include "vecext/multivector/rows.h"

namespace vecext::multivector {

/* The time grows with the square of the number of rows. */
inline constexpr uint32_t kMaxPooledRows = 16'384;

/* Writes `rows` means to `pooled`, in the order of the first member of each cluster. `rows` is from 1
 * to view.rows, which is at most kMaxPooledRows. It takes 12 bytes for each element and 32 for each row. */
void pool_rows(Arena arena, const RowsView &view, uint32_t rows, float *pooled, CheckInterrupts check_interrupts);

} /* namespace vecext::multivector */
