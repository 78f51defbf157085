/*
 * small_file.cpp: see small_file.h.
 */
#include "base/files/small_file.h"

#include <cstdio>
#include <filesystem>

#include "base/files/descriptor.h"

namespace vecext::files {

namespace {

void write_durably(const std::string &path, std::string_view bytes, int flags, mode_t mode)
{
	const Descriptor file(checked(::open(path.c_str(), flags | O_WRONLY | O_NOFOLLOW | O_CLOEXEC, mode), "open", path));
	while (!bytes.empty())
		bytes.remove_prefix(
			checked(TEMP_FAILURE_RETRY(::write(file.get(), bytes.data(), bytes.size())), "write", path));
	checked(::fsync(file.get()), "write", path);
}

} /* namespace */

std::string read_file(const std::string &path)
{
	const Descriptor file(checked(::open(path.c_str(), O_RDONLY | O_CLOEXEC), "read", path));
	std::string bytes;
	char block[16384];
	while (const size_t got = checked(TEMP_FAILURE_RETRY(::read(file.get(), block, sizeof(block))), "read", path))
		bytes.append(block, got);
	return bytes;
}

void replace_file(const std::string &path, std::string_view bytes, mode_t mode)
{
	const std::string draft = path + ".new";
	::unlink(draft.c_str());
	write_durably(draft, bytes, O_CREAT | O_EXCL, mode);
	checked(std::rename(draft.c_str(), path.c_str()), "replace", path);
	sync_parent(path);
}

void append_to_file(const std::string &path, std::string_view bytes)
{
	write_durably(path, bytes, O_APPEND, 0);
}

void sync_parent(const std::string &path)
{
	const std::string parent = std::filesystem::absolute(path).parent_path();
	checked(::fsync(Directory(parent).get()), "write", parent);
}

} /* namespace vecext::files */
