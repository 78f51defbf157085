/*
 * wal_brake.h: keeps the write-ahead log of the embedded server from taking the last free space.
 *
 * Even a deletion or a first read can log a whole table, and PostgreSQL lets no writer wait for a checkpoint. So when the
 * log grows within the headroom, all sessions are paused (vecext/session_pause.h) for these steps:
 *
 *  1. A checkpoint removes the old segments. That is usually enough.
 *  2. With less than half of the headroom free, it is repeated while an archive or a standby catches up.
 *  3. If the log stays, wal_keep_size is 0 until the disk has room. Later, stalled slots lose their segments.
 *  4. If the log still stays, the running statements are cancelled.
 *
 * Users' statements that fill the disk with tables or temporary files stop themselves (src/guards/disk_room.h).
 *
 * For one thread.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>

#include "base/files/descriptor.h"
#include "postgres/disk_reserve.h"
#include "postgres/embedded_server.h"
#include "postgres/wal_files.h"

namespace vecext::postgres {

class Connection;

class WalBrake {
public:
	/* The references outlive it. Once `stopping` is set, it ends its steps soon. */
	WalBrake(EmbeddedServer &server, std::string conninfo, std::string data, const std::atomic<bool> &stopping);
	~WalBrake();

	/* Sessions that have used up their room wait for the next call. It returns when a pause has ended. */
	void look(const DiskSpace &disk);

private:
	using Clock = std::chrono::steady_clock;

	void rest();
	void grant_room();
	void shorten_log();
	bool stays_in_the_way(std::chrono::milliseconds patience);
	bool is_log_in_the_way() const;
	bool connect();
	void pause_sessions() const;
	bool run_while_paused(const char *sql);

	EmbeddedServer &server_;
	const std::string conninfo_, data_;
	const std::atomic<bool> &stopping_;
	WalFiles wal_;
	const files::Directory folder_; /* it holds the lock */
	const uint64_t unwatched_bytes_;
	uint64_t least_wal_ = UINT64_MAX;        /* since the headroom was last free, or the last pause */
	std::unique_ptr<Connection> connection_; /* opened early, since sessions may take the last connections */
	Clock::time_point next_connecting_{};
};

} /* namespace vecext::postgres */
