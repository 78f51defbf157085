/*
 * folder.cpp: see folder.h. Its functions return a descriptor, or minus errno.
 */
#include "base/files/folder.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <system_error>
#include <vector>

namespace vecext::files {

namespace {

/* O_NONBLOCK keeps a named pipe from blocking the call. */
constexpr int kReadFlags = O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY;
constexpr int kFolderFlags = O_PATH | O_DIRECTORY | O_CLOEXEC;
constexpr int kMostLinks = 40; /* as in Linux */

int or_errno(long descriptor)
{
	return descriptor < 0 ? -errno : static_cast<int>(descriptor);
}

/* The folders from the root down to where a lookup stands. ".." goes back in this list, so a folder
 * that is moved away meanwhile does not lead to its new parent. */
using Trail = std::vector<Descriptor>;

/* "" if it is no symbolic link. */
std::string link_target(int folder, const std::string &name)
{
	std::array<char, PATH_MAX> target{};
	const ssize_t length = readlinkat(folder, name.c_str(), target.data(), target.size());
	return {target.data(), static_cast<size_t>(std::max<ssize_t>(length, 0))};
}

/* A name that becomes a link after it was examined fails, because the kernel follows none here. */
int open_step_by_step(Trail *trail, std::string rest)
{
	for (int links = 0;;) {
		if (rest.starts_with('/'))
			return -EXDEV;
		const size_t slash = rest.find('/');
		const bool is_last = slash == std::string::npos;
		const std::string name = rest.empty() ? "." : rest.substr(0, slash);
		if (const std::string target = link_target(trail->back().get(), name); !target.empty()) {
			if (++links > kMostLinks)
				return -ELOOP;
			rest.replace(0, slash, target);
			continue;
		}
		rest.erase(0, rest.find_first_not_of('/', slash));
		if (name == "." && !is_last)
			continue;
		if (name == "..") {
			if (trail->size() == 1)
				return -EXDEV;
			trail->pop_back();
			continue;
		}
		const int opened =
			or_errno(openat(trail->back().get(), name.c_str(), (is_last ? kReadFlags : kFolderFlags) | O_NOFOLLOW));
		if (is_last || opened < 0)
			return opened;
		trail->emplace_back(opened);
	}
}

int open_by_kernel(int root, const std::string &name)
{
	open_how how{};
	how.flags = kReadFlags;
	how.resolve = RESOLVE_BENEATH | RESOLVE_NO_MAGICLINKS;
	return or_errno(syscall(SYS_openat2, root, name.c_str(), &how, sizeof(how)));
}

int open_in(const std::string &folder, const std::string &name, Lookup lookup)
{
	if (name.empty() || name.find('\0') != std::string::npos)
		return -ENOENT;
	const int root = or_errno(open(folder.c_str(), kFolderFlags));
	if (root < 0)
		return root;
	Trail trail;
	trail.emplace_back(root);
	const int opened = lookup == Lookup::kByKernel ? open_by_kernel(root, name) : -ENOSYS;
	/* EPERM comes from seccomp, and EAGAIN from a rename anywhere during a lookup of "..". */
	if (opened == -ENOSYS || opened == -EPERM || opened == -EAGAIN)
		return open_step_by_step(&trail, name);
	return opened;
}

FoundFile not_opened(int error)
{
	if (error == EMFILE || error == ENFILE || error == ENOMEM || error == EIO) {
		errno = error;
		throw system_failure("open", "a file");
	}
	if (error == EXDEV)
		return {.problem = "it is outside of the folder, or behind an absolute link"};
	return {.problem = std::generic_category().message(error)};
}

/* The time of the last change is one that no archive or copy can preserve. */
std::string file_version(const struct stat &status)
{
	return std::to_string(status.st_size) + "-" + std::to_string(status.st_ctim.tv_sec) + "-" +
		   std::to_string(status.st_ctim.tv_nsec) + "-" + std::to_string(status.st_ino);
}

} /* namespace */

FoundFile open_beneath(const std::string &folder, const std::string &name, Lookup lookup)
{
	const int descriptor = open_in(folder, name, lookup);
	if (descriptor < 0)
		return not_opened(-descriptor);
	struct stat status = {};
	const bool is_regular = fstat(descriptor, &status) == 0 && S_ISREG(status.st_mode);
	auto file = std::make_shared<File>(descriptor, name, static_cast<uint64_t>(status.st_size));
	if (!is_regular)
		return {.problem = "it is not a regular file"};
	return {.file = std::move(file), .version = file_version(status)};
}

} /* namespace vecext::files */
