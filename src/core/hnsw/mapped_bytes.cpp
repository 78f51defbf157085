/* mapped_bytes.cpp: reserve with PROT_NONE, grow with mprotect or by mapping more of a file. */
#include "core/hnsw/mapped_bytes.h"

#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <iterator>
#include <utility>

#include "vecext/platform.h"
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
	const auto *step = static_cast<const Step *>(context);
	const size_t part = round_up(step->bytes / step->threads, kHugePage), first = part * member;
	if (first < step->bytes)
		platform::populate_pages(step->begin + first, std::min(part, step->bytes - first));
}

} /* namespace */

long blocks_read() noexcept
{
	rusage usage = {};
	getrusage(RUSAGE_SELF, &usage);
	return usage.ru_inblock;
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

/* Rows that are linked together share most neighbours. A system call for each would take as long as the linking. */
void MappedBytes::read_ahead(size_t from, size_t bytes) const noexcept
{
	if (!in_file())
		return;
	thread_local AskedParts asked;
	const uint64_t hash = (reinterpret_cast<uintptr_t>(at_.data + from) ^ uint64_t{bytes} << 32) * 0x9e3779b97f4a7c15;
	const auto mark = static_cast<uint16_t>(hash >> 32);
	if (std::exchange(asked[(hash >> 48) % std::size(asked)], mark) != mark)
		platform::read_ahead({at_.file, from, bytes});
}

bool MappedBytes::reserve(size_t limit, int threads) noexcept
{
	const size_t reserved = round_up(limit, kHugePage), bytes = reserved + kHugePage;
	void *mapping = platform::reserve_addresses(bytes);
	if (mapping == nullptr)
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
	if (!platform::allocate({at_.file, from, bytes}) ||
		mmap(begin, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, at_.file, static_cast<off_t>(from)) ==
			MAP_FAILED)
		return false;
	posix_madvise(begin, bytes, POSIX_MADV_RANDOM); /* a hint: to read ahead would fetch what nobody asks for */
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
		platform::prefer_huge_pages(at_.data, target / kHugePage * kHugePage);
	if (at_.threads > 1 && target - usable == kLargestStep) {
		Step ahead = {at_.data + usable, kLargestStep, at_.threads};
		run_on_threads(at_.threads, populate_part, &ahead);
	}
	return true;
}

bool MappedBytes::move_to_file(int fd, const Interrupts &interrupts) noexcept
{
	platform::avoid_copy_on_write(fd);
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
		platform::discard_pages(data() + done, part);
		if (interrupts.check()) {
			errno = EINTR;
			return false;
		}
	}
	std::swap(at_, moved.at_);
	return true;
}

} /* namespace vecext::hnsw */
