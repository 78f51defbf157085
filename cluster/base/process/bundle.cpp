/*
 * bundle.cpp: see bundle.h. cluster/packaging/wheel/bundle.py makes the tree.
 */
#include "base/process/bundle.h"

#include <filesystem>

namespace vecext::process {

std::string bundle_directory()
{
	std::error_code error;
	const std::filesystem::path top =
		std::filesystem::read_symlink("/proc/self/exe", error).parent_path().parent_path();
	return !error && std::filesystem::is_directory(top / "lib/vecext", error) ? top.string() : std::string();
}

} /* namespace vecext::process */
