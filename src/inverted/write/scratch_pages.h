/*
 * scratch_pages.h: holds segments that exist only to be merged.
 *
 * The first pages stay in memory, and the rest go to a temporary file. An error may jump over it.
 */
#pragma once

#include "inverted/pages/pages.h"

extern "C" {
#include "storage/buffile.h"
}

namespace vecext::inverted {

/* For the temporary pages of a merge. All codes of dense vectors pass through them, so these get enough to merge a
 * small index without a temporary file. */
inline Size scratch_memory(ValueKind kind)
{
	constexpr Size kLeastForDense = Size{8} << 20;
	return Max(Size{1024} * maintenance_work_mem / 4, is_dense(kind) ? kLeastForDense : 0);
}

class ScratchPages final : public postings::PageReader, public postings::PageWriter {
public:
	/* Allocates in the current memory context, which must outlive it. */
	explicit ScratchPages(Size memory_limit);
	/* Deletes the file. */
	void close();

	postings::Block allocate() override;
	void write(postings::Block block, PageKind kind, const uint8_t *content, size_t size) override;
	void check_interrupts() override;

	const uint8_t *read(uint64_t segment, postings::Block block, PageKind kind) override;
	void release() override {}

private:
	void seek(uint32 place);

	MemoryContext context_;
	Size most_in_memory_;
	/* For each block, how many were written before it. A file cannot be written out of order. */
	ArenaVector<uint32> places_;
	uint32 written_ = 0;
	ArenaVector<uint8 *> in_memory_;
	BufFile *file_ = nullptr;
	PGAlignedBlock page_ = {};
};

} /* namespace vecext::inverted */
