/*
 * kernel_cache.cpp: see kernel_cache.h.
 */
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "vecext/platform.h"

#include "pages/kernel_cache.h"

extern "C" {
#include "storage/fd.h"
}

namespace vecext::pages {

namespace {

/* Blocks within one segment file. */
struct FilePart {
	const char *path;
	int descriptor;
	off_t offset;
	size_t bytes;
	BlockNumber first;
};

[[noreturn]] void fail_on_file(const char *path)
{
	ereport(ERROR, (errcode_for_file_access(), errmsg("could not access file \"%s\": %m", path)));
}

template <class F> void for_each_part(const pg::RelationFile &file, BlockNumber first, BlockNumber end, F f)
{
	char base[MAXPGPATH], path[MAXPGPATH + 16];
	pg::path_of_file(file, base);
	while (first < end) {
		CHECK_FOR_INTERRUPTS();
		const BlockNumber segment = first / RELSEG_SIZE, skipped = first % RELSEG_SIZE;
		const BlockNumber count = Min(end - first, RELSEG_SIZE - skipped);
		snprintf(path, sizeof path, segment == 0 ? "%s" : "%s.%u", base, segment);
		const int descriptor = OpenTransientFile(path, O_RDONLY | PG_BINARY);
		if (descriptor < 0 && errno == ENOENT)
			return;
		if (descriptor < 0)
			fail_on_file(path);
		f(FilePart{path, descriptor, off_t{skipped} * BLCKSZ, size_t{count} * BLCKSZ, first});
		CloseTransientFile(descriptor);
		first += count;
	}
}

/* The kernel's pages may be smaller or larger than blocks. The part begins with its file. */
void find_cached_blocks(const FilePart &part, bool *cached)
{
	const auto page_bytes = static_cast<size_t>(sysconf(_SC_PAGESIZE));
	auto *resident = static_cast<unsigned char *>(palloc(part.bytes / page_bytes + 1));
	void *mapping = mmap(nullptr, part.bytes, PROT_READ, MAP_SHARED, part.descriptor, 0);
	if (mapping == MAP_FAILED)
		fail_on_file(part.path);
	const bool is_known = platform::find_resident_pages(mapping, part.bytes, resident);
	munmap(mapping, part.bytes);
	if (!is_known)
		fail_on_file(part.path);
	for (size_t block = 0; block < part.bytes / BLCKSZ; block++) {
		bool is_whole = true;
		for (size_t byte = block * BLCKSZ; byte < (block + 1) * BLCKSZ; byte += page_bytes)
			is_whole = is_whole && (resident[byte / page_bytes] & 1) != 0;
		cached[part.first + block] = is_whole;
	}
	pfree(resident);
}

/* Advice alone would not do: the kernel follows only so much of it, and does not say when it has. */
void read_part(const FilePart &part)
{
	constexpr size_t kBytesAtOnce = size_t{16} * BLCKSZ;
	void *scratch = palloc(kBytesAtOnce);
	for (size_t done = 0; done < part.bytes; done += kBytesAtOnce)
		if (pread(part.descriptor, scratch, Min(kBytesAtOnce, part.bytes - done),
				  part.offset + static_cast<off_t>(done)) < 0)
			fail_on_file(part.path);
	pfree(scratch);
}

} /* namespace */

void find_in_kernel_cache(const pg::RelationFile &file, BlockNumber end, bool *cached)
{
	for_each_part(file, 0, end, [&](const FilePart &part) { find_cached_blocks(part, cached); });
}

void read_into_kernel_cache(const pg::RelationFile &file, BlockNumber first, BlockNumber end)
{
	for_each_part(file, first, end, read_part);
}

void drop_from_kernel_cache(const pg::RelationFile &file, BlockNumber first, BlockNumber end)
{
	for_each_part(file, first, end, [](const FilePart &part) {
		platform::drop_cached({part.descriptor, static_cast<size_t>(part.offset), part.bytes});
	});
}

} /* namespace vecext::pages */
