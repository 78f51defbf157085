/*
 * wal_files.h: the write-ahead log of the embedded server, as a user of disk space.
 *
 * A table that cannot grow fails one statement, but a log that cannot grow ends the server.
 */
#pragma once

#include <cstdint>
#include <string>

namespace vecext::postgres {

inline constexpr uint64_t kMostWalMegabytes = 4096;

/* For initdb. The log needs several segments, and the usual ones would take half of a tiny disk. */
uint64_t wal_segment_megabytes(uint64_t disk_bytes);

class WalFiles {
public:
	explicit WalFiles(const std::string &data) : folder_(data + "/pg_wal") {}

	uint64_t bytes() const;

	/* The max_wal_size that suits the free space. It stays `current` through small changes. */
	uint64_t fitting_megabytes(uint64_t current = kMostWalMegabytes) const;

	/* New segments are sparse. With their space allocated, writes to them succeed on a full disk. */
	void allocate() const;

private:
	std::string folder_;
};

} /* namespace vecext::postgres */
