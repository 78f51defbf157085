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

} /* namespace */

/* A segment can be twice as large as its pending rows. Of other kinds than dense vectors, only a flush into other
 * segments has temporary pages. Memory holds the first of those. */
MergeSize size_of_merge(Relation index, const MetaPage &meta, const SegmentList &inputs, PendingPart pending)
{
	constexpr uint64 kGrowthOfPending = 2, kPagesPerSparePage = 8;
	MergeSize size = {pending.pages, kGrowthOfPending * pending.pages, 0};
	uint64 rows = pending.rows;
	for (const Segment &input : inputs.all()) {
		rows += live_rows(input);
		size.read += input.pages;
		size.written += uint64{input.pages} * live_rows(input) / std::max(input.documents, 1U);
	}
	size.written += size.written / kPagesPerSparePage;
	if (is_dense(meta.kind()))
		size.temporary = ivf::scratch_pages(rows, std::max<int64>(meta.dimensions, 1), option_lists_per_row(index));
	else if (inputs.count > 0)
		size.temporary = kGrowthOfPending * pending.pages;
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
