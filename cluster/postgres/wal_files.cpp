/*
 * wal_files.cpp: see wal_files.h.
 */
#include "postgres/wal_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <filesystem>
#include <tuple>

#include "postgres/disk_reserve.h"

namespace vecext::postgres {

namespace {

constexpr size_t kSegmentNameLength = 24;
constexpr uint64_t kUsualSegmentMegabytes = 16, kTinyDiskBytes = 512 << 20;
constexpr uint64_t kRoomPerWalByte = 4; /* max_wal_size is a soft limit */

template <class Visit> void for_each_segment(const std::string &folder, const Visit &visit)
{
	std::error_code error;
	for (std::filesystem::directory_iterator entry(folder, error), end; entry != end; entry.increment(error)) {
		struct stat file {};
		const std::filesystem::path &path = entry->path();
		if (path.filename().native().size() == kSegmentNameLength && lstat(path.c_str(), &file) == 0 &&
			S_ISREG(file.st_mode))
			visit(path, file);
	}
}

files::Descriptor open_segment(const std::filesystem::path &path)
{
	return files::Descriptor(open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
}

} /* namespace */

uint64_t wal_segment_megabytes(uint64_t disk_bytes)
{
	return disk_bytes > 0 && disk_bytes <= kTinyDiskBytes ? 2 : kUsualSegmentMegabytes;
}

uint64_t WalFiles::bytes() const
{
	uint64_t sum = 0;
	for_each_segment(folder_, [&](const auto &, const struct stat &file) { sum += file.st_blocks * S_BLKSIZE; });
	return sum;
}

uint64_t WalFiles::table_bytes() const
{
	uint64_t sum = 0;
	std::error_code error;
	for (std::filesystem::recursive_directory_iterator entry(tables_, error), end; entry != end; entry.increment(error))
		if (struct stat file{}; lstat(entry->path().c_str(), &file) == 0)
			sum += file.st_size;
	return sum;
}

uint64_t WalFiles::segment_bytes() const
{
	uint64_t megabytes = 0;
	for_each_segment(folder_, [&](const auto &, const struct stat &file) {
		megabytes = std::max<uint64_t>(megabytes, file.st_size >> 20);
	});
	return (megabytes > 0 ? megabytes : kUsualSegmentMegabytes) << 20;
}

uint64_t WalFiles::fitting_megabytes(uint64_t current) const
{
	const DiskSpace disk = DiskSpace::at(folder_);
	if (disk.total == 0 || (disk.free >> 20) >= 2 * kRoomPerWalByte * kMostWalMegabytes)
		return kMostWalMegabytes;
	const uint64_t least = 2 * segment_bytes() >> 20; /* PostgreSQL demands it */
	const auto limit_for = [&](uint64_t room) {
		return std::max(least, std::min(std::bit_floor((room >> 20) / kRoomPerWalByte), kMostWalMegabytes));
	};
	const uint64_t room = disk.free + bytes();
	return std::clamp(current, limit_for(room - room / 4), limit_for(room));
}

void WalFiles::allocate() const
{
	for_each_segment(folder_, [&](const std::filesystem::path &path, const struct stat &file) {
		const int64_t missing = file.st_size - file.st_blocks * S_BLKSIZE;
		if (missing <= 0 || DiskSpace::at(folder_).free < 2 * static_cast<uint64_t>(missing))
			return;
		const files::Descriptor segment = open_segment(path);
		/* Not posix_fallocate(), which may write, and so race with the server. */
		if (segment.get() >= 0)
			fallocate(segment.get(), FALLOC_FL_KEEP_SIZE, 0, file.st_size);
	});
}

void WalFiles::empty_removed_segments()
{
	std::erase_if(segments_, [](const auto &entry) {
		const int segment = entry.second.get();
		struct stat file {};
		if (fstat(segment, &file) != 0 || file.st_ino != entry.first)
			return true;
		if (file.st_nlink == 0)
			std::ignore = ftruncate(segment, 0);
		return file.st_nlink == 0;
	});
	for_each_segment(folder_, [&](const std::filesystem::path &path, const struct stat &file) {
		if (!segments_.contains(file.st_ino))
			segments_.emplace(file.st_ino, open_segment(path));
	});
}

/* After a checkpoint, each page is logged whole once more. So larger tables may keep a longer log,
 * above all while the next burst of changes may follow. */
bool WalTrimming::is_due(Time now, uint64_t wal_bytes, const std::function<uint64_t()> &table_bytes)
{
	constexpr uint64_t kTrickleBytes = 256 << 10, kKeptBytes = 64 << 20;
	constexpr std::chrono::seconds kPause{3}, kLongPause{120}, kBetweenMeasurings{30};
	least_ = std::min(least_, wal_bytes);
	if (wal_bytes < at_last_write_ || wal_bytes > at_last_write_ + kTrickleBytes) {
		at_last_write_ = wal_bytes;
		last_write_ = now;
	}
	if (now - last_write_ < kPause || wal_bytes - least_ <= kKeptBytes)
		return false;
	if (now >= next_measuring_) {
		tables_ = table_bytes();
		next_measuring_ = now + kBetweenMeasurings;
	}
	return wal_bytes - least_ > tables_ / (now - last_write_ < kLongPause ? 3 : 8);
}

} /* namespace vecext::postgres */
