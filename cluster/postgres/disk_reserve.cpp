/*
 * disk_reserve.cpp: see disk_reserve.h.
 */
#include "postgres/disk_reserve.h"

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "base/files/descriptor.h"

namespace vecext::postgres {

namespace {

constexpr uint64_t kLeastHeadroom = 16 << 20, kMostHeadroom = 512 << 20;
constexpr uint64_t kLeastReserve = 12 << 20, kMostReserve = 128 << 20;
constexpr int kReserveFlags = O_RDWR | O_CLOEXEC | O_NOFOLLOW;

/* A copy of the storage may have the file as one hole. */
uint64_t allocated_bytes(const std::string &path)
{
	struct stat file {};
	return lstat(path.c_str(), &file) == 0 ? std::min<uint64_t>(file.st_size, file.st_blocks * S_BLKSIZE) : 0;
}

} /* namespace */

DiskSpace DiskSpace::at(const std::string &path)
{
	struct statvfs disk {};
	if (statvfs(path.c_str(), &disk) != 0)
		return {};
	return {uint64_t{disk.f_blocks} * disk.f_frsize, uint64_t{disk.f_bavail} * disk.f_frsize};
}

uint64_t DiskSpace::headroom() const
{
	return std::clamp(total / 8, kLeastHeadroom, kMostHeadroom);
}

DiskReserve::DiskReserve(std::string path)
	: path_(std::move(path)), held_(allocated_bytes(path_)), size_(std::max(held_, kLeastReserve))
{
	if (access((path_ + ".off").c_str(), F_OK) == 0)
		held_ = size_ = 0;
}

bool DiskReserve::is_needed(const DiskSpace &disk) const
{
	return disk.total > 0 && disk.free < std::min(held_, std::max(size_ / 4, kept_free_));
}

void DiskReserve::release()
{
	const files::Descriptor file(open(path_.c_str(), kReserveFlags));
	if (file.get() < 0) {
		held_ = allocated_bytes(path_);
		return;
	}
	if (ftruncate(file.get(), static_cast<off_t>(held_ / 2)) == 0) {
		held_ /= 2;
		spdlog::warn("the disk is full, so {} gives up {} kB", path_, held_ >> 10);
	}
}

void DiskReserve::refill(const DiskSpace &disk)
{
	if (size_ == 0)
		return;
	size_ = std::max(size_, std::min(disk.total / 16, kMostReserve));
	struct stat found {}; /* an operator may have deleted or emptied it */
	held_ = lstat(path_.c_str(), &found) == 0 ? std::min<uint64_t>(held_, found.st_size) : 0;
	if (held_ == size_ || disk.free <= size_)
		return;
	const uint64_t wanted = std::min(size_, held_ + disk.free - size_);
	const files::Descriptor file(open(path_.c_str(), kReserveFlags | O_CREAT, 0644));
	if (file.get() < 0)
		throw std::system_error(errno, std::generic_category(), path_);
	const int error = posix_fallocate(file.get(), 0, static_cast<off_t>(wanted));
	if (error != 0)
		throw std::system_error(error, std::generic_category(), path_);
	held_ = wanted;
}

} /* namespace vecext::postgres */
