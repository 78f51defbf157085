/* linux.cpp: vecext/platform.h on Linux. */
#include "vecext/platform.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/auxv.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace vecext::platform {

namespace {

template <class Test> bool has_line(const char *path, Test test)
{
	FILE *file = fopen(path, "re");
	if (file == nullptr)
		return false;
	bool is_found = false;
	for (char line[512]; !is_found && fgets(line, sizeof line, file) != nullptr;)
		is_found = test(line);
	fclose(file);
	return is_found;
}

} /* namespace */

void *reserve_addresses(size_t bytes)
{
	void *mapping = mmap(nullptr, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	return mapping == MAP_FAILED ? nullptr : mapping;
}

void prefer_huge_pages(void *pages, size_t bytes)
{
	madvise(pages, bytes, MADV_HUGEPAGE);
}

void populate_pages(void *pages, size_t bytes)
{
	constexpr int kPopulateWrite = 23; /* Linux 5.14 */
	madvise(pages, bytes, kPopulateWrite);
}

void discard_pages(void *pages, size_t bytes)
{
	madvise(pages, bytes, MADV_DONTNEED);
}

bool find_resident_pages(void *mapping, size_t bytes, unsigned char *resident)
{
	return mincore(mapping, bytes, resident) == 0;
}

bool allocate(const FileRange &range)
{
	int error = EINTR;
	while (error == EINTR)
		error = posix_fallocate(range.file, static_cast<off_t>(range.offset), static_cast<off_t>(range.bytes));
	errno = error;
	return error == 0;
}

void avoid_copy_on_write(int file)
{
	int flags = 0;
	if (ioctl(file, FS_IOC_GETFLAGS, &flags) != 0)
		return;
	flags |= FS_NOCOW_FL;
	ioctl(file, FS_IOC_SETFLAGS, &flags);
}

void read_ahead(const FileRange &range)
{
	posix_fadvise(range.file, static_cast<off_t>(range.offset), static_cast<off_t>(range.bytes), POSIX_FADV_WILLNEED);
}

void drop_cached(const FileRange &range)
{
	posix_fadvise(range.file, static_cast<off_t>(range.offset), static_cast<off_t>(range.bytes), POSIX_FADV_DONTNEED);
}

/* With autogroups, the processes of a session are weighed together, and each of PostgreSQL's is a session.
 * So the group's value counts. Only one unprivileged process in a tenth of a second may change such a value. */
bool set_niceness(int niceness)
{
	setpriority(PRIO_PROCESS, 0, niceness);
	const int group = open("/proc/self/autogroup", O_WRONLY | O_CLOEXEC);
	if (group < 0)
		return true;
	const bool is_settled = dprintf(group, "%d", niceness) >= 0 || errno != EAGAIN;
	close(group);
	return is_settled;
}

bool has_arm_dot_products()
{
#ifdef __aarch64__
	return (getauxval(AT_HWCAP) & HWCAP_ASIMDDP) != 0;
#else
	return false;
#endif
}

bool has_segments()
{
	return true;
}

/* A System V segment, marked for removal at once. Linux still lets processes attach it. */
Segment create_segment(size_t bytes)
{
	const int id = shmget(IPC_PRIVATE, bytes, IPC_CREAT | SHM_NORESERVE | 0600);
	if (id < 0)
		return {};
	const Segment segment = attach_segment(id, bytes);
	const int reason = errno;
	shmctl(id, IPC_RMID, nullptr);
	errno = reason;
	return segment;
}

/* A huge page can only be mapped at a multiple of its size. So this reserves addresses first. */
Segment attach_segment(int id, size_t bytes)
{
	shmid_ds status = {};
	if (shmctl(id, IPC_STAT, &status) != 0 || status.shm_segsz != bytes)
		return {};
	void *area = reserve_addresses(bytes + kExtentBytes);
	if (area == nullptr)
		return {};
	const size_t lead = -reinterpret_cast<uintptr_t>(area) % kExtentBytes;
	std::byte *memory = static_cast<std::byte *>(area) + lead;
	if (shmat(id, memory, SHM_REMAP) != memory) {
		const int reason = errno;
		munmap(area, bytes + kExtentBytes);
		errno = reason;
		return {};
	}
	if (lead > 0)
		munmap(area, lead);
	munmap(memory + bytes, kExtentBytes - lead);
	madvise(memory, bytes, MADV_DONTDUMP);
	return {id, memory, bytes};
}

void release_segment(const Segment &segment)
{
	madvise(segment.memory + kSegmentHeaderBytes, segment.bytes - kSegmentHeaderBytes, MADV_REMOVE);
}

/* MADV_COLLAPSE (Linux 6.1) works whatever shmem_enabled says, but needs one page to start from. */
bool fill_extent(std::byte *extent)
{
	constexpr int kCollapse = 25;
	madvise(extent, kExtentBytes, MADV_HUGEPAGE);
	(void)*static_cast<volatile std::byte *>(extent);
	return madvise(extent, kExtentBytes, kCollapse) == 0;
}

/* A huge page needs an address and an offset in its mapping that are both multiples of its size. Strict accounting
 * would charge the new mapping on top of the old one. */
bool realign_extents(std::byte *first, size_t bytes)
{
	const auto is_on = [](const char *line) { return strstr(line, "[never]") == nullptr; };
	const auto is_lenient = [](const char *line) { return line[0] != '2'; };
	const auto is_its_mapping = [from = reinterpret_cast<uintptr_t>(first), bytes](const char *line) {
		char *dash = nullptr;
		return strtoull(line, &dash, 16) <= from && *dash == '-' && strtoull(dash + 1, nullptr, 16) >= from + bytes &&
			   strstr(line, " rw-s ") != nullptr && strstr(line, " /dev/zero (deleted)") != nullptr;
	};
	if (!has_line("/sys/kernel/mm/transparent_hugepage/enabled", is_on) ||
		!has_line("/proc/sys/vm/overcommit_memory", is_lenient) || !has_line("/proc/self/maps", is_its_mapping))
		return false;
	/* A failed mmap() with MAP_FIXED may leave a hole, so the memory is made elsewhere first. */
	void *fresh = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (fresh == MAP_FAILED)
		return false;
	if (mremap(fresh, bytes, bytes, MREMAP_MAYMOVE | MREMAP_FIXED, first) != MAP_FAILED)
		return true;
	munmap(fresh, bytes);
	return false;
}

void detach_segment(const Segment &segment)
{
	shmdt(segment.memory);
}

} /* namespace vecext::platform */
