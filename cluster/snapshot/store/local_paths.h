/*
 * local_paths.h: keeps paths that clients name inside the folder of snapshots.
 */
#pragma once

#include <algorithm>
#include <filesystem>
#include <string>

namespace vecext::snapshot {

/* Whether the file exists below the directory, with all links and ".." resolved. */
inline bool lies_inside(const std::string &file, const std::string &directory)
{
	std::error_code file_error, directory_error;
	const std::filesystem::path inner = std::filesystem::canonical(file, file_error);
	const std::filesystem::path outer = std::filesystem::canonical(directory, directory_error);
	return !file_error && !directory_error &&
		   std::mismatch(outer.begin(), outer.end(), inner.begin(), inner.end()).first == outer.end();
}

} /* namespace vecext::snapshot */
