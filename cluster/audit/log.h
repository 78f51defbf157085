/*
 * log.h: writes the audit log, one JSON object a line. Safe to use from many threads.
 *
 * An entry is with the kernel when append() returns, but not yet on disk. Each entry opens the
 * file anew, so an operator may move or delete files at any time.
 */
#pragma once

#include <mutex>

#include "base/files/descriptor.h"
#include "config/settings.h"
#include "model/json_writer.h"

namespace vecext::audit {

class Log {
public:
	/* `peer` is 0 on a single node. Throws std::runtime_error if the file cannot be opened. */
	Log(config::AuditSettings settings, uint64_t peer);

	const config::AuditSettings &settings() const { return settings_; }

	/* Ends the open object with the peer and the time. A failure loses the entry, and the server's log says so. */
	void append(model::JsonWriter entry);

private:
	files::Descriptor open(const std::string &timestamp);
	void remove_old_files() const;
	void write(const std::string &timestamp, std::string line);

	const config::AuditSettings settings_;
	const uint64_t peer_;
	std::mutex mutex_;
	std::string path_;  /* of the last entry */
	uint64_t lost_ = 0; /* entries since the last that was written */
};

} /* namespace vecext::audit */
