/*
 * files.h: the files of built/, which files.S puts into the binary.
 */
#pragma once

#include <span>
#include <string_view>

namespace vecext::dashboard {

struct EmbeddedFile {
	const char *name;
	const char *begin, *end;

	std::string_view gzipped() const { return {begin, end}; }
};

extern "C" const EmbeddedFile vecext_dashboard_files[];
extern "C" const size_t vecext_dashboard_file_count;

inline std::span<const EmbeddedFile> embedded_files()
{
	return {vecext_dashboard_files, vecext_dashboard_file_count};
}

} /* namespace vecext::dashboard */
