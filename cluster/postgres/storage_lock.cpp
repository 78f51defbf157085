/*
 * storage_lock.cpp: flock(2) on a file that also says who holds it.
 */
#include "postgres/storage_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <stdexcept>

namespace vecext::postgres {

namespace {

[[noreturn]] void fail_to_lock(const std::string &path, const std::string &why)
{
	throw std::runtime_error("storage.storage_path: " + path + ": " + why);
}

std::string holder(const std::string &path)
{
	std::ifstream file(path);
	std::string pid;
	file >> pid;
	return pid.empty() ? "another process" : "process " + pid;
}

} /* namespace */

StorageLock::StorageLock(const std::string &directory)
{
	std::error_code error;
	std::filesystem::create_directories(directory, error);
	if (error)
		fail_to_lock(directory, error.message());
	const std::string path = directory + "/.lock";
	file_ = files::Descriptor(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
	if (file_.get() < 0)
		fail_to_lock(path, strerror(errno));
	if (flock(file_.get(), LOCK_EX | LOCK_NB) != 0)
		fail_to_lock(directory, "is in use by " + holder(path));
	const std::string pid = std::to_string(getpid()) + "\n";
	/* The id only serves the message above, so a full disk is no reason to give up. */
	if ((ftruncate(file_.get(), 0) != 0 || write(file_.get(), pid.data(), pid.size()) < 0) && errno != ENOSPC)
		fail_to_lock(path, strerror(errno));
}

} /* namespace vecext::postgres */
