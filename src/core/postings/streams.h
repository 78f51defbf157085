/*
 * streams.h: long arrays of bytes on the pages of a segment.
 *
 * A stream fills each of its pages, and branch pages find a page by its number, as in a row map.
 */
#pragma once

#include "core/postings/segment_writer.h"
#include "core/postings/tree.h"

namespace vecext::postings {

struct Stream {
	uint64_t bytes;
	Block root; /* kNoBlock without bytes */
	PageKind kind;
	uint16_t unused;

	uint64_t pages() const { return bytes / kPageBytes + (bytes % kPageBytes != 0 ? 1 : 0); }
	Subtree tree() const { return numbered_tree(root, pages()); }
};

class StreamWriter {
public:
	StreamWriter(Arena arena, SegmentWriter &segment, PageKind kind);

	void append(const void *bytes, size_t size);
	Stream finish();

private:
	void write_page(size_t size);

	SegmentWriter *segment_;
	PageKind kind_;
	uint64_t bytes_ = 0;
	ArenaVector<Child> leaves_;
	uint8_t *page_;
};

/* Its functions return copies, which are aligned to 8 bytes and last until the next call. They return
 * null or false after a failure, which the source has recorded. */
class StreamReader {
public:
	StreamReader(Arena arena, Source &source, const Stream &stream);

	/* `size` is at least 1. */
	const uint8_t *read(uint64_t offset, size_t size) { return load(offset, size, size); }

	/* Copies up to the end of a page, so that the following bytes need no further access. The result
	 * is only as aligned as the distance from an earlier offset. */
	const uint8_t *read_ahead(uint64_t offset, size_t size)
	{
		if (offset >= first_ && offset - first_ <= loaded_ && size <= loaded_ - (offset - first_))
			return buffer_ + (offset - first_);
		return load(offset, size, size + (kPageBytes - (offset + size) % kPageBytes) % kPageBytes);
	}

	/* Calls use(first record, count) for `count` records of `size` bytes. It copies only those that cross the end of
	 * a page, so the processor can load the others while it works. `use` runs while a page is held. after_page() runs
	 * while none is, at most 1 + kPageBytes / size records later. It returns false to stop. */
	template <class Use, class AfterPage>
	bool visit_records(uint64_t offset, size_t size, uint64_t count, const Use &use, const AfterPage &after_page)
	{
		constexpr uint64_t kBytesAtOnce = 32 * kPageBytes;
		make_room(size);
		size_t begun = 0; /* bytes of a record in the buffer */
		for (const uint64_t end = offset + size * count; offset < end;) {
			const uint64_t part_end = std::min(end, offset / kPageBytes * kPageBytes + kBytesAtOnce);
			blocks_.clear();
			if (!list_blocks(offset, part_end - offset, blocks_))
				return false;
			for (uint32_t i = 0; i < blocks_.size(); i++) {
				const size_t start = offset % kPageBytes, bytes = std::min<uint64_t>(end - offset, kPageBytes - start);
				const auto visit = [&](const uint8_t *content) {
					begun = split_records({content + start, bytes}, size, begun, use);
					return true;
				};
				if (i + 1 < blocks_.size())
					source_->prefetch(blocks_[i + 1], 0);
				if (!source_->with_page(blocks_[i], stream_.kind, visit) || !after_page())
					return false;
				offset += bytes;
			}
		}
		return true;
	}

	/* Appends the blocks that hold these bytes. It reads only branches. */
	bool list_blocks(uint64_t offset, size_t size, ArenaVector<Block> &blocks);

	/* Gives its buffers back to the arena. */
	void close()
	{
		arena_.release(buffer_);
		arena_.release(root_);
	}

private:
	const uint8_t *load(uint64_t offset, size_t needed, size_t wanted);
	bool find_branch(uint64_t page, Block &block);
	void make_room(size_t size); /* it empties the buffer */
	void copy_to_buffer(size_t place, std::span<const uint8_t> bytes);

	/* Returns how many bytes of a record the buffer then has. */
	template <class Use> size_t split_records(std::span<const uint8_t> bytes, size_t size, size_t begun, const Use &use)
	{
		if (begun > 0) {
			const size_t rest = std::min(size - begun, bytes.size());
			copy_to_buffer(begun, bytes.first(rest));
			if (begun + rest < size)
				return begun + rest;
			use(buffer_, 1);
			bytes = bytes.subspan(rest);
		}
		const size_t whole = bytes.size() / size;
		if (whole > 0)
			use(bytes.data(), static_cast<uint32_t>(whole));
		copy_to_buffer(0, bytes.subspan(whole * size));
		return bytes.size() - whole * size;
	}

	Arena arena_;
	Source *source_;
	Stream stream_;
	BranchPage *root_ = nullptr; /* a copy, if the tree has two levels of branches */
	ArenaVector<Block> blocks_;  /* of the bytes that are being loaded */
	uint8_t *buffer_ = nullptr;
	size_t capacity_ = 0, loaded_ = 0;
	uint64_t first_ = 0;
};

} /* namespace vecext::postings */
