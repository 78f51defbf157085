/*
 * scratch_pages.cpp: see scratch_pages.h.
 */
#include "inverted/write/scratch_pages.h"

#include "pg/arena.h"

namespace vecext::inverted {

ScratchPages::ScratchPages(Size memory_limit) : context_(CurrentMemoryContext), most_in_memory_(memory_limit / BLCKSZ)
{
	places_.init(pg::context_arena(context_), 0);
	in_memory_.init(pg::context_arena(context_), 0);
}

void ScratchPages::close()
{
	if (file_ != nullptr)
		BufFileClose(file_);
	file_ = nullptr;
}

postings::Block ScratchPages::allocate()
{
	places_.push_back(0);
	return places_.size() - 1;
}

void ScratchPages::write(postings::Block block, PageKind, const uint8_t *content, size_t size)
{
	check_interrupts();
	places_[block] = written_++;
	if (in_memory_.size() < most_in_memory_) {
		in_memory_.push_back(static_cast<uint8 *>(MemoryContextAllocZero(context_, postings::kPageBytes)));
		memcpy(in_memory_.back(), content, size);
		return;
	}
	MemoryContext caller = MemoryContextSwitchTo(context_);
	if (file_ == nullptr)
		file_ = BufFileCreateTemp(false);
	memcpy(page_.data, content, size);
	seek(places_[block]);
	BufFileWrite(file_, page_.data, BLCKSZ);
	MemoryContextSwitchTo(caller);
}

void ScratchPages::check_interrupts()
{
	CHECK_FOR_INTERRUPTS();
}

const uint8_t *ScratchPages::read(uint64_t, postings::Block block, PageKind)
{
	check_interrupts();
	if (block >= places_.size())
		return nullptr;
	if (places_[block] < in_memory_.size())
		return in_memory_[places_[block]];
	seek(places_[block]);
	if (BufFileRead(file_, page_.data, BLCKSZ) != BLCKSZ)
		ereport(ERROR, (errcode(ERRCODE_IO_ERROR), errmsg("could not read block %u of a temporary file", block)));
	return reinterpret_cast<const uint8_t *>(page_.data);
}

/* BufFile cannot seek to the start of a 1 GB part that does not exist yet, but it can seek to the
 * end of the part before. Counting from the first part lets it choose that. */
void ScratchPages::seek(uint32 place)
{
	if (BufFileSeek(file_, 0, static_cast<off_t>(place - in_memory_.size()) * BLCKSZ, SEEK_SET) != 0)
		ereport(ERROR, (errcode(ERRCODE_IO_ERROR), errmsg("could not seek to block %u of a temporary file", place)));
}

} /* namespace vecext::inverted */
