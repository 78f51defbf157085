/*
 * wal_files.h: the write-ahead log of the embedded server, as a user of disk space.
 *
 * A table that cannot grow fails one statement, but a log that cannot grow ends the server.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "base/files/descriptor.h"

namespace vecext::postgres {

inline constexpr uint64_t kMostWalMegabytes = 4096;

/* For initdb. The log needs several segments, and the usual ones would take half of a tiny disk. */
uint64_t wal_segment_megabytes(uint64_t disk_bytes);

class WalFiles {
public:
	explicit WalFiles(const std::string &data) : folder_(data + "/pg_wal"), tables_(data + "/base") {}

	uint64_t bytes() const;
	uint64_t table_bytes() const; /* with indexes; it visits every file */
	uint64_t segment_bytes() const;

	/* What the log can still take after a session has found room: a segment, and buffers of that size. */
	uint64_t unwatched_bytes() const { return 2 * segment_bytes(); }

	/* The max_wal_size that suits the free space. It stays `current` through small changes. */
	uint64_t fitting_megabytes(uint64_t current = kMostWalMegabytes) const;

	/* New segments are sparse. With their space allocated, writes to them succeed on a full disk. */
	void allocate() const;

	/* Each session keeps the last segment that it wrote open. So a removed segment can take space for as long as that
	 * session is idle. This empties the segments that were removed since the last call. For one thread. */
	void empty_removed_segments();
	void forget_segments() { segments_.clear(); } /* call it if the next call may be far off */

private:
	std::string folder_, tables_;
	std::map<ino_t, files::Descriptor> segments_;
};

/* A long log makes a load cheap, but afterwards it only takes space. This tells when a checkpoint should remove it.
 * It looks at growth, since a replication slot or an archive may keep segments from being removed. */
class WalTrimming {
public:
	using Time = std::chrono::steady_clock::time_point;

	bool is_due(Time now, uint64_t wal_bytes, const std::function<uint64_t()> &table_bytes);
	void note_checkpoint() { least_ = at_last_write_; }

private:
	uint64_t least_ = 0; /* since the last checkpoint of ours */
	uint64_t at_last_write_ = 0, tables_ = 0;
	Time last_write_{}, next_measuring_{};
};

} /* namespace vecext::postgres */
