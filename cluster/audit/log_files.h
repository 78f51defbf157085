/*
 * log_files.h: the files of the audit log, named as in Qdrant.
 *
 * audit.2026-01-02.log holds a day in UTC, and audit.2026-01-02-03.log an hour. Files with other
 * names are neither read nor removed.
 */
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "config/settings.h"

namespace vecext::audit {

struct LogFile {
	std::string path;
	int64_t from = 0, to = 0; /* microseconds since 1970; `to` is excluded */
};

/* `timestamp` is from model::iso_time(). */
std::string path_for(const config::AuditSettings &settings, const std::string &timestamp);

/* The newest first. A directory that is gone has none. */
std::vector<LogFile> list_files(const std::string &directory);

uint64_t bytes_of_files(const std::string &directory);

} /* namespace vecext::audit */
