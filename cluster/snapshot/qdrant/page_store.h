/*
 * page_store.h: a value of any length for each offset. Payloads and sparse vectors are kept so.
 *
 *   config.json    page_size_bytes, block_size_bytes, region_size_blocks, compression, mode
 *   tracker.dat    u32 count, then for each offset: u32 1 (0: no value), u32 page, u32 block, u32 length
 *   page_P.dat     the values; one that does not fit goes on at the start of the next page
 *   bitmask.dat    a bit for each block that is taken
 *   gaps.dat       6 bytes for each region, about its free blocks
 *
 * A compressed value is a u32 size and one LZ4 block.
 */
#pragma once

#include "snapshot/qdrant/cursor.h"
#include "snapshot/qdrant/spool.h"

namespace vecext::snapshot::qdrant {

/* The most that jsonb holds. */
inline constexpr uint32_t kMaxValueBytes = (256 << 20) - 1;

enum class Compression : uint8_t { kNone, kLz4 };

class PageStore {
public:
	explicit PageStore(const Folder &folder);

	/* Valid until the next call; null without a value. Each offset may be read once: values that
	 * add up to far more than the pages hold are refused. */
	const std::string *at(uint32_t offset);

	bool is_empty() const { return count_ == 0; }
	std::string path() const { return folder_.path(); }

private:
	void read_value(uint64_t page, uint64_t start, uint32_t length);
	void decompress(uint32_t offset);

	Folder folder_;
	Cursor tracker_;
	uint32_t count_;
	uint64_t page_bytes_ = 0, block_bytes_ = 0, unread_bytes_ = 0;
	Compression compression_ = Compression::kLz4;
	std::vector<Entry> pages_;
	std::string stored_, plain_;
};

class PageStoreWriter {
public:
	PageStoreWriter(Output *output, std::string folder, Compression compression);

	void add(std::string_view value); /* empty for none */
	void finish();

private:
	void append_to_pages(std::string_view bytes);
	void finish_page();

	Output *output_;
	std::string folder_;
	Compression compression_;
	Spool page_;
	uint32_t pages_ = 0; /* that are finished */
	std::string tracker_, compressed_;
};

} /* namespace vecext::snapshot::qdrant */
