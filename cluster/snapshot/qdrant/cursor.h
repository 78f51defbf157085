/*
 * cursor.h: reads a file of an archive through a small window. Ascending offsets are fastest.
 * All of Qdrant's numbers are little-endian. For one thread at a time.
 */
#pragma once

#include <algorithm>
#include <bit>
#include <cstring>

#include "snapshot/refusals.h"
#include "snapshot/tar_index.h"

namespace vecext::snapshot::qdrant {

static_assert(std::endian::native == std::endian::little);

template <class Number> Number load_number(const char *bytes)
{
	Number number;
	std::memcpy(&number, bytes, sizeof(number));
	return number;
}

template <class Number> void append_number(std::string *out, Number number)
{
	out->append(reinterpret_cast<const char *>(&number), sizeof(number));
}

class Cursor {
public:
	explicit Cursor(Entry entry) : entry_(std::move(entry)), size_(entry_.bytes->size()) {}

	const std::string &path() const { return entry_.path; }
	uint64_t size() const { return size_; }

	/* Valid until the next call. Throws if the file is too short. */
	std::string_view bytes(uint64_t offset, size_t length)
	{
		if (offset > size_ || length > size_ - offset)
			throw damaged(path(), "it has " + std::to_string(size_) + " bytes, but needs " + std::to_string(length) +
									  " at byte " + std::to_string(offset));
		if (offset < window_at_ || offset + length > window_at_ + window_.size()) {
			window_.resize(std::min<uint64_t>(std::max(length, kWindowBytes), size_ - offset));
			entry_.bytes->read(window_at_ = offset, window_);
		}
		return {window_.data() + (offset - window_at_), length};
	}

	template <class Number> Number number(uint64_t offset)
	{
		return load_number<Number>(bytes(offset, sizeof(Number)).data());
	}

	/* Of a bit array that begins at byte `start`. */
	bool bit(uint64_t start, uint64_t index) { return (number<uint8_t>(start + index / 8) >> index % 8 & 1) != 0; }

private:
	static constexpr size_t kWindowBytes = 64 << 10;

	Entry entry_;
	uint64_t size_;
	std::string window_;
	uint64_t window_at_ = 0;
};

} /* namespace vecext::snapshot::qdrant */
