/* mapped_bytes.cpp: reserve with PROT_NONE, grow with mprotect or by mapping more of a file. */
#include "core/hnsw/mapped_bytes.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "vecext/threads.h"

namespace vecext::hnsw {

namespace {

constexpr size_t kHugePage = size_t{2} << 20;
constexpr size_t kLargestStep = size_t{16} << 20;
constexpr size_t kSmallestStep = size_t{64} << 10;
constexpr size_t kLargestFile = size_t{1} << 44; /* what ext4 can hold */

constexpr size_t round_up(size_t n, size_t unit)
{
	return (n + unit - 1) / unit * unit;
}

/* Part of a step for each thread. */
struct Step {
	uint8_t *begin;
	size_t bytes;
	int threads;
};

/* A hint: where the kernel has no such call, pages come when they are touched. */
void populate_part(void *context, int member) noexcept
{
#ifdef MADV_POPULATE_WRITE
	const auto *step = static_cast<const Step *>(context);
	const size_t part = round_up(step->bytes / step->threads, kHugePage), first = part * member;
	if (first < step->bytes)
		madvise(step->begin + first, std::min(part, step->bytes - first), MADV_POPULATE_WRITE);
#endif
}

/* Where a changed page gets a place of its own (btrfs), disk space would not be certain
 * however it was allocated. A hint: most file systems have no such flag. */
void avoid_copy_on_write(int file)
{
	int flags = 0;
	if (ioctl(file, FS_IOC_GETFLAGS, &flags) != 0)
		return;
	flags |= FS_NOCOW_FL;
	ioctl(file, FS_IOC_SETFLAGS, &flags);
}

/* Disk space for a part of a file: a mapped page that found none when it is written
 * would end the process (SIGBUS). */
bool allocate(int file, size_t from, size_t bytes)
{
	int error;
	do {
		error = posix_fallocate(file, static_cast<off_t>(from), static_cast<off_t>(bytes));
	} while (error == EINTR);
	errno = error;
	return error == 0;
}

} /* namespace */

long major_faults() noexcept
{
	rusage usage = {};
	getrusage(RUSAGE_SELF, &usage);
	return usage.ru_majflt;
}

MappedBytes::~MappedBytes()
{
	release();
}

void MappedBytes::release() noexcept
{
	if (at_.mapping != nullptr)
		munmap(at_.mapping, at_.mapping_bytes);
	if (at_.file >= 0)
		close(at_.file);
	at_ = {};
}

void MappedBytes::read_ahead(size_t from, size_t bytes) const noexcept
{
	if (in_file())
		posix_fadvise(at_.file, static_cast<off_t>(from), static_cast<off_t>(bytes), POSIX_FADV_WILLNEED);
}

bool MappedBytes::reserve(size_t limit, int threads) noexcept
{
	const size_t reserved = round_up(limit, kHugePage), bytes = reserved + kHugePage;
	void *mapping = mmap(nullptr, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (mapping == MAP_FAILED)
		return false;
	at_ = {};
	at_.threads = threads;
	at_.mapping = static_cast<uint8_t *>(mapping);
	at_.mapping_bytes = bytes;
	at_.data = reinterpret_cast<uint8_t *>(round_up(reinterpret_cast<uintptr_t>(mapping), kHugePage));
	at_.reserved = reserved;
	return true;
}

bool MappedBytes::make_usable(size_t from, size_t bytes) noexcept
{
	uint8_t *begin = at_.data + from;
	if (!in_file())
		return mprotect(begin, bytes, PROT_READ | PROT_WRITE) == 0;
	if (!allocate(at_.file, from, bytes) || mmap(begin, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, at_.file,
												 static_cast<off_t>(from)) == MAP_FAILED)
		return false;
	madvise(begin, bytes, MADV_RANDOM); /* a hint: to read ahead would fetch what nobody asks for */
	return true;
}

bool MappedBytes::grow_to(size_t bytes) noexcept
{
	const size_t usable = at_.usable;
	if (bytes <= usable)
		return true;
	if (bytes > at_.reserved) {
		errno = ENOMEM;
		return false;
	}
	const size_t step = usable < kHugePage ? kSmallestStep : std::min(round_up(usable / 8, kHugePage), kLargestStep);
	const size_t target = std::min(round_up(std::max(bytes, usable + step), kSmallestStep), at_.reserved);
	if (!make_usable(usable, target - usable))
		return false;
	at_.usable = target;
	if (in_file())
		return true;
	if (target >= 4 * kHugePage) /* a hint: failure changes nothing */
		madvise(at_.data, target / kHugePage * kHugePage, MADV_HUGEPAGE);
	if (at_.threads > 1 && target - usable == kLargestStep) {
		Step ahead = {at_.data + usable, kLargestStep, at_.threads};
		run_on_threads(at_.threads, populate_part, &ahead);
	}
	return true;
}

bool MappedBytes::move_to_file(int fd, const Interrupts &interrupts) noexcept
{
	avoid_copy_on_write(fd);
	MappedBytes moved;
	/* A quarter of the address space that there is, so that others find some, too. */
	size_t limit = kLargestFile;
	while (limit > at_.usable && !MappedBytes().reserve(4 * limit))
		limit /= 2;
	if (limit <= at_.usable || !moved.reserve(limit)) {
		close(fd);
		errno = ENOMEM;
		return false;
	}
	moved.at_.file = fd;
	for (size_t done = 0; done < at_.usable; done += kLargestStep) {
		const size_t part = std::min(kLargestStep, at_.usable - done);
		if (!moved.grow_to(done + part))
			return false;
		memcpy(moved.data() + done, data() + done, part);
		madvise(data() + done, part, MADV_DONTNEED);
		if (interrupts.check()) {
			errno = EINTR;
			return false;
		}
	}
	std::swap(at_, moved.at_);
	return true;
}

} /* namespace vecext::hnsw */
