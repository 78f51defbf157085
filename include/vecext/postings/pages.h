/*
 * pages.h: how the postings code reads and writes pages that its caller stores.
 *
 * These rules hold for every function in vecext/postings:
 *   1. It holds at most one page, and none when it returns. While it holds one, it neither
 *      allocates nor calls back. So a reader may keep a lock from read() to release().
 *   2. Every callback may leave by longjmp or by an exception. Nothing here has a destructor,
 *      and all memory comes from an Arena. The interrupted object must not be used again.
 *   3. Long work calls read() or check_interrupts() regularly.
 *   4. Bytes that break the format give ErrorKind::kCorruption, and the message names the block.
 *      No byte outside a page is read.
 */
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "vecext/status.h"

namespace vecext::postings {

using Block = uint32_t;
inline constexpr Block kNoBlock = UINT32_MAX;

/* The content of a page: 8 kB less a header of 24 bytes and 16 bytes of special space. It includes all links. */
inline constexpr size_t kPageBytes = 8152;

/* These numbers are stored. Those from 16 on are free for the caller's own pages. */
enum class PageKind : uint16_t {
	kDictionary = 1,
	kRuns = 2,
	kColumn = 3,
	kRowMap = 4,
	kBranch = 5,
	/* Segments of multivectors have these in place of the first three. */
	kHeader = 6,
	kExtents = 7,
	kSets = 8,
	kCodes = 9,
	kCentroids = 10,
	kWords = 11, /* the vocabulary of texts */
	kLists = 12, /* of dense vectors, whose segments also have kHeader, kCodes and kCentroids */
};

class PageReader {
public:
	/* Returns kPageBytes of content, aligned to 8 bytes, which must not change until release().
	 * Returns null and holds nothing if the block is not a page of this segment and kind. The
	 * work then ends with a status that is_missing_page(). A corrupt link can name any block.
	 * This is the place to check for interrupts. */
	virtual const uint8_t *read(uint64_t segment, Block block, PageKind kind) = 0;
	virtual void release() = 0;
	/* Announces a read at this offset of the content. It must not wait. The block can be any number. */
	virtual void prefetch(Block, size_t) noexcept {}
	/* Whether pages are likely to come from a disk. If so, read_ahead() may get those that will be read next. They
	 * can be any numbers, and it may reorder them. */
	virtual bool waits_for_disk() { return false; }
	virtual void read_ahead(std::span<Block>) {}

protected:
	~PageReader() = default;
};

/* Takes the pages of one new segment. */
class PageWriter {
public:
	/* Each allocated block is written exactly once, but not in order: up to three wait at a time. */
	virtual Block allocate() = 0;
	/* `size` is at most kPageBytes. The rest of the page has no meaning. */
	virtual void write(Block block, PageKind kind, const uint8_t *content, size_t size) = 0;
	virtual void check_interrupts() = 0;
	/* Long work that writes nothing calls this about as often as other work writes a page. */
	virtual void report_progress() { check_interrupts(); }

protected:
	~PageWriter() = default;
};

class PageVisitor {
public:
	virtual void visit(Block block, PageKind kind) = 0;

protected:
	~PageVisitor() = default;
};

/* Whether read() returned null. If the segment was replaced meanwhile, the page was reused and the
 * caller starts again. Otherwise the index is corrupt. */
inline bool is_missing_page(const Status &status)
{
	return status.kind() == ErrorKind::kCancelled;
}

} /* namespace vecext::postings */
