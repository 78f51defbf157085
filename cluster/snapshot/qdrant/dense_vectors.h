/*
 * dense_vectors.h: the dense vectors of one name in a segment, as raw elements.
 *
 * One matrix:
 *   matrix.dat     "data", then a vector for each offset
 *   deleted.dat    "drop", 4 zero bytes, then a bit for each offset
 * Or chunks:
 *   vectors/       chunked_array.h
 *   deleted/       flags.h
 */
#pragma once

#include "snapshot/qdrant/chunked_array.h"
#include "snapshot/qdrant/flags.h"

namespace vecext::snapshot::qdrant {

class DenseVectors {
public:
	DenseVectors(const Folder &storage, DenseShape shape);

	/* Valid until the next call. Empty if the point lacks the vector. */
	std::string_view at(uint32_t offset);

	bool is_empty() const { return count_ == 0; }

private:
	uint64_t vector_bytes_, count_ = 0;
	Flags missing_;
	std::optional<Cursor> matrix_; /* one of the two is set */
	std::optional<ChunkedArray> chunks_;
};

/* Writes chunks. */
class DenseVectorsWriter {
public:
	DenseVectorsWriter(Output *output, std::string storage, DenseShape shape);

	/* `elements` is empty for a point without the vector, which gets one of zeros. Returns its number in the chunks. */
	uint64_t add(std::string_view elements);
	void finish();

private:
	Output *output_;
	std::string storage_;
	uint64_t vector_bytes_;
	ChunkedArrayWriter vectors_;
	FlagsWriter missing_;
};

} /* namespace vecext::snapshot::qdrant */
