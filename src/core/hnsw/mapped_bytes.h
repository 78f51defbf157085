/*
 * mapped_bytes.h: memory that grows in place, or a file that does.
 *
 * Address space is reserved once and made usable piece by piece, so growing
 * never copies, never holds the data twice, and never moves what other threads
 * point at. Large pieces ask for huge pages, which a graph search gains 15 to
 * 20 % from. Fresh bytes are zero.
 *
 * What no longer fits into memory can move to a file, mapped in its place: the
 * kernel then writes out what is not in use when memory is short.
 */
#pragma once

#include <cstddef>
#include <cstdint>

#include "vecext/interrupts.h"

namespace vecext::hnsw {

/* How many blocks of 512 bytes this process has read from disks. Major faults would also count a file's
 * fresh pages. */
long blocks_read() noexcept;

/* Each thread's hashes of what it has asked MappedBytes::read_ahead() for. */
using AskedParts = uint16_t[16384];

class MappedBytes {
public:
	MappedBytes() = default;
	MappedBytes(const MappedBytes &) = delete;
	MappedBytes &operator=(const MappedBytes &) = delete;
	~MappedBytes();

	/* Reserves address space for `limit` bytes; false when there is none. With
	 * several threads, these fetch memory from the kernel a step ahead of its use:
	 * zeroing it is what reading a table waits for most. */
	bool reserve(size_t limit, int threads = 1) noexcept;
	/* Makes at least the first `bytes` usable; false, with the reason in errno, when
	 * that is not to be had. */
	bool grow_to(size_t bytes) noexcept;
	/* Moves to another address, and what is there to the empty file `fd`, which is closed
	 * in the end; grows in it from then on, as far as the disk has room. False, with the
	 * reason in errno, when it has none, or EINTR when interrupts ended the work; then the
	 * data is lost. */
	bool move_to_file(int fd, const Interrupts &interrupts) noexcept;
	/* Asks the kernel to read a part of the file, and does not wait for it. Any thread may call it.
	 * A part that this thread has asked for lately is left out. */
	void read_ahead(size_t from, size_t bytes) const noexcept;
	/* Gives everything back. */
	void release() noexcept;

	uint8_t *data() const { return at_.data; }
	bool in_file() const { return at_.file >= 0; }
	size_t usable() const { return at_.usable; }
	/* How far it can grow. */
	size_t reserved() const { return at_.reserved; }

private:
	struct Region {
		uint8_t *mapping = nullptr;
		size_t mapping_bytes = 0;
		uint8_t *data = nullptr; /* 2 MiB aligned */
		size_t reserved = 0;
		size_t usable = 0;
		int threads = 1;
		int file = -1;
	};

	bool make_usable(size_t from, size_t bytes) noexcept;

	Region at_;
};

} /* namespace vecext::hnsw */
