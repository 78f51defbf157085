/*
 * disk_reserve.h: a file that holds disk space back, and gives it up when the disk is full.
 *
 * PostgreSQL cannot start, delete or even read for long without writing a little. The file stays
 * when the process ends, because a disk can also fill between two starts. Not for several threads.
 * There is no reserve if the file PATH.off exists at the start.
 */
#pragma once

#include <cstdint>
#include <string>

namespace vecext::postgres {

struct DiskSpace {
	uint64_t total = 0, free = 0; /* both 0 if the file system does not tell */

	static DiskSpace at(const std::string &path);

	/* What new data must leave free, for deletions and their write-ahead log. */
	uint64_t headroom() const;
};

class DiskReserve {
public:
	explicit DiskReserve(std::string path);

	uint64_t size() const { return size_; } /* when it is whole */
	uint64_t held() const { return held_; }

	/* It is needed with less free space than a quarter of its size, or than these bytes. */
	void keep_free(uint64_t bytes) { kept_free_ = bytes; }
	bool is_needed(const DiskSpace &disk) const;

	/* Gives up half, so that something is left if another program takes that space too. */
	void release();

	/* Takes as much as the disk can spare. Throws std::system_error. */
	void refill(const DiskSpace &disk);

private:
	const std::string path_;
	uint64_t held_, size_, kept_free_ = 0;
};

} /* namespace vecext::postgres */
