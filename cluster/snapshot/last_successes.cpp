/*
 * last_successes.cpp: see last_successes.h. Each line has a time and a number.
 */
#include "snapshot/last_successes.h"

#include <spdlog/spdlog.h>

#include <cstdio>
#include <fstream>

namespace vecext::snapshot {

namespace {

constexpr char kSuccessFile[] = "/.snapshot_times";

} /* namespace */

SuccessTimes read_success_times(const std::string &storage_path)
{
	SuccessTimes times;
	std::ifstream file(storage_path + kSuccessFile);
	int64_t time = 0;
	for (uint64_t number = 0; file >> time >> number;)
		times[number] = time;
	return times;
}

void write_success_times(const std::string &storage_path, const SuccessTimes &times)
{
	const std::string path = storage_path + kSuccessFile, next = path + ".new";
	std::ofstream file(next);
	for (const auto &entry : times)
		file << entry.second << ' ' << entry.first << '\n';
	file.close();
	if (!file || std::rename(next.c_str(), path.c_str()) != 0)
		spdlog::warn("{} cannot be written, so a restart forgets the time of the last snapshot", path);
}

} /* namespace vecext::snapshot */
