/*
 * dense_vectors.cpp: see dense_vectors.h.
 */
#include "snapshot/qdrant/dense_vectors.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr std::string_view kMatrixMagic = "data", kDeletedMagic = "drop";

Entry with_magic(Entry file, std::string_view magic)
{
	if (Cursor(file).bytes(0, magic.size()) != magic)
		throw unknown_form(file.path, "an unknown header");
	return file;
}

Flags missing_vectors(const Folder &storage)
{
	if (!storage.find("matrix.dat"))
		return Flags::of_folder(storage.folder("deleted"));
	return {with_magic(storage.file("deleted.dat"), kDeletedMagic), sizeof(uint64_t), UINT64_MAX};
}

} /* namespace */

DenseVectors::DenseVectors(const Folder &storage, DenseShape shape)
	: vector_bytes_(shape.bytes()), missing_(missing_vectors(storage))
{
	if (const std::optional<Entry> matrix = storage.find("matrix.dat")) {
		matrix_.emplace(with_magic(*matrix, kMatrixMagic));
		count_ = (matrix->bytes->size() - kMatrixMagic.size()) / vector_bytes_;
	} else {
		count_ = chunks_.emplace(storage.folder("vectors"), shape).size();
	}
}

/* Chunks may end early, since a vector name can be added to a segment that has points. */
std::string_view DenseVectors::at(uint32_t offset)
{
	if (chunks_ && offset < count_ && !missing_.is_set(offset))
		return chunks_->items(offset, 1);
	if (matrix_ && !missing_.is_set(offset))
		return matrix_->bytes(kMatrixMagic.size() + offset * vector_bytes_, vector_bytes_);
	return {};
}

DenseVectorsWriter::DenseVectorsWriter(Output *output, std::string storage, DenseShape shape)
	: output_(output), storage_(std::move(storage)), vector_bytes_(shape.bytes()),
	  vectors_(output, storage_ + "/vectors", shape)
{
}

uint64_t DenseVectorsWriter::add(std::string_view elements)
{
	missing_.add(elements.empty());
	return elements.empty() ? vectors_.add(std::string(vector_bytes_, '\0')) : vectors_.add(elements);
}

void DenseVectorsWriter::finish()
{
	vectors_.finish();
	missing_.finish(output_, storage_ + "/deleted");
}

} /* namespace vecext::snapshot::qdrant */
