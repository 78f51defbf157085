/*
 * page_store.cpp: see page_store.h.
 */
#include "snapshot/qdrant/page_store.h"

#include <fmt/core.h>
#include <lz4.h>

#include "snapshot/json_entry.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr uint64_t kPageBytes = 32 << 20, kPageBlockBytes = 128, kRegionBlocks = 8192, kGapBytes = 6;
constexpr uint64_t kLeastTrackerBytes = 1 << 20;
constexpr uint64_t kBestLz4Ratio = 255;

struct ValuePointer {
	uint32_t is_set, page, block, length;
};

std::string page_name(size_t page)
{
	return fmt::format("page_{}.dat", page);
}

Entry checked_tracker(const Folder &folder)
{
	const Entry config = folder.file("config.json");
	const std::string mode = read_json(config, [](Json root) { return text_member(root, "mode", "mutable"); });
	if (mode != "mutable")
		throw unknown_form(config.path, "the mode `" + printable(mode) + "`");
	return folder.file("tracker.dat");
}

} /* namespace */

PageStore::PageStore(const Folder &folder)
	: folder_(folder), tracker_(checked_tracker(folder)), count_(tracker_.number<uint32_t>(0))
{
	const Entry config = folder.file("config.json");
	read_json(config, [&](Json root) {
		page_bytes_ = root["page_size_bytes"];
		block_bytes_ = root["block_size_bytes"];
		const std::string compression = text_member(root, "compression", "LZ4");
		if (compression != "LZ4" && compression != "None")
			throw unknown_form(config.path, "the compression `" + printable(compression) + "`");
		compression_ = compression == "LZ4" ? Compression::kLz4 : Compression::kNone;
	});
	if (block_bytes_ == 0 || block_bytes_ > page_bytes_ || page_bytes_ > UINT32_MAX)
		throw damaged(config.path,
					  fmt::format("pages of {} bytes cannot have blocks of {}", page_bytes_, block_bytes_));
	/* A copying tool may have turned runs of zeros into holes, so this is generous. */
	while (folder.find(page_name(pages_.size()))) {
		pages_.push_back(folder.file(page_name(pages_.size())));
		unread_bytes_ += 4 * std::min(pages_.back().bytes->stored_size(), page_bytes_);
	}
}

const std::string *PageStore::at(uint32_t offset)
{
	if (offset >= count_)
		return nullptr;
	const auto pointer = tracker_.number<ValuePointer>(sizeof(count_) + uint64_t{offset} * sizeof(ValuePointer));
	if (pointer.is_set == 0)
		return nullptr;
	const uint64_t start = pointer.block * block_bytes_;
	if (pointer.is_set != 1 || start >= page_bytes_ ||
		pointer.length > std::min<uint64_t>(unread_bytes_, kMaxValueBytes))
		throw damaged(tracker_.path(),
					  fmt::format("the value of offset {} ({} bytes in block {} of page {}) is invalid", offset,
								  pointer.length, pointer.block, pointer.page));
	unread_bytes_ -= pointer.length;
	read_value(pointer.page, start, pointer.length);
	if (compression_ == Compression::kNone)
		return &stored_;
	decompress(offset);
	return &plain_;
}

void PageStore::read_value(uint64_t page, uint64_t start, uint32_t length)
{
	stored_.resize(length);
	for (std::span<char> rest(stored_); !rest.empty(); page++, start = 0) {
		const uint64_t part = std::min<uint64_t>(rest.size(), page_bytes_ - start);
		if (page >= pages_.size() || start + part > pages_[page].bytes->size())
			throw damaged(path(), "`" + page_name(page) + "` is missing or too short");
		pages_[page].bytes->read(start, rest.first(part));
		rest = rest.subspan(part);
	}
}

void PageStore::decompress(uint32_t offset)
{
	constexpr size_t head = sizeof(uint32_t);
	const uint32_t size = stored_.size() < head ? UINT32_MAX : load_number<uint32_t>(stored_.data());
	if (size <= std::min<uint64_t>(kMaxValueBytes, kBestLz4Ratio * stored_.size())) {
		plain_.resize(size);
		if (LZ4_decompress_safe(stored_.data() + head, plain_.data(), static_cast<int>(stored_.size() - head),
								static_cast<int>(size)) == static_cast<int>(size))
			return;
	}
	throw damaged(path(), fmt::format("the value of offset {} cannot be decompressed", offset));
}

PageStoreWriter::PageStoreWriter(Output *output, std::string folder, Compression compression)
	: output_(output), folder_(std::move(folder)), compression_(compression), page_(output),
	  tracker_(sizeof(uint32_t), '\0')
{
}

void PageStoreWriter::add(std::string_view value)
{
	if (value.empty())
		return append_number(&tracker_, ValuePointer{});
	if (value.size() > kMaxValueBytes)
		throw model::wrong_input(
			fmt::format("a snapshot holds payloads of up to {} bytes, but one has {}", kMaxValueBytes, value.size()));
	if (compression_ == Compression::kLz4) {
		const int size = static_cast<int>(value.size()), most = LZ4_compressBound(size);
		compressed_.clear();
		append_number(&compressed_, size);
		compressed_.resize(sizeof(size) + static_cast<size_t>(most));
		const int length = LZ4_compress_default(value.data(), compressed_.data() + sizeof(size), size, most);
		value = std::string_view(compressed_).substr(0, sizeof(size) + static_cast<size_t>(length));
	}
	append_number(&tracker_, ValuePointer{1, pages_, static_cast<uint32_t>(page_.size() / kPageBlockBytes),
										  static_cast<uint32_t>(value.size())});
	static constexpr char kZeros[kPageBlockBytes] = {};
	append_to_pages(value);
	append_to_pages({kZeros, (kPageBlockBytes - value.size() % kPageBlockBytes) % kPageBlockBytes});
}

void PageStoreWriter::append_to_pages(std::string_view bytes)
{
	while (!bytes.empty()) {
		const std::string_view part = bytes.substr(0, kPageBytes - page_.size());
		page_.append(part);
		bytes.remove_prefix(part.size());
		if (page_.size() == kPageBytes)
			finish_page();
	}
}

void PageStoreWriter::finish_page()
{
	page_.finish(folder_ + "/" + page_name(pages_++), kPageBytes);
}

/* All blocks are marked as taken, so Qdrant adds pages of its own for new values. */
void PageStoreWriter::finish()
{
	if (page_.size() > 0 || pages_ == 0)
		finish_page();
	const uint64_t blocks = pages_ * (kPageBytes / kPageBlockBytes);
	output_->add_text(folder_ + "/bitmask.dat", std::string(blocks / 8, '\xff'));
	output_->add_text(folder_ + "/gaps.dat", std::string(blocks / kRegionBlocks * kGapBytes, '\0'));
	output_->add_text(
		folder_ + "/config.json",
		fmt::format(R"({{"page_size_bytes":{},"block_size_bytes":{},"region_size_blocks":{},"compression":"{}"}})",
					kPageBytes, kPageBlockBytes, kRegionBlocks, compression_ == Compression::kLz4 ? "LZ4" : "None"));
	const auto count = static_cast<uint32_t>(tracker_.size() / sizeof(ValuePointer));
	std::memcpy(tracker_.data(), &count, sizeof(count));
	const uint64_t size = std::max(std::bit_ceil(tracker_.size()), kLeastTrackerBytes);
	output_->add(folder_ + "/tracker.dat", files::bytes_of(std::move(tracker_)), size);
}

} /* namespace vecext::snapshot::qdrant */
