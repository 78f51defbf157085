/* posix.cpp: vecext/platform.h with the calls that every Unix has. */
#include "vecext/platform.h"

#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace vecext::platform {

void *reserve_addresses(size_t bytes)
{
	void *mapping = mmap(nullptr, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	return mapping == MAP_FAILED ? nullptr : mapping;
}

void prefer_huge_pages(void *, size_t) {}

void populate_pages(void *, size_t) {}

/* POSIX_MADV_DONTNEED need not free anything, but a new mapping in the same place does. */
void discard_pages(void *pages, size_t bytes)
{
	(void)mmap(pages, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0);
}

bool find_resident_pages(void *, size_t bytes, unsigned char *resident)
{
	const auto page_bytes = static_cast<size_t>(sysconf(_SC_PAGESIZE));
	std::fill_n(resident, (bytes + page_bytes - 1) / page_bytes, 0);
	return true;
}

bool allocate(const FileRange &range)
{
	static const char zeros[size_t{16} << 10] = {};
	for (size_t done = 0; done < range.bytes;) {
		const ssize_t written = pwrite(range.file, zeros, std::min(sizeof zeros, range.bytes - done),
									   static_cast<off_t>(range.offset + done));
		if (written > 0)
			done += static_cast<size_t>(written);
		else if (written == 0 || errno != EINTR)
			return false;
	}
	return true;
}

void avoid_copy_on_write(int) {}

void read_ahead(const FileRange &) {}

void drop_cached(const FileRange &) {}

bool set_niceness(int niceness)
{
	setpriority(PRIO_PROCESS, 0, niceness);
	return true;
}

bool has_arm_dot_products()
{
#ifdef __ARM_FEATURE_DOTPROD
	return true;
#else
	return false;
#endif
}

/* POSIX has no shared memory that others can attach later, and that a crash does not leave behind. */
bool has_segments()
{
	return false;
}

Segment create_segment(size_t)
{
	errno = ENOTSUP;
	return {};
}

Segment attach_segment(int, size_t bytes)
{
	return create_segment(bytes);
}

void detach_segment(const Segment &) {}

void release_segment(const Segment &) {}

bool fill_extent(std::byte *)
{
	return false;
}

bool realign_extents(std::byte *, size_t)
{
	return false;
}

} /* namespace vecext::platform */
