/*
 * chunked_array.cpp: see chunked_array.h.
 */
#include "snapshot/qdrant/chunked_array.h"

#include <fmt/core.h>

#include "snapshot/json_entry.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr uint64_t kChunkBytes = 32 << 20;

uint64_t items_per_chunk(const Entry &config, DenseShape shape)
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

ChunkedArray::ChunkedArray(Folder folder, DenseShape shape)
	: folder_(std::move(folder)), item_bytes_(shape.bytes()),
	  per_chunk_(items_per_chunk(folder_.file("config.json"), shape)),
	  size_(Cursor(folder_.file("status.dat")).number<uint64_t>(0))
{
}

std::string_view ChunkedArray::items(uint32_t first, uint32_t count)
{
	if (uint64_t{first} + count > size_ || first % per_chunk_ + count > per_chunk_)
		throw damaged(folder_.path(), fmt::format("it has {} vectors in chunks of {}, but needs {} from number {} on",
												  size_, per_chunk_, count, first));
	if (!file_ || chunk_ != first / per_chunk_) {
		chunk_ = first / per_chunk_;
		file_ = Cursor(folder_.file(fmt::format("chunk_{}.mmap", chunk_)));
	}
	return file_->bytes(first % per_chunk_ * item_bytes_, count * item_bytes_);
}

ChunkedArrayWriter::ChunkedArrayWriter(Output *output, std::string folder, DenseShape shape)
	: output_(output), folder_(std::move(folder)), shape_(shape), per_chunk_(kChunkBytes / shape.bytes()),
	  chunk_(output)
{
}

uint64_t ChunkedArrayWriter::add(std::string_view items)
{
	if (chunk_.size() + items.size() > per_chunk_ * shape_.bytes())
		finish_chunk();
	const uint64_t first = size();
	chunk_.append(items);
	return first;
}

void ChunkedArrayWriter::finish_chunk()
{
	chunk_.finish(fmt::format("{}/chunk_{}.mmap", folder_, chunks_++), per_chunk_ * shape_.bytes());
}

void ChunkedArrayWriter::finish()
{
	std::string status;
	append_number(&status, size());
	if (chunk_.size() > 0)
		finish_chunk();
	output_->add_text(folder_ + "/config.json",
					  fmt::format(R"({{"chunk_size_bytes":{},"chunk_size_vectors":{},"dim":{}}})",
								  per_chunk_ * shape_.bytes(), per_chunk_, shape_.dimensions));
	output_->add_text(folder_ + "/status.dat", status);
}

} /* namespace vecext::snapshot::qdrant */
