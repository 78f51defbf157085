/*
 * wal_brake.cpp: see wal_brake.h.
 */
#include "postgres/wal_brake.h"

#include <fcntl.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>
#include <utility>

#include "postgres/connection.h"
#include "postgres/disk_room.h"
#include "postgres/server_processes.h"
#include "vecext/session_pause.h"

namespace vecext::postgres {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds kBetweenSignals{2};

constexpr char kLaterCheckpoint[] = "SELECT pg_sleep(0.02); CHECKPOINT";
constexpr char kCancelStatements[] = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE state = 'active' "
									 "AND backend_type <> 'walsender' AND pid <> pg_backend_pid()";

/* A length of 0 has no end. The lock belongs to the descriptor, since other threads open and close that folder. */
int lock_range(const files::Directory &folder, short type, off_t start, off_t length)
{
	struct flock lock = {};
	lock.l_type = type;
	lock.l_start = start;
	lock.l_len = length;
	return fcntl(folder.get(), F_OFD_SETLK, &lock);
}

template <class Talk> bool is_answered(const Talk &talk)
{
	try {
		talk();
		return true;
	} catch (const std::exception &error) {
		spdlog::debug("the brake on the WAL got no answer from PostgreSQL: {}", error.what());
		return false;
	}
}

} /* namespace */

WalBrake::WalBrake(EmbeddedServer &server, std::string conninfo, std::string data, const std::atomic<bool> &stopping)
	: server_(server), conninfo_(std::move(conninfo) + " application_name=" + kUnpausedApplication),
	  data_(std::move(data)), stopping_(stopping), wal_(data_), folder_(data_ + "/" + kPauseFolder),
	  unwatched_bytes_(wal_.unwatched_bytes())
{
}

WalBrake::~WalBrake() = default;

void WalBrake::rest()
{
	least_wal_ = UINT64_MAX;
	connection_.reset();
	wal_.forget_segments();
	server_.keep_wal(KeptWal::kAll);
}

/* It goes by growth, because a log that cannot be shortened must not pause sessions that only read. */
void WalBrake::look(const DiskSpace &disk)
{
	grant_room();
	if (disk.free >= 2 * disk.headroom())
		return rest();
	if (Clock::now() >= next_connecting_ && !connect())
		next_connecting_ = Clock::now() + 3s;
	wal_.empty_removed_segments();
	const uint64_t wal = wal_.bytes();
	least_wal_ = disk.free < disk.headroom() ? std::min(least_wal_, wal) : wal;
	if (wal - least_wal_ <= std::min(disk.headroom() / 8, disk.free / 4))
		return;
	files::checked(lock_range(folder_, F_RDLCK, 0, 0), "lock", kPauseFolder);
	pause_sessions();
	if (connect())
		shorten_log();
	least_wal_ = wal_.bytes();
	grant_room();
}

/* Until the next look, sessions may take a quarter of what is free. They begin no segment that may not fit. With so
 * little room, each segment needs a look, which releases the reserve. The log may have a disk of its own. */
void WalBrake::grant_room()
{
	const uint64_t free = DiskSpace::at(data_ + "/" + kPauseFolder).free;
	const auto floor = static_cast<off_t>(std::clamp(unwatched_bytes_, free / 4 * 3, free / 16 * 15));
	lock_range(folder_, F_RDLCK, 0, floor);
	lock_range(folder_, F_UNLCK, floor, 0);
}

void WalBrake::shorten_log()
{
	if (!run_while_paused("CHECKPOINT") || !stays_in_the_way(500ms))
		return;
	server_.keep_wal(KeptWal::kForSlots);
	if (!stays_in_the_way(4500ms))
		return;
	spdlog::warn("the disk is full, so stalled replication slots lose their WAL");
	server_.keep_wal(KeptWal::kNone);
	const bool stays = stays_in_the_way(500ms);
	server_.keep_wal(KeptWal::kForSlots);
	if (!stays)
		return;
	spdlog::warn("the disk is full and the WAL cannot be removed, so statements are cancelled; check archive_command, "
				 "and whether ALTER SYSTEM has set wal_keep_size or max_slot_wal_keep_size");
	note_disk_shortage();
	run_while_paused(kCancelStatements);
}

/* Repeats the checkpoint until the log has not shrunk for so long. It is also false after a failure. */
bool WalBrake::stays_in_the_way(std::chrono::milliseconds patience)
{
	uint64_t least = wal_.bytes();
	for (auto end = Clock::now() + patience; is_log_in_the_way();) {
		if (Clock::now() >= end)
			return true;
		if (!run_while_paused(kLaterCheckpoint))
			break;
		if (const uint64_t wal = wal_.bytes(); wal < least) {
			least = wal;
			end = Clock::now() + patience;
		}
	}
	return false;
}

/* A checkpoint leaves at most the limit and a segment or two. */
bool WalBrake::is_log_in_the_way() const
{
	const DiskSpace disk = DiskSpace::at(data_);
	return disk.free < disk.headroom() / 2 && wal_.bytes() > (server_.max_wal_megabytes() << 20) * 3 / 2;
}

bool WalBrake::connect()
{
	return connection_ ||
		   is_answered([&] { connection_ = std::make_unique<Connection>(conninfo_, Clock::now() + 2s, &stopping_); });
}

void WalBrake::pause_sessions() const
{
	const pid_t server = server_.process();
	for (const pid_t process : server > 0 ? children_of(server) : std::set<pid_t>())
		kill(process, kPauseSignal);
	make_disk_room();
}

/* New sessions need the signal too. False if the statement failed. */
bool WalBrake::run_while_paused(const char *sql)
{
	const auto run = [&] { return is_answered([&] { connection_->command(sql, Clock::now() + 30s); }); };
	std::future<bool> done = std::async(std::launch::async, run);
	while (done.wait_for(kBetweenSignals) != std::future_status::ready)
		pause_sessions();
	wal_.empty_removed_segments();
	if (!done.get())
		connection_.reset();
	return connection_ && !stopping_;
}

} /* namespace vecext::postgres */
