/* streams.cpp: see streams.h. */
#include "core/multivector/streams.h"

#include <algorithm>
#include <cstring>

namespace vecext::multivector {

StreamWriter::StreamWriter(Arena arena, postings::SegmentWriter &segment, PageKind kind)
	: segment_(&segment), kind_(kind), page_(arena.allocate<uint8_t>(kPageBytes))
{
	leaves_.init(arena, 0);
}

void StreamWriter::append(const void *bytes, size_t size)
{
	for (size_t done = 0; done < size;) {
		const size_t used = bytes_ % kPageBytes, count = std::min(size - done, kPageBytes - used);
		memcpy(page_ + used, static_cast<const uint8_t *>(bytes) + done, count);
		done += count;
		bytes_ += count;
		if (used + count == kPageBytes)
			write_page(kPageBytes);
	}
}

Stream StreamWriter::finish()
{
	if (bytes_ % kPageBytes != 0)
		write_page(bytes_ % kPageBytes);
	return {bytes_, segment_->add_branches(leaves_), kind_, 0};
}

void StreamWriter::write_page(size_t size)
{
	const uint32_t number = leaves_.size();
	leaves_.push_back({number, segment_->add_page(kind_, page_, size)});
}

StreamReader::StreamReader(Arena arena, postings::Source &source, const Stream &stream)
	: arena_(arena), source_(&source), stream_(stream)
{
}

const uint8_t *StreamReader::load(uint64_t offset, size_t needed, size_t wanted)
{
	loaded_ = 0;
	if (offset > stream_.bytes || needed > stream_.bytes - offset) {
		source_->corrupt("a document lies beyond the end of its stream");
		return nullptr;
	}
	const size_t size = std::min<uint64_t>(wanted, stream_.bytes - offset);
	if (size > capacity_) {
		arena_.release(buffer_);
		capacity_ = std::max({size, 2 * capacity_, 2 * kPageBytes});
		buffer_ = arena_.allocate<uint8_t>(capacity_);
	}
	for (size_t done = 0; done < size;) {
		const size_t count = std::min<size_t>(size - done, kPageBytes - (offset + done) % kPageBytes);
		if (!copy_from_page(offset + done, count, buffer_ + done))
			return nullptr;
		done += count;
	}
	first_ = offset;
	loaded_ = size;
	return buffer_;
}

bool StreamReader::copy_from_page(uint64_t offset, size_t size, uint8_t *to)
{
	Block block = postings::kNoBlock;
	return postings::find_numbered_page(*source_, stream_.tree(), offset / kPageBytes, block) &&
		   source_->with_page(block, stream_.kind, [&](const uint8_t *content) {
			   memcpy(to, content + offset % kPageBytes, size);
			   return true;
		   });
}

} /* namespace vecext::multivector */
