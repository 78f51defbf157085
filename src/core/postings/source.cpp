/* source.cpp: the errors of reading a segment, and copies of its pages. */
#include "core/postings/source.h"

#include <algorithm>
#include <cinttypes>
#include <cstring>
#include <iterator>

#include "core/postings/format.h"
#include "vecext/postings/row_map.h"
#include "vecext/postings/text.h"

namespace vecext::postings {

bool Source::check_counts()
{
	if (segment_.documents > kMaxDocuments || row_map_pages(segment_) > segment_.pages)
		return corrupt("the number of documents is too large");
	if (segment_.longest > kMaxTextElements || (segment_.longest == 0 && segment_.terms != 0))
		return corrupt("the length of the longest document is out of range");
	if (segment_.dictionary_height > kMaxTreeHeight)
		return corrupt("the dictionary is too high");
	return true;
}

bool Source::corrupt(Block block, const char *fault)
{
	*status_ = Status::error(ErrorKind::kCorruption, "block %u of segment %" PRIu64 " is corrupt: %s", block,
							 segment_.number, fault);
	return false;
}

bool Source::corrupt(const char *fault)
{
	*status_ = Status::error(ErrorKind::kCorruption, "segment %" PRIu64 " is corrupt: %s", segment_.number, fault);
	return false;
}

bool Source::missing(Block block)
{
	*status_ = Status::error(ErrorKind::kCancelled, "block %u is not the page that segment %" PRIu64 " expects", block,
							 segment_.number);
	return false;
}

const uint8_t *CopyingReader::read(uint64_t segment, Block block, PageKind kind)
{
	Copy &copy = copies_[std::min(static_cast<size_t>(kind), std::size(copies_)) - 1];
	if (copy.block != block || copy.kind != kind) {
		const uint8_t *content = reader_->read(segment, block, kind);
		if (content == nullptr)
			return nullptr;
		memcpy(copy.content, content, kPageBytes);
		reader_->release();
		copy.block = block;
		copy.kind = kind;
	}
	return copy.content;
}

} /* namespace vecext::postings */
