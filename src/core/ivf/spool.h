/* spool.h: a sequence of records of one size, on temporary pages. It keeps only its last page in memory. */
#pragma once

#include <cstring>

#include "vecext/ivf/build.h"

namespace vecext::ivf {

class Spool {
public:
	/* A record must fit into a page. */
	Spool(Arena arena, Scratch scratch, size_t record_bytes)
		: scratch_(scratch), record_bytes_(record_bytes), per_page_(postings::kPageBytes / record_bytes),
		  last_page_(arena.allocate<uint8_t>(postings::kPageBytes))
	{
		blocks_.init(arena, 0);
	}

	uint64_t size() const { return size_; }

	/* Returns the room for one more record. */
	uint8_t *append()
	{
		if (size_ > 0 && size_ % per_page_ == 0) {
			blocks_.push_back(scratch_.writer->allocate());
			scratch_.writer->write(blocks_.back(), kKind, last_page_, per_page_ * record_bytes_);
		}
		return last_page_ + size_++ % per_page_ * record_bytes_;
	}

	/* Reads the records in order. It holds no page between calls. */
	class Cursor {
	public:
		explicit Cursor(const Spool &spool) : spool_(&spool) {}

		/* Null at the end. The record lasts until the next call. */
		const uint8_t *next()
		{
			if (read_ == spool_->size_)
				return nullptr;
			if (read_ % spool_->per_page_ == 0)
				spool_->copy_page(read_ / spool_->per_page_, page_);
			return page_ + read_++ % spool_->per_page_ * spool_->record_bytes_;
		}

	private:
		const Spool *spool_;
		uint64_t read_ = 0;
		uint8_t page_[postings::kPageBytes] = {};
	};

private:
	static constexpr postings::PageKind kKind = postings::PageKind::kCodes;

	void copy_page(uint64_t page, uint8_t *to) const
	{
		if (page == blocks_.size()) {
			memcpy(to, last_page_, postings::kPageBytes);
			return;
		}
		memcpy(to, scratch_.reader->read(0, blocks_[static_cast<uint32_t>(page)], kKind), postings::kPageBytes);
		scratch_.reader->release();
	}

	Scratch scratch_;
	size_t record_bytes_, per_page_;
	uint64_t size_ = 0;
	ArenaVector<postings::Block> blocks_;
	uint8_t *last_page_;
};

} /* namespace vecext::ivf */
