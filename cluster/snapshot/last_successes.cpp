/*
 * last_successes.cpp: see last_successes.h. Each line has a time and a number.
 */
#include "snapshot/last_successes.h"

#include <spdlog/spdlog.h>

#include <fstream>

#include "base/files/small_file.h"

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
	const std::string path = storage_path + kSuccessFile;
	std::string lines;
	for (const auto &entry : times)
		lines += fmt::format("{} {}\n", entry.second, entry.first);
	try {
		files::replace_file(path, lines);
	} catch (const std::system_error &error) {
		spdlog::warn("{} cannot be written, so a restart forgets the time of the last snapshot: {}", path,
					 error.code().message());
	}
}

} /* namespace vecext::snapshot */
