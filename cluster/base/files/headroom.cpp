/*
 * headroom.cpp: see headroom.h.
 */
#include "base/files/headroom.h"

#include <sys/stat.h>
#include <sys/statvfs.h>

namespace vecext::files {

namespace {

dev_t headroom_device = 0;
uint64_t headroom_bytes = 0;

} /* namespace */

void keep_headroom(const std::string &directory, uint64_t bytes)
{
	struct stat found = {};
	headroom_bytes = stat(directory.c_str(), &found) == 0 ? bytes : 0;
	headroom_device = found.st_dev;
}

bool leaves_headroom(int descriptor, uint64_t size, unsigned times)
{
	struct stat file = {};
	struct statvfs disk = {};
	if (headroom_bytes == 0 || fstat(descriptor, &file) < 0 || file.st_dev != headroom_device)
		return true;
	const auto present = static_cast<uint64_t>(file.st_size);
	if (size <= present || fstatvfs(descriptor, &disk) < 0 || disk.f_blocks == 0)
		return true;
	return uint64_t{disk.f_bavail} * disk.f_frsize >= times * headroom_bytes + size - present;
}

} /* namespace vecext::files */
