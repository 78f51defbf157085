/*
 * dense_vectors.cpp: see dense_vectors.h.
 */
#include "snapshot/qdrant/dense_vectors.h"

#include <fmt/core.h>

#include "snapshot/json_entry.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr std::string_view kMatrixMagic = "data", kDeletedMagic = "drop";
constexpr uint64_t kChunkBytes = 32 << 20;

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

uint64_t vectors_per_chunk(const Entry &config, DenseShape shape)
{
	return read_json(config, [&](Json root) {
		const uint64_t vectors = root["chunk_size_vectors"], dimensions = root["dim"];
		if (vectors == 0 || dimensions != shape.dimensions)
			throw damaged(config.path, fmt::format("it has {} vectors of {} dimensions in a chunk, but the segment's "
												   "vectors have {}",
												   vectors, dimensions, shape.dimensions));
		return vectors;
	});
}

} /* namespace */

DenseVectors::DenseVectors(const Folder &storage, DenseShape shape)
	: chunks_(storage.folder("vectors")), vector_bytes_(shape.bytes()), missing_(missing_vectors(storage))
{
	if (const std::optional<Entry> matrix = storage.find("matrix.dat")) {
		file_.emplace(with_magic(*matrix, kMatrixMagic));
		count_ = (matrix->bytes->size() - kMatrixMagic.size()) / vector_bytes_;
	} else {
		per_chunk_ = vectors_per_chunk(chunks_.file("config.json"), shape);
		count_ = Cursor(chunks_.file("status.dat")).number<uint64_t>(0);
	}
}

/* Chunks may end early, since a vector name can be added to a segment that has points. */
std::string_view DenseVectors::at(uint32_t offset)
{
	if ((per_chunk_ > 0 && offset >= count_) || missing_.is_set(offset))
		return {};
	if (file_ && per_chunk_ == 0)
		return file_->bytes(kMatrixMagic.size() + offset * vector_bytes_, vector_bytes_);
	if (!file_ || chunk_ != offset / per_chunk_) {
		chunk_ = offset / per_chunk_;
		file_ = Cursor(chunks_.file(fmt::format("chunk_{}.mmap", chunk_)));
	}
	return file_->bytes(offset % per_chunk_ * vector_bytes_, vector_bytes_);
}

DenseVectorsWriter::DenseVectorsWriter(Output *output, std::string storage, DenseShape shape)
	: output_(output), storage_(std::move(storage)), shape_(shape), per_chunk_(kChunkBytes / shape.bytes()),
	  chunk_(output)
{
}

void DenseVectorsWriter::add(std::string_view elements)
{
	missing_.add(elements.empty());
	if (elements.empty())
		chunk_.append(std::string(shape_.bytes(), '\0'));
	else
		chunk_.append(elements);
	if (++count_ % per_chunk_ == 0)
		finish_chunk();
}

void DenseVectorsWriter::finish_chunk()
{
	chunk_.finish(fmt::format("{}/vectors/chunk_{}.mmap", storage_, (count_ - 1) / per_chunk_),
				  per_chunk_ * shape_.bytes());
}

void DenseVectorsWriter::finish()
{
	if (chunk_.size() > 0)
		finish_chunk();
	output_->add_text(storage_ + "/vectors/config.json",
					  fmt::format(R"({{"chunk_size_bytes":{},"chunk_size_vectors":{},"dim":{}}})",
								  per_chunk_ * shape_.bytes(), per_chunk_, shape_.dimensions));
	std::string status;
	append_number(&status, count_);
	output_->add_text(storage_ + "/vectors/status.dat", status);
	missing_.finish(output_, storage_ + "/deleted");
}

} /* namespace vecext::snapshot::qdrant */
