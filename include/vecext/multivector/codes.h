/*
 * codes.h: multivectors with one byte for each element, and estimates of MaxSim from them.
 *
 * Each row has its own scale, so that its greatest element gets the code 127 or -127. Under cosine
 * the scale also normalizes the row. Codes and estimates have the same bits on every machine.
 */
#pragma once

#include "vecext/arena.h"
#include "vecext/multivector/rows.h"
#include "vecext/postings/segment.h"

namespace vecext::multivector {

using postings::Similarity;

/* A float scale, the sum of the codes as an int32, and the codes, padded with zeros to a multiple of 4. */
constexpr size_t coded_row_bytes(uint32_t dimensions)
{
	return 8 + (size_t{dimensions} + 3) / 4 * 4;
}

/* Coded rows, one after the other. They need no alignment. A NULL has no rows. */
struct CodedRows {
	const uint8_t *bytes;
	uint32_t rows, dimensions;

	size_t size() const { return rows * coded_row_bytes(dimensions); }
	const uint8_t *row(size_t position) const { return bytes + position * coded_row_bytes(dimensions); }
};

/* The result lies in the arena. */
CodedRows encode_rows(Arena arena, const RowsView &view, Similarity similarity);

/* Whether encode_rows() can have written these bytes. */
bool are_valid_codes(const CodedRows &codes) noexcept;

/* It has no destructor. One thread may use it at a time. */
class CodedQuery {
public:
	/* Copies the query, as codes of 7 bits. */
	static CodedQuery *create(Arena arena, const RowsView &query, Similarity similarity,
							  CheckInterrupts check_interrupts);

	virtual uint32_t rows() const = 0;
	virtual uint32_t dimensions() const = 0;
	/* The sum of the greatest inner products or cosines, or infinity if that overflows to NaN.
	 * `stored` has at least one row, and the query's dimensions. */
	virtual float estimate(const CodedRows &stored) = 0;

	/* Writes 32 bytes for each centroid: its scores for the rows of the query from `first` on, a multiple of 32.
	 * A byte is 128 for an inner product of 0. It is 0 or 255 for the longest row of the query and a
	 * parallel centroid of the length `radius`. Bytes of missing rows are 128. */
	virtual void score_centroids(uint32_t first, const CodedRows &centroids, float radius, uint8_t *table) const = 0;

protected:
	~CodedQuery() = default;
};

} /* namespace vecext::multivector */
