/*
 * log_files.cpp: see log_files.h.
 */
#include "audit/log_files.h"

#include <algorithm>
#include <filesystem>

#include "model/text.h"
#include "vecext/filter/datetime.h"

namespace vecext::audit {

namespace {

constexpr std::string_view kFilePrefix = "audit.";
constexpr size_t kDateLength = 10, kHourLength = 2;
constexpr int64_t kHourMicros = 3'600'000'000;

std::optional<LogFile> file_at(const std::filesystem::path &path)
{
	const std::string stem = path.stem();
	int64_t day = 0;
	if (path.extension() != ".log" || !stem.starts_with(kFilePrefix) ||
		stem.size() < kFilePrefix.size() + kDateLength ||
		!filter::read_datetime(stem.substr(kFilePrefix.size(), kDateLength), &day))
		return std::nullopt;
	const std::string rest = stem.substr(kFilePrefix.size() + kDateLength);
	if (rest.empty())
		return LogFile{path, day, day + 24 * kHourMicros};
	const auto hour = model::parse_number<uint8_t>(rest.substr(1));
	if (rest[0] != '-' || rest.size() != 1 + kHourLength || !hour)
		return std::nullopt;
	return LogFile{path, day + *hour * kHourMicros, day + (*hour + 1) * kHourMicros};
}

} /* namespace */

std::string path_for(const config::AuditSettings &settings, const std::string &timestamp)
{
	std::string name = std::string(kFilePrefix).append(timestamp, 0, kDateLength);
	if (settings.is_hourly)
		name.append("-").append(timestamp, kDateLength + 1, kHourLength);
	return std::filesystem::path(settings.dir) / name.append(".log");
}

std::vector<LogFile> list_files(const std::string &directory)
{
	std::vector<LogFile> found;
	std::error_code gone;
	for (const auto &entry : std::filesystem::directory_iterator(directory, gone))
		if (std::optional<LogFile> file = file_at(entry.path()))
			found.push_back(*std::move(file));
	std::ranges::sort(found, std::greater(), &LogFile::from);
	return found;
}

uint64_t bytes_of_files(const std::string &directory)
{
	uint64_t bytes = 0;
	for (const LogFile &file : list_files(directory)) {
		std::error_code gone;
		const uint64_t size = std::filesystem::file_size(file.path, gone);
		bytes += gone ? 0 : size;
	}
	return bytes;
}

} /* namespace vecext::audit */
