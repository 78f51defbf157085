/*
 * tar_writer.h: writes a GNU tar archive, forward only. For one thread at a time.
 */
#pragma once

#include <ctime>

#include "base/files/bytes.h"

namespace vecext::snapshot {

class TarWriter {
public:
	explicit TarWriter(files::Sink *sink) : sink_(sink) {}

	/* A file of `size` bytes that begins with `start`. The rest is zeros and takes no space. */
	void add(const std::string &name, const files::Bytes &start, uint64_t size);
	void add(const std::string &name, std::string text);

	/* For a file whose bytes the caller writes: what goes before and after them. The header's length does not
	 * depend on the size. */
	std::string header_of(const std::string &name, uint64_t size) const { return headers(name, size, size); }
	static std::string padding_of(uint64_t size);

	/* Without it, readers refuse the archive as cut off. */
	void finish();

private:
	std::string headers(const std::string &name, uint64_t stored_size, uint64_t size) const;
	std::string header_block(const std::string &name, char type, uint64_t stored_size, uint64_t size) const;
	void add_zeros(uint64_t count);

	files::Sink *const sink_;
	const std::time_t time_ = std::time(nullptr);
};

} /* namespace vecext::snapshot */
