/*
 * file.cpp: see file.h.
 */
#include "base/files/file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "base/files/headroom.h"

namespace vecext::files {

model::Error system_failure(const char *verb, const std::string &object)
{
	const int error = errno;
	return {error == ENOSPC || error == EDQUOT ? model::ErrorKind::kInsufficientStorage : model::ErrorKind::kInternal,
			std::string("cannot ") + verb + " " + object + ": " + std::generic_category().message(error)};
}

/* O_NONBLOCK keeps a named pipe from blocking the call. */
std::shared_ptr<File> File::open(const std::string &path)
{
	const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (descriptor < 0 && (errno == ENOENT || errno == ENOTDIR || errno == ENAMETOOLONG))
		return nullptr;
	if (descriptor < 0)
		throw system_failure("open", path);
	auto file = std::make_shared<File>(descriptor, path, 0);
	struct stat status = {};
	if (fstat(descriptor, &status) < 0)
		throw system_failure("examine", path);
	file->size_ = static_cast<uint64_t>(status.st_size);
	return S_ISREG(status.st_mode) ? file : nullptr;
}

std::shared_ptr<File> File::create(const std::string &path)
{
	const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0640);
	if (descriptor < 0)
		throw system_failure("create", path);
	return std::make_shared<File>(descriptor, path, 0);
}

std::shared_ptr<File> File::temporary(const std::string &directory)
{
	const std::string name = "a temporary file in " + directory;
	create_directories(directory);
	int descriptor = ::open(directory.c_str(), O_RDWR | O_TMPFILE | O_CLOEXEC, 0600);
	if (descriptor < 0 && (errno == EOPNOTSUPP || errno == EISDIR)) { /* NFS, for example */
		std::string path = directory + "/.temporary-XXXXXX";
		descriptor = mkostemp(path.data(), O_CLOEXEC);
		if (descriptor >= 0)
			unlink(path.c_str());
	}
	if (descriptor < 0)
		throw system_failure("create", name);
	return std::make_shared<File>(descriptor, name, 0);
}

File::File(int descriptor, std::string name, uint64_t size)
	: descriptor_(descriptor), name_(std::move(name)), size_(size)
{
}

void File::read(uint64_t offset, std::span<char> out) const
{
	while (!out.empty()) {
		const ssize_t got = pread(descriptor_.get(), out.data(), out.size(), static_cast<off_t>(offset));
		if (got < 0 && errno == EINTR)
			continue;
		if (got < 0)
			throw system_failure("read", name_);
		if (got == 0)
			throw model::internal(name_ + " became shorter while it was read");
		offset += static_cast<uint64_t>(got);
		out = out.subspan(static_cast<size_t>(got));
	}
}

void File::append(std::string_view bytes)
{
	constexpr uint64_t kBytesBetweenChecks = 256 << 10;
	const uint64_t end = size_ + bytes.size();
	if ((size_ == 0 || end / kBytesBetweenChecks != size_ / kBytesBetweenChecks) &&
		!leaves_headroom(descriptor_.get(), end))
		throw model::Error(model::ErrorKind::kInsufficientStorage,
						   "cannot write " + name_ + ": The disk is almost full, and the database needs the rest");
	overwrite(size_, bytes);
	size_ = end;
}

void File::overwrite(uint64_t offset, std::string_view bytes)
{
	while (!bytes.empty()) {
		const ssize_t written = pwrite(descriptor_.get(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
		if (written < 0 && errno == EINTR)
			continue;
		if (written < 0)
			throw system_failure("write", name_);
		offset += static_cast<uint64_t>(written);
		bytes.remove_prefix(static_cast<size_t>(written));
	}
}

/* A wait consumes the error of a failed write, which fsync() would then not report again. */
void File::write_behind()
{
	const auto sync_range = [this](unsigned flags) {
		if (writing_to_ > writing_from_ &&
			sync_file_range(descriptor_.get(), static_cast<off_t>(writing_from_),
							static_cast<off_t>(writing_to_ - writing_from_), flags) < 0 &&
			errno != ENOSYS && errno != EINVAL)
			throw system_failure("write", name_);
	};
	sync_range(SYNC_FILE_RANGE_WAIT_BEFORE);
	writing_from_ = writing_to_;
	writing_to_ = size_;
	sync_range(SYNC_FILE_RANGE_WRITE);
}

void File::sync()
{
	if (fsync(descriptor_.get()) < 0)
		throw system_failure("flush", name_);
}

void create_directories(const std::string &path)
{
	std::error_code error;
	std::filesystem::create_directories(path, error);
	errno = error.value();
	if (error)
		throw system_failure("create the directory", path);
}

void sync_directory(const std::string &path)
{
	const int descriptor = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (descriptor < 0)
		throw system_failure("open", path);
	File(descriptor, path, 0).sync();
}

void require_room(const std::string &directory, uint64_t bytes, const std::string &what)
{
	struct statvfs disk = {};
	if (statvfs(directory.c_str(), &disk) < 0 || disk.f_blocks == 0) /* some file systems do not tell */
		return;
	const uint64_t free = uint64_t{disk.f_bavail} * disk.f_frsize;
	if (bytes > free)
		throw model::Error(model::ErrorKind::kInsufficientStorage, what + " needs at least " + std::to_string(bytes) +
																	   " bytes, but " + directory + " has only " +
																	   std::to_string(free) + " free");
}

} /* namespace vecext::files */
