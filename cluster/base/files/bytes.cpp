/*
 * bytes.cpp: see bytes.h.
 */
#include "base/files/bytes.h"

#include <algorithm>

namespace vecext::files {

namespace {

/* A block stays in the processor's cache between its read and its write. */
constexpr uint64_t kCopyBlockBytes = 256 << 10;

class Slice final : public Bytes {
public:
	Slice(BytesPtr whole, uint64_t offset, uint64_t length) : whole_(std::move(whole)), offset_(offset), length_(length)
	{
	}

	uint64_t size() const override { return length_; }
	uint64_t stored_size() const override { return std::min(length_, whole_->stored_size()); }
	void read(uint64_t offset, std::span<char> out) const override { whole_->read(offset_ + offset, out); }

private:
	const BytesPtr whole_;
	const uint64_t offset_, length_;
};

class TextBytes final : public Bytes {
public:
	explicit TextBytes(std::string text) : text_(std::move(text)) {}

	uint64_t size() const override { return text_.size(); }
	void read(uint64_t offset, std::span<char> out) const override { text_.copy(out.data(), out.size(), offset); }

private:
	const std::string text_;
};

class BlockSource final : public Source {
public:
	BlockSource(BytesPtr bytes, size_t block_bytes) : bytes_(std::move(bytes)), block_bytes_(block_bytes) {}

	bool next(std::string *block) override
	{
		block->resize(std::min<uint64_t>(block_bytes_, bytes_->size() - offset_));
		if (block->empty())
			return false;
		bytes_->read(offset_, *block);
		offset_ += block->size();
		return true;
	}

private:
	const BytesPtr bytes_;
	const size_t block_bytes_;
	uint64_t offset_ = 0;
};

} /* namespace */

BytesPtr slice_of(BytesPtr whole, uint64_t offset, uint64_t length)
{
	return std::make_shared<const Slice>(std::move(whole), offset, length);
}

BytesPtr bytes_of(std::string text)
{
	return std::make_shared<const TextBytes>(std::move(text));
}

std::string text_at(const Bytes &bytes, uint64_t offset, uint64_t most)
{
	std::string text(std::min(most, bytes.size() - offset), '\0');
	bytes.read(offset, text);
	return text;
}

std::unique_ptr<Source> source_of(BytesPtr bytes, size_t block_bytes)
{
	return std::make_unique<BlockSource>(std::move(bytes), block_bytes);
}

void copy(const Bytes &from, Sink *to)
{
	std::string block;
	for (uint64_t offset = 0; offset < from.size(); offset += block.size()) {
		block.resize(std::min(kCopyBlockBytes, from.size() - offset));
		from.read(offset, block);
		to->append(block);
	}
}

} /* namespace vecext::files */
