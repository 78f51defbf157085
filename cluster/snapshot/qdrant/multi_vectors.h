/*
 * multi_vectors.h: the multivectors of one name in a segment, as raw elements.
 *
 *   vectors/    chunked_array.h: the rows of all points
 *   offsets/    chunked_array.h: for each offset u32 first row, u32 count of rows, u32 capacity
 *   deleted/    flags.h
 */
#pragma once

#include "snapshot/qdrant/dense_vectors.h"

namespace vecext::snapshot::qdrant {

class MultiVectors {
public:
	MultiVectors(const Folder &storage, DenseShape row);

	/* All rows of a point, valid until the next call. Empty if the point lacks the vector. */
	std::string_view at(uint32_t offset);

	bool is_empty() const { return ranges_.size() == 0; }

private:
	std::string path_;
	uint64_t dimensions_;
	ChunkedArray rows_, ranges_;
	Flags missing_;
};

class MultiVectorsWriter {
public:
	MultiVectorsWriter(Output *output, const std::string &storage, DenseShape row);

	void add(std::string_view rows); /* empty for a point without the vector */
	void finish();

	/* Rows have 32-bit numbers. True if another point's might not fit. */
	bool is_full() const;

private:
	uint64_t row_bytes_, end_ = 0; /* behind the last row */
	DenseVectorsWriter rows_;
	ChunkedArrayWriter ranges_;
};

} /* namespace vecext::snapshot::qdrant */
