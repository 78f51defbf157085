/*
 * merge_size.cpp: see merge_size.h.
 */
#include <algorithm>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "inverted/write/merge_size.h"

extern "C" {
#include "access/xlog.h"
#include "catalog/pg_tablespace_d.h"
#include "commands/tablespace.h"
#include "storage/fd.h"
}

#include "inverted/pages/options.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/write/free_pages.h"
#include "inverted/write/scratch_pages.h"
#include "vecext/ivf/build.h"

namespace vecext::inverted {

namespace {

constexpr uint64 kPagesPerMegabyte = (1 << 20) / BLCKSZ;

/* A disk that tells nothing about itself counts as empty. */
struct DiskDemand {
	uint64 pages;
	dev_t device = 0;
	uint64 free_pages = UINT64_MAX;

	DiskDemand(const char *path, uint64 wanted) : pages(wanted)
	{
		struct stat file = {};
		struct statvfs disk = {};
		if (wanted == 0 || stat(path, &file) != 0 || statvfs(path, &disk) != 0 || disk.f_blocks == 0)
			return;
		device = file.st_dev;
		free_pages = uint64{disk.f_bavail} * disk.f_frsize / BLCKSZ;
	}
};

const char *tablespace_path(Oid tablespace)
{
	const Oid chosen = OidIsValid(tablespace) ? tablespace : MyDatabaseTableSpace;
	return chosen == DEFAULTTABLESPACE_OID ? "base" : psprintf("pg_tblspc/%u", chosen);
}

/* The WAL counts too, because a server that cannot write it stops. It reuses its files from max_wal_size on. */
bool fits_disks(Relation index, const MergeSize &size, uint64 reused_pages)
{
	if (size.temporary > 0)
		PrepareTempTablespaces();
	const DiskDemand demands[] = {
		{tablespace_path(index->rd_rel->reltablespace), size.written - std::min(size.written, reused_pages)},
		{tablespace_path(size.temporary > 0 ? GetNextTempTableSpace() : InvalidOid), size.temporary},
		{"pg_wal", RelationNeedsWAL(index) ? std::min(size.written, max_wal_size_mb * kPagesPerMegabyte) : 0},
	};
	return std::ranges::all_of(demands, [&](const DiskDemand &disk) {
		uint64 pages = 0;
		for (const DiskDemand &other : demands)
			pages += other.device == disk.device ? other.pages : 0;
		return pages <= disk.free_pages;
	});
}

uint64 megabytes_of(uint64 pages)
{
	return (pages + kPagesPerMegabyte - 1) / kPagesPerMegabyte;
}

uint32 stored_vectors(const Segment &segment)
{
	return segment.documents - segment.nulls - segment.empties;
}

/* The rows with vectors come first in a dense segment. The metapage does not tell how many of them are dead, so the
 * row map is read if that matters. */
uint64 live_vectors(Relation index, const MetaPage &meta, const Segment &segment)
{
	constexpr uint32 kRowsPerDoubtful = 16;
	const uint32 stored = stored_vectors(segment);
	const uint32 most = std::min(stored, live_rows(segment)), fewest = stored - std::min(stored, segment.dead);
	if (most - fewest <= most / kRowsPerDoubtful)
		return most;
	uint64 live = 0;
	SegmentReader reader(index, meta);
	const auto count_page = [&](const RowMapPage &page) {
		CHECK_FOR_INTERRUPTS();
		for (uint32 slot = 0; slot < page.count && page.first_document + slot < stored; slot++)
			live += postings::read_row(page.content, slot).is_removed() ? 0 : 1;
	};
	raise_if_damaged(index, visit_row_map(reader, segment, count_page));
	return live;
}

/* A row without a vector takes only its place in the row map. */
void add_dense_rows(Relation index, const MetaPage &meta, const SegmentList &inputs, PendingPart pending,
					MergeSize &size)
{
	const auto dimensions = static_cast<uint32>(std::max<int64>(meta.dimensions, 1));
	uint64 rows = pending.rows;
	uint64 vectors = std::min<uint64>(rows, (pending.pages + 1) * BLCKSZ / ivf::fine_code_bytes(dimensions));
	for (const Segment &input : inputs.all()) {
		const uint64 live = live_vectors(index, meta, input), map_pages = postings::row_map_pages(input);
		rows += live_rows(input);
		vectors += live;
		size.written +=
			(input.pages - std::min<uint64>(map_pages, input.pages)) * live / std::max(stored_vectors(input), 1U) +
			map_pages * live_rows(input) / std::max(input.documents, 1U);
	}
	size.temporary = ivf::scratch_pages(vectors, dimensions, option_lists_per_row(index)) +
					 (rows - vectors) / postings::kRowsPerPage;
}

} /* namespace */

/* A segment can be twice as large as its pending rows. Of other kinds than dense vectors, only a flush into other
 * segments has temporary pages. Memory holds the first of those. */
MergeSize size_of_merge(Relation index, const MetaPage &meta, const SegmentList &inputs, PendingPart pending)
{
	constexpr uint64 kGrowthOfPending = 2, kPagesPerSparePage = 8;
	MergeSize size = {pending.pages, kGrowthOfPending * pending.pages, 0};
	for (const Segment &input : inputs.all())
		size.read += input.pages;
	if (is_dense(meta.kind())) {
		add_dense_rows(index, meta, inputs, pending, size);
	} else {
		for (const Segment &input : inputs.all())
			size.written += uint64{input.pages} * live_rows(input) / std::max(input.documents, 1U);
		size.temporary = inputs.count > 0 ? kGrowthOfPending * pending.pages : 0;
	}
	size.written += size.written / kPagesPerSparePage;
	size.temporary -= std::min(size.temporary, uint64{scratch_memory(meta.kind()) / BLCKSZ});
	return size;
}

/* Counting the free pages reads their whole map, so it comes last. */
Shortage find_shortage(Relation index, const MergeSize &size)
{
	if (temp_file_limit >= 0 && size.temporary * BLCKSZ > uint64{1024} * temp_file_limit)
		return Shortage::kTempFileLimit;
	if (fits_disks(index, size, 0))
		return Shortage::kNone;
	const PageCounts counts = count_pages(index);
	return fits_disks(index, size, counts.free + counts.retired) ? Shortage::kNone : Shortage::kDisk;
}

void report_shortage(int level, Relation index, const MergeSize &size, Shortage shortage)
{
	Assert(level < ERROR && shortage != Shortage::kNone);
	const bool is_disk = shortage == Shortage::kDisk;
	ereport(level,
			(errcode(is_disk ? ERRCODE_DISK_FULL : ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
			 errmsg("skipping a merge of index \"%s\" for lack of room", RelationGetRelationName(index)),
			 errdetail("It needs about " UINT64_FORMAT " MB of temporary files, and writes " UINT64_FORMAT " MB.",
					   megabytes_of(size.temporary), megabytes_of(size.written)),
			 is_disk ? errhint("Free some disk space. Until then, searches are slower.")
					 : errhint("Raise temp_file_limit or maintenance_work_mem. Until then, searches are slower.")));
}

} /* namespace vecext::inverted */
