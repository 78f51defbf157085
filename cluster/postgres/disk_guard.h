/*
 * disk_guard.h: keeps the embedded server alive while its disk fills. As the free space shrinks:
 *
 *  1. The write-ahead log gets a lower limit (wal_files.h).
 *  2. New data is refused, so that the headroom stays free (disk_room.h). A collection may still fill the room
 *     that its deleted points have left (reusable_space.h).
 *  3. Statements that still add data are cancelled. Their size was not known when they began.
 *  4. Sessions are paused while a growing log is shortened (wal_brake.h).
 *  5. The reserve is given up (disk_reserve.h).
 *
 * On any disk, it has a long log removed when writes pause.
 */
#pragma once

#include <atomic>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "base/scheduling/periodic_task.h"
#include "logging/failures.h"
#include "model/deadline.h"
#include "postgres/disk_reserve.h"
#include "postgres/embedded_server.h"
#include "postgres/reusable_space.h"
#include "postgres/wal_brake.h"

namespace vecext::postgres {

class Connection;

class DiskGuard {
public:
	/* Makes room for a start. It must outlive all threads that use disk_room.h. */
	explicit DiskGuard(std::string storage);
	~DiskGuard();

	DiskGuard(const DiskGuard &) = delete;
	DiskGuard &operator=(const DiskGuard &) = delete;

	/* Starts the thread that takes steps 1 and 3 to 5. It uses the server until stop(). */
	void watch(EmbeddedServer &server, std::string conninfo);
	void stop();

	/* See disk_room.h. */
	void claim(uint64_t bytes, uint64_t reusable);
	uint64_t fitting_step(uint64_t reusable);
	ReusableSpace &reusable() { return reusable_; }
	void set_quota(uint8_t percent);
	void end_claim(uint64_t bytes) { claimed_ -= bytes; }
	void begin_growth(int backend);
	void end_growth(int backend);
	DiskSpace space() const { return DiskSpace::at(storage_); }
	bool is_full(uint64_t reusable = 0);
	bool lacks_room_to_vacuum();
	void make_room();
	void note_shortage() { last_shortage_ = std::chrono::steady_clock::now(); }
	bool had_shortage(std::chrono::seconds within) const;
	void when_room_grows(std::function<void()> retry);

private:
	using Time = std::chrono::steady_clock::time_point;

	/* With mutex_ held. */
	uint64_t room_of(const DiskSpace &disk) const;
	uint64_t room_for(const DiskSpace &disk, uint64_t bytes, uint64_t reusable) const;
	uint64_t needed_room(const DiskSpace &disk, uint64_t bytes);

	bool is_short(uint64_t reusable);
	void step();
	void look(const DiskSpace &disk);
	void cancel_growth(const DiskSpace &disk);
	void draw_on_reserve(const DiskSpace &disk);
	void refill_reserve(const DiskSpace &disk);
	void tend_wal(const DiskSpace &disk);
	void run_retries(const DiskSpace &disk);
	using Work = std::function<void(Connection &, model::Deadline)>;
	bool send(Work work);

	const std::string storage_;
	const WalFiles wal_;
	std::atomic<bool> has_plenty_ = false; /* so much at the last look that writers need not measure */
	std::atomic<uint64_t> claimed_ = 0;
	std::atomic<uint8_t> quota_percent_ = 100;
	std::atomic<Time> last_shortage_ = Time::min();

	std::mutex mutex_;
	DiskReserve reserve_;
	bool is_full_ = false;
	std::multimap<uint64_t, std::function<void()>> retries_; /* by the room, with the log, that they wait for */

	std::mutex growing_mutex_; /* held during a cancel */
	std::set<int> growing_;

	/* The thread's own. */
	EmbeddedServer *server_ = nullptr;
	std::string conninfo_;
	uint64_t most_free_ = 0; /* since the last cancellation */
	uint64_t wal_when_empty_ = 0;
	std::optional<WalBrake> brake_;
	WalTrimming trimming_;
	Time empty_since_ = Time::max(), next_tending_{}, next_checkpoint_{};
	Time next_refill_{}; /* Time::max() while there is no room for it */
	logging::Chore refilling_{"reserving disk space"};
	std::future<void> sending_;
	ReusableSpace reusable_;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::postgres */
