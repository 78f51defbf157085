/* streams.cpp: see streams.h. */
#include "core/postings/streams.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace vecext::postings {

StreamWriter::StreamWriter(Arena arena, SegmentWriter &segment, PageKind kind)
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

StreamReader::StreamReader(Arena arena, Source &source, const Stream &stream)
	: arena_(arena), source_(&source), stream_(stream)
{
	blocks_.init(arena, 0);
}

void StreamReader::make_room(size_t size)
{
	loaded_ = 0;
	if (size <= capacity_)
		return;
	arena_.release(buffer_);
	capacity_ = std::max({size, 2 * capacity_, 2 * kPageBytes});
	buffer_ = arena_.allocate<uint8_t>(capacity_);
}

/* If GCC knows a bound of the size, it emits a string instruction. That is much slower than the library. */
[[gnu::noinline]] void StreamReader::copy_to_buffer(size_t place, std::span<const uint8_t> bytes)
{
	memcpy(buffer_ + place, bytes.data(), bytes.size());
}

const uint8_t *StreamReader::load(uint64_t offset, size_t needed, size_t wanted)
{
	loaded_ = 0;
	const size_t size = std::max<uint64_t>(needed, std::min(uint64_t{wanted}, stream_.bytes - offset));
	blocks_.clear();
	if (!list_blocks(offset, size, blocks_))
		return nullptr;
	make_room(size);
	size_t done = 0;
	for (uint32_t i = 0; i < blocks_.size(); i++) {
		const size_t start = (offset + done) % kPageBytes, count = std::min(size - done, kPageBytes - start);
		if (i + 1 < blocks_.size())
			source_->prefetch(blocks_[i + 1], 0);
		const auto copy = [&](const uint8_t *content) {
			copy_to_buffer(done, {content + start, count});
			return true;
		};
		if (!source_->with_page(blocks_[i], stream_.kind, copy))
			return nullptr;
		done += count;
	}
	first_ = offset;
	loaded_ = size;
	return buffer_;
}

bool StreamReader::list_blocks(uint64_t offset, size_t size, ArenaVector<Block> &blocks)
{
	if (offset > stream_.bytes || size > stream_.bytes - offset)
		return source_->corrupt("a document lies beyond the end of its stream");
	if (stream_.pages() <= 1) {
		blocks.push_back(stream_.root);
		return true;
	}
	const uint64_t end = (offset + size + kPageBytes - 1) / kPageBytes;
	for (uint64_t page = offset / kPageBytes; page < end;) {
		const auto first = static_cast<uint32_t>(page % BranchPage::kCapacity);
		const auto count = static_cast<uint32_t>(std::min<uint64_t>(end - page, BranchPage::kCapacity - first));
		blocks.reserve(std::bit_ceil(blocks.size() + count));
		Block block = kNoBlock;
		const auto take_blocks = [&](const uint8_t *content) {
			const auto &branch = *reinterpret_cast<const BranchPage *>(content);
			for (uint32_t child = first; child < first + count; child++, page++) {
				if (child >= branch.count || branch.entries[child].first != page)
					return source_->corrupt(block, "a branch lacks a page");
				blocks.push_back(branch.entries[child].block);
			}
			return true;
		};
		if (!find_branch(page, block) || !source_->with_page(block, PageKind::kBranch, take_blocks))
			return false;
	}
	return true;
}

/* The branch right above a page. */
bool StreamReader::find_branch(uint64_t page, Block &block)
{
	const Subtree tree = stream_.tree();
	if (tree.height != 2)
		return find_numbered_page(*source_, tree, page, block, 1);
	if (root_ == nullptr) {
		auto *copy = arena_.allocate<BranchPage>(1);
		if (!copy_branch(*source_, tree, *copy))
			return false;
		root_ = copy;
	}
	const uint64_t child = page / BranchPage::kCapacity;
	if (child >= root_->count)
		return source_->corrupt(tree.block, "a branch lacks a page");
	block = root_->entries[child].block;
	return true;
}

} /* namespace vecext::postings */
