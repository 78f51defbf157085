/*
 * source.h: reads the pages of one segment and records why that failed.
 *
 * A Status is too large to return for each page. So functions that take a Source return false on
 * failure, and leave the reason in the status that the Source was given.
 */
#pragma once

#include <cstdint>

#include "vecext/postings/segment.h"

namespace vecext::postings {

class Source {
public:
	Source(PageReader &reader, const Segment &segment, Status &status)
		: reader_(&reader), segment_(segment), status_(&status)
	{
	}

	const Segment &segment() const { return segment_; }
	PageReader &reader() const { return *reader_; }
	/* The same segment and status with another reader. */
	Source through(PageReader &reader) const { return {reader, segment_, *status_}; }
	uint64_t pages_read() const { return pages_read_; }

	/* Checks the counts that size loops and allocations. Call it first. */
	bool check_counts();

	/* Calls use(content) while it holds the page. `use` returns false after it has called corrupt(). */
	template <class Use> bool with_page(Block block, PageKind kind, Use &&use)
	{
		if (block == kNoBlock)
			return corrupt("a link to a page is missing");
		const uint8_t *content = reader_->read(segment_.number, block, kind);
		if (content == nullptr)
			return missing(block);
		pages_read_++;
		const bool ok = use(content);
		reader_->release();
		return ok;
	}

	void prefetch(Block block, size_t offset) { reader_->prefetch(block, offset); }

	/* Both return false. */
	[[gnu::cold]] bool corrupt(Block block, const char *fault);
	[[gnu::cold]] bool corrupt(const char *fault);

private:
	[[gnu::cold]] bool missing(Block block);

	PageReader *reader_;
	Segment segment_;
	Status *status_;
	uint64_t pages_read_ = 0;
};

/* Serves copies of pages, so that its user may allocate and call back while it looks at them. A
 * copy lasts until the next page of its kind is read; branches, row map and vocabulary count as one kind. */
class CopyingReader final : public PageReader {
public:
	explicit CopyingReader(PageReader &reader) : reader_(&reader) {}

	const uint8_t *read(uint64_t segment, Block block, PageKind kind) override;
	void release() override {}

private:
	struct Copy {
		Block block = kNoBlock;
		PageKind kind = PageKind::kBranch;
		alignas(8) uint8_t content[kPageBytes];
	};

	PageReader *reader_; /* of one segment */
	Copy copies_[4];
};

} /* namespace vecext::postings */
