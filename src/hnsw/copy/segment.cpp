/*
 * segment.cpp: see segment.h. PostgreSQL's dynamic shared memory would not do: it lies in /dev/shm,
 * which has 64 MB in a default container, and parallel queries need that.
 */
#include "hnsw/copy/segment.h"

#include <sys/mman.h>
#include <sys/shm.h>

#include <cerrno>
#include <cstdint>

namespace vecext::hnsw {

#ifdef __linux__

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
	void *area = mmap(nullptr, bytes + kExtentBytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (area == MAP_FAILED)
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
	madvise(memory, bytes, MADV_HUGEPAGE);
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
	(void)*static_cast<volatile std::byte *>(extent);
	return madvise(extent, kExtentBytes, kCollapse) == 0;
}

#else /* Other systems cannot attach a segment that is marked for removal, so searches stay on pages. */

Segment create_segment(size_t)
{
	errno = ENOTSUP;
	return {};
}

Segment attach_segment(int, size_t)
{
	return create_segment(0);
}

void release_segment(const Segment &) {}

bool fill_extent(std::byte *)
{
	return false;
}

#endif

void detach_segment(const Segment &segment)
{
	shmdt(segment.memory);
}

} /* namespace vecext::hnsw */
