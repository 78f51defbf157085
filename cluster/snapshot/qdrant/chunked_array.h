/*
 * chunked_array.h: a folder that holds an array of items of one size.
 *
 *   config.json     chunk_size_bytes, chunk_size_vectors, dim
 *   status.dat      u64 count of items
 *   chunk_K.mmap    chunk_size_vectors items, each of dim elements
 *
 * Items that belong together never lie in two chunks.
 */
#pragma once

#include "snapshot/qdrant/cursor.h"
#include "snapshot/qdrant/spool.h"

namespace vecext::snapshot::qdrant {

struct DenseShape {
	uint64_t dimensions = 0, element_bytes = 0;

	uint64_t bytes() const { return dimensions * element_bytes; }
};

class ChunkedArray {
public:
	ChunkedArray(Folder folder, DenseShape shape);

	uint64_t size() const { return size_; }

	/* Valid until the next call. Throws unless the items are in the array and in one chunk. */
	std::string_view items(uint32_t first, uint32_t count);

private:
	Folder folder_;
	uint64_t item_bytes_, per_chunk_, size_;
	std::optional<Cursor> file_;
	uint64_t chunk_ = 0; /* that file_ is */
};

class ChunkedArrayWriter {
public:
	ChunkedArrayWriter(Output *output, std::string folder, DenseShape shape);

	/* Adds whole items, at most a chunk of them. Returns the number of the first. */
	uint64_t add(std::string_view items);
	void finish();

private:
	uint64_t size() const { return chunks_ * per_chunk_ + chunk_.size() / shape_.bytes(); }
	void finish_chunk();

	Output *output_;
	std::string folder_;
	DenseShape shape_;
	uint64_t per_chunk_, chunks_ = 0; /* that are finished */
	Spool chunk_;
};

} /* namespace vecext::snapshot::qdrant */
