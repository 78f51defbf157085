/*
 * dense_vectors.h: the dense vectors of one name in a segment, as raw elements.
 *
 * One matrix:
 *   matrix.dat     "data", then a vector for each offset
 *   deleted.dat    "drop", 4 zero bytes, then a bit for each offset
 * Or chunks:
 *   vectors/config.json     chunk_size_bytes, chunk_size_vectors, dim
 *   vectors/status.dat      u64 count
 *   vectors/chunk_K.mmap    chunk_size_vectors vectors
 *   deleted/                flags.h
 */
#pragma once

#include "snapshot/qdrant/flags.h"

namespace vecext::snapshot::qdrant {

struct DenseShape {
	uint64_t dimensions = 0, element_bytes = 0;

	uint64_t bytes() const { return dimensions * element_bytes; }
};

class DenseVectors {
public:
	DenseVectors(const Folder &storage, DenseShape shape);

	/* Valid until the next call. Empty if the point lacks the vector. */
	std::string_view at(uint32_t offset);

	bool is_empty() const { return count_ == 0; }

private:
	Folder chunks_;
	uint64_t vector_bytes_;
	uint64_t count_ = 0, per_chunk_ = 0; /* per_chunk_ is 0 for a matrix */
	Flags missing_;
	std::optional<Cursor> file_;
	uint64_t chunk_ = 0; /* that file_ is */
};

/* Writes chunks. */
class DenseVectorsWriter {
public:
	DenseVectorsWriter(Output *output, std::string storage, DenseShape shape);

	void add(std::string_view elements); /* empty for a point without the vector */
	void finish();

private:
	void finish_chunk();

	Output *output_;
	std::string storage_;
	DenseShape shape_;
	uint64_t per_chunk_, count_ = 0;
	Spool chunk_;
	FlagsWriter missing_;
};

} /* namespace vecext::snapshot::qdrant */
