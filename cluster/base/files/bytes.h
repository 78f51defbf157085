/*
 * bytes.h: three ways to pass more bytes than memory holds. All calls may block, and throw
 * model::Error.
 */
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace vecext::files {

/* Bytes that can be read at any offset, by several threads at once. */
class Bytes {
public:
	virtual ~Bytes() = default;

	virtual uint64_t size() const = 0;

	/* At most size(). It is less where holes read as zeros but take no space. */
	virtual uint64_t stored_size() const { return size(); }

	/* Fills `out`. The range must lie within size(). */
	virtual void read(uint64_t offset, std::span<char> out) const = 0;
};

using BytesPtr = std::shared_ptr<const Bytes>;

/* Bytes that are read once, in order, by one thread at a time. */
class Source {
public:
	virtual ~Source() = default;

	/* Replaces `block` by the next bytes. False at the end. */
	virtual bool next(std::string *block) = 0;
};

/* Takes bytes in order, from one thread at a time. */
class Sink {
public:
	virtual ~Sink() = default;

	virtual void append(std::string_view bytes) = 0;
};

/* The range must lie within `whole`. */
BytesPtr slice_of(BytesPtr whole, uint64_t offset, uint64_t length);

BytesPtr bytes_of(std::string text);

/* Up to `most` bytes; fewer where `bytes` ends. `offset` is at most its size. */
std::string text_at(const Bytes &bytes, uint64_t offset, uint64_t most);

std::unique_ptr<Source> source_of(BytesPtr bytes, size_t block_bytes);

void copy(const Bytes &from, Sink *to);

} /* namespace vecext::files */
