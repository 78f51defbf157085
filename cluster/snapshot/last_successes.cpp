/*
 * last_successes.cpp: see last_successes.h. Each line has a time and a quoted name.
 */
#include "snapshot/last_successes.h"

#include <spdlog/spdlog.h>

#include <cstdio>
#include <fstream>
#include <iomanip>

namespace vecext::snapshot {

namespace {

constexpr char kSuccessFile[] = "/.snapshot_times";

} /* namespace */

SuccessTimes read_success_times(const std::string &storage_path)
{
	SuccessTimes times;
	std::ifstream file(storage_path + kSuccessFile);
	int64_t time = 0;
	for (std::string name; file >> time >> std::quoted(name);)
		times[name] = time;
	return times;
}

void write_success_times(const std::string &storage_path, const SuccessTimes &times)
{
	const std::string path = storage_path + kSuccessFile, next = path + ".new";
	std::ofstream file(next);
	for (const auto &entry : times)
		file << entry.second << ' ' << std::quoted(entry.first) << '\n';
	file.close();
	if (!file || std::rename(next.c_str(), path.c_str()) != 0)
		spdlog::warn("{} cannot be written, so a restart forgets the time of the last snapshot", path);
}

} /* namespace vecext::snapshot */
