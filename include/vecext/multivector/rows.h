/*
 * rows.h: a multivector, which is a list of dense vectors of one length. They are called its rows.
 *
 * Late-interaction models give one row for each token or image patch (Khattab and Zaharia,
 * "ColBERT", SIGIR 2020). The limit on the number of elements is Qdrant's.
 */
#pragma once

#include <cinttypes>
#include <cstddef>
#include <cstdint>

#include "vecext/dense.h"
#include "vecext/metric.h"

namespace vecext::multivector {

inline constexpr char kTypeName[] = "multivec";
inline constexpr int64_t kMaxElements = 1'048'575;

/* Finite elements, row after row. They are kFloat32 or kFloat16. */
struct RowsView {
	const void *elements;
	uint32_t rows, dimensions;
	ElementType element;

	size_t size() const { return size_t{rows} * dimensions; }
};

/* Called during long work. It may leave by longjmp or by an exception. Null stands for never. */
using CheckInterrupts = void (*)();

/* 22000 without rows or dimensions, and 54000 beyond a limit. Both counts must fit in 32 bits. */
inline Status check_shape(int64_t rows, int64_t dimensions) noexcept
{
	if (rows < 1)
		return Status::error(ErrorKind::kDataException, "%s must have at least 1 row", kTypeName);
	if (dimensions < 1 || dimensions > kMaxDenseDimensions)
		return check_dense_dimensions(kTypeName, dimensions);
	if (rows * dimensions > kMaxElements)
		return Status::error(ErrorKind::kLimitExceeded, "%s cannot have more than %" PRId64 " elements", kTypeName,
							 kMaxElements)
			.detail("%" PRId64 " rows of %" PRId64 " dimensions are too many.", rows, dimensions);
	return Status::ok();
}

/* 22000 for a row, counted from 1, whose length differs from that of the first. */
inline Status uneven_row(int64_t row, int64_t dimensions, int64_t expected) noexcept
{
	return Status::error(ErrorKind::kDataException, "row %" PRId64 " of %s has %" PRId64 " dimensions, not %" PRId64,
						 row, kTypeName, dimensions, expected);
}

/* Returns `count` rows from `first` on as floats: in place, or widened into `buffer`. */
const float *float_rows(const RowsView &view, uint32_t first, uint32_t count, float *buffer) noexcept;

} /* namespace vecext::multivector */
