/*
 * build.h: makes a segment of dense vectors from fine codes, and from other segments.
 *
 * Each segment has its own lists, so they follow the data from merge to merge. The rules of vecext/postings/pages.h
 * hold. src/core/ivf/README.md describes the format and the steps.
 */
#pragma once

#include "vecext/interrupts.h"
#include "vecext/ivf/codes.h"
#include "vecext/postings/segment.h"

namespace vecext::ivf {

/* A larger segment works, but it gets no more lists. */
inline constexpr uint32_t kFullSegmentRows = uint32_t{1} << 24;

/* Temporary pages with the segment number 0, which are never lost. A builder takes 3 to 4 times its codes. */
struct Scratch {
	postings::PageReader *reader;
	postings::PageWriter *writer;
};

/* How many of them a segment of so many rows takes at most. */
uint64_t scratch_pages(uint64_t rows, uint32_t dimensions, uint32_t lists_per_row) noexcept;

struct BuildOptions {
	uint32_t lists_per_row = 2; /* 1 or 2 */
	/* Bytes. The full number of lists needs about 16 * sqrt(rows) * dimensions. Less than 8 MB counts as 8 MB. */
	size_t memory_limit = 0;
	int threads = 1;
	Interrupts interrupts = {}; /* while threads work; if they end it, the status is kCancelled */
};

/* Makes one segment. It does not depend on the number of threads. Drop the arena afterwards. */
class Builder {
public:
	static Builder *create(Arena arena, Scratch scratch);

	/* The coder must be the same in all calls, and must outlive the builder. */
	virtual void add_code(postings::Row row, const Coder &coder, const uint8_t *code) = 0;
	virtual void add_uncoded(postings::Row row, RowKind kind) = 0;
	/* Drops removed rows. It keeps killed ones, because a standby may still see them. No row may be removed before
	 * write() has returned. The coder is null while the index has no centre. */
	virtual Status add_segment(postings::PageReader &reader, const postings::Segment &segment, const Coder *coder) = 0;

	virtual uint64_t documents() const = 0;
	/* A segment without documents has no pages. More than kMaxDocuments give kLimitExceeded. */
	virtual Result<postings::Segment> write(postings::PageWriter &pages, uint64_t number,
											const BuildOptions &options) = 0;

protected:
	~Builder() = default;
};

} /* namespace vecext::ivf */
