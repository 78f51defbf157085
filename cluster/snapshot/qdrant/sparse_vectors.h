/*
 * sparse_vectors.h: the sparse vectors of one name in a segment.
 *
 *   store/      page_store.h, not compressed
 *   deleted/    flags.h
 *
 * A value is u64 n, n bytes of indices, u64 m, and m floats. The indices are packed from the lowest bit
 * of the first byte on: 6 bits hold w - 8, and then w bits hold each difference to the index before.
 */
#pragma once

#include "model/vector.h"
#include "snapshot/qdrant/flags.h"
#include "snapshot/qdrant/page_store.h"

namespace vecext::snapshot::qdrant {

/* Unset if the value is malformed. */
std::optional<model::SparseVector> decode_sparse_value(std::string_view value);
std::string encode_sparse_value(const model::SparseVector &vector);

class SparseVectors {
public:
	explicit SparseVectors(const Folder &storage);

	/* Unset if the point lacks the vector. Each offset may be read once. */
	std::optional<model::SparseVector> at(uint32_t offset);

	bool is_empty() const { return store_.is_empty(); }

private:
	PageStore store_;
	Flags missing_;
};

class SparseVectorsWriter {
public:
	SparseVectorsWriter(Output *output, const std::string &storage);

	void add(const model::SparseVector *vector); /* null for a point without it */
	void finish();

private:
	Output *output_;
	std::string storage_;
	PageStoreWriter store_;
	FlagsWriter missing_;
};

} /* namespace vecext::snapshot::qdrant */
