/*
 * platform.h: all calls of the core and the extension that only Linux has.
 *
 * src/core/platform has two forms, linux.cpp and posix.cpp. The second one ignores most hints and
 * has no segments. Nothing here throws. A failure leaves its reason in errno. Any thread may call.
 */
#pragma once

#include <cstddef>

namespace vecext::platform {

/* Addresses without memory, to be opened by mprotect() or mmap() and freed by munmap(). Null if there are none. */
void *reserve_addresses(size_t bytes);

/* Hints about whole pages of a mapping. After discard_pages(), their contents are undefined. */
void prefer_huge_pages(void *pages, size_t bytes);
void populate_pages(void *pages, size_t bytes);
void discard_pages(void *pages, size_t bytes);

/* Sets the lowest bit of resident[i] if page i of a file's mapping is known to be in memory. */
bool find_resident_pages(void *mapping, size_t bytes, unsigned char *resident);

struct FileRange {
	int file;
	size_t offset, bytes;
};

/* Gives disk space to a range at the file's end. Writing a mapped page without space would raise SIGBUS. */
bool allocate(const FileRange &range);

/* A hint for an empty file. With copy on write, as in btrfs, even allocated pages need new space. */
void avoid_copy_on_write(int file);

/* Hints to the kernel's cache. */
void read_ahead(const FileRange &range);
void drop_cached(const FileRange &range);

/* Sets the niceness of this process. False if the caller should try again later. */
bool set_niceness(int niceness);

/* Whether this is known to be an ARM CPU with the dot product instructions. */
bool has_arm_dot_products();

/*
 * Shared memory that is freed when the last process detaches it or dies. Only the pages that are
 * touched take memory. PostgreSQL's dynamic shared memory would not do: it lies in /dev/shm, which
 * has 64 MB in a default container, and parallel queries need that.
 */
bool has_segments();

/* The size of a huge page. Segments are sized, attached and filled in these steps. */
constexpr size_t kExtentBytes = size_t{2} << 20;
/* What release_segment() leaves of a segment: a whole page on every architecture. */
constexpr size_t kSegmentHeaderBytes = size_t{64} << 10;

struct Segment {
	int id;
	std::byte *memory; /* null: it could not be made or attached */
	size_t bytes;
};

Segment create_segment(size_t bytes);
Segment attach_segment(int id, size_t bytes);
void detach_segment(const Segment &segment);

/* Gives the memory behind the header back at once, though idle processes still have it attached.
 * Whoever reads on finds zeros. */
void release_segment(const Segment &segment);

/* Makes an extent resident. True if it became a huge page. */
bool fill_extent(std::byte *extent);

/* Lets whole extents of an anonymous shared mapping become huge pages later, by giving them a mapping of their own. Their
 * contents are lost. Only children that are forked afterwards share them. It does nothing, and returns false, if the
 * memory is of another kind or the system has turned transparent huge pages off. */
bool realign_extents(std::byte *first, size_t bytes);

} /* namespace vecext::platform */
