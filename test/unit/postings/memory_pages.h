/* memory_pages.h: pages in memory for tests and the fuzzer. It aborts when a rule of postings/pages.h is broken. */
#pragma once

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <vector>

#include "vecext/arena.h"
#include "vecext/postings/pages.h"

namespace vecext::postings {

class MemoryPages final : public PageReader, public PageWriter {
public:
	struct Page {
		uint64_t segment = 0;
		PageKind kind = PageKind::kBranch;
		size_t size = 0;
		std::vector<uint8_t> content; /* an allocation of its own, so that sanitizers see its end */
	};

	std::vector<Page> pages;
	uint64_t writing = 0;             /* the segment that gets new pages */
	uint64_t reads_left = UINT64_MAX; /* after these, all pages seem reused */
	size_t allocated_bytes = 0;

	const uint8_t *read(uint64_t segment, Block block, PageKind kind) override
	{
		check_idle();
		if (reads_left == 0 || block >= pages.size() || pages[block].segment != segment || pages[block].kind != kind)
			return nullptr;
		reads_left--;
		held_ = true;
		return pages[block].content.data();
	}

	void release() override
	{
		insist(held_, "only a held page is released");
		held_ = false;
	}

	Block allocate() override
	{
		check_idle();
		pages.emplace_back();
		return static_cast<Block>(pages.size() - 1);
	}

	void write(Block block, PageKind kind, const uint8_t *content, size_t size) override
	{
		check_idle();
		insist(pages.at(block).content.empty() && size <= kPageBytes, "a page fits and is written once");
		pages[block] = {writing, kind, size, std::vector<uint8_t>(kPageBytes, 0xa5)};
		std::copy_n(content, size, pages[block].content.data());
	}

	void check_interrupts() override { check_idle(); }
	void check_idle() const { insist(!held_, "no page is held"); }

	/* Like PostgreSQL's memory, its blocks are aligned to 8 bytes only and are not zeroed. */
	Arena arena() { return {allocate_bytes, this}; }
	void reset_arena() { blocks_.clear(); }

private:
	static void *allocate_bytes(void *context, size_t bytes)
	{
		auto &self = *static_cast<MemoryPages *>(context);
		self.check_idle();
		self.allocated_bytes += bytes;
		return self.blocks_.emplace_back(bytes + 8, 0x7f).data() + 8;
	}

	static void insist(bool holds, const char *rule)
	{
		if (holds)
			return;
		fprintf(stderr, "does not hold: %s\n", rule);
		abort();
	}

	bool held_ = false;
	std::vector<std::vector<uint8_t>> blocks_;
};

} /* namespace vecext::postings */
