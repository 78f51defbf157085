/*
 * disk_guard.cpp: see disk_guard.h and disk_room.h.
 */
#include "postgres/disk_guard.h"

#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "model/error.h"
#include "postgres/connection.h"
#include "postgres/disk_room.h"

namespace vecext::postgres {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr std::chrono::milliseconds kShortestDiskPause{2}, kLongestDiskPause{1000};
constexpr std::chrono::seconds kRefillDelay{3};
constexpr uint64_t kPlentyBytes = uint64_t{8} << 30;
constexpr uint64_t kFastestBytesPerMillisecond = 8 << 20;
constexpr uint64_t kCopiesOfData = 3; /* the table, an index and the log */
constexpr char kDataFolder[] = "/postgres/data";

/* Index builds, loads of snapshots, and the backends that the pool has named. */
constexpr char kCancelGrowth[] =
	"SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' "
	"AND (pid IN (SELECT pid FROM pg_stat_progress_create_index UNION ALL "
	"SELECT pid FROM pg_stat_progress_copy WHERE command = 'COPY FROM') "
	"OR pid = ANY ('{{{}}}'))";

DiskGuard *the_guard = nullptr;

/* A checkpoint goes on after its statement's deadline. */
void checkpoint(Connection &connection, Deadline deadline)
{
	connection.command("CHECKPOINT", deadline);
}

} /* namespace */

DiskGuard::DiskGuard(std::string storage)
	: storage_(std::move(storage)), wal_(storage_ + kDataFolder), reserve_(storage_ + "/.reserve")
{
	if (DiskSpace::at(storage_).free <= reserve_.size())
		next_refill_ = Time::max();
	make_room();
	the_guard = this;
}

DiskGuard::~DiskGuard()
{
	stop();
	the_guard = nullptr;
}

void DiskGuard::watch(EmbeddedServer &server, std::string conninfo)
{
	server_ = &server;
	conninfo_ = std::move(conninfo);
	{
		const std::lock_guard lock(mutex_);
		reserve_.keep_free(wal_.unwatched_bytes());
	}
	brake_.emplace(server, conninfo_, storage_ + kDataFolder, task_.stopping());
	task_.start({"disk guard", kLongestDiskPause}, [this] { step(); });
	task_.wake();
	reusable_.start(conninfo_, [this](uint64_t reusable) { return is_short(reusable); });
}

void DiskGuard::stop()
{
	reusable_.stop();
	task_.stop();
	sending_ = {};
	brake_.reset();
	has_plenty_ = false;
}

/* ---- writers ---- */

/* Space that the reserve has given up is not for new data. */
uint64_t DiskGuard::room_of(const DiskSpace &disk) const
{
	return disk.free - std::min(disk.free, reserve_.size() - reserve_.held());
}

/* The log of a write needs the file system, wherever its rows go. */
uint64_t DiskGuard::room_for(const DiskSpace &disk, uint64_t bytes, uint64_t reusable) const
{
	const uint64_t room = room_of(disk);
	return room >= disk.headroom() / 2 + bytes / kCopiesOfData ? room + reusable : room;
}

/* After a refusal near the limit, writes need a margin. Otherwise each checkpoint would let a few in. */
uint64_t DiskGuard::needed_room(const DiskSpace &disk, uint64_t bytes)
{
	if (disk.total == 0)
		return 0;
	const uint64_t room = room_of(disk), least = disk.headroom() + bytes, with_margin = disk.headroom() / 4 * 5;
	const bool was_full = std::exchange(is_full_, room < with_margin && (is_full_ || room < least));
	if (is_full_ && !was_full)
		spdlog::warn("the disk of {} is almost full; new data is refused", storage_);
	else if (was_full && !is_full_)
		spdlog::info("the disk of {} has room again", storage_);
	return is_full_ ? std::max(least, with_margin) : least;
}

void DiskGuard::claim(uint64_t bytes, uint64_t reusable)
{
	if (has_plenty_) {
		claimed_ += bytes;
		return;
	}
	const std::lock_guard lock(mutex_);
	const DiskSpace disk = DiskSpace::at(storage_);
	const uint64_t claims = bytes > 0 ? claimed_ + bytes : 0;
	const uint64_t room = room_for(disk, claims, reusable), needed = needed_room(disk, claims);
	if (room < needed)
		throw model::Error(
			model::ErrorKind::kInsufficientStorage,
			fmt::format("The disk is almost full: {} MB are available, but this request needs {} MB, "
						"including room for deletions and recovery. Help: Delete points of this collection, "
						"delete collections or snapshots, or enlarge the disk.",
						room >> 20, ((needed - 1) >> 20) + 1));
	claimed_ += bytes;
}

/* Several steps may be on their way, of this write and of others. */
uint64_t DiskGuard::fitting_step(uint64_t reusable)
{
	constexpr uint64_t kSteps = 4, kLeastStep = 64 << 10;
	const std::lock_guard lock(mutex_);
	const DiskSpace disk = DiskSpace::at(storage_);
	const auto beyond = [](uint64_t room, uint64_t kept) { return room - std::min(room, kept); };
	const uint64_t for_log = beyond(room_of(disk), disk.headroom() / 2);
	const uint64_t for_all = beyond(room_of(disk) + reusable, disk.headroom()) / kCopiesOfData;
	return disk.total > 0 ? std::max(std::min(for_log, for_all) / kSteps, kLeastStep) : 0;
}

void DiskGuard::begin_growth(int backend)
{
	const std::lock_guard lock(growing_mutex_);
	growing_.insert(backend);
}

void DiskGuard::end_growth(int backend)
{
	const std::lock_guard lock(growing_mutex_);
	growing_.erase(backend);
}

bool DiskGuard::is_full(uint64_t reusable)
{
	if (has_plenty_)
		return false;
	const std::lock_guard lock(mutex_);
	const DiskSpace disk = DiskSpace::at(storage_);
	return room_for(disk, 0, reusable) < needed_room(disk, 0);
}

/* A vacuum writes a log before it frees anything, and indexes may grow. The brake keeps that log short. */
bool DiskGuard::lacks_room_to_vacuum()
{
	const std::lock_guard lock(mutex_);
	const DiskSpace disk = DiskSpace::at(storage_);
	return disk.total > 0 && room_of(disk) < disk.headroom() / 8;
}

void DiskGuard::set_quota(uint8_t percent)
{
	quota_percent_ = percent;
	reusable_.wake();
}

/* Large updates are refused before the disk counts as full. */
bool DiskGuard::is_short(uint64_t reusable)
{
	const std::lock_guard lock(mutex_);
	const DiskSpace disk = DiskSpace::at(storage_);
	return disk.total > 0 && (room_of(disk) + reusable < 2 * disk.headroom() ||
							  disk.free + reusable < disk.total / 100 * (100 - quota_percent_));
}

void DiskGuard::make_room()
{
	if (has_plenty_)
		return;
	const std::lock_guard lock(mutex_);
	if (reserve_.is_needed(DiskSpace::at(storage_)))
		reserve_.release();
}

bool DiskGuard::had_shortage(std::chrono::seconds within) const
{
	return last_shortage_.load() > steady_clock::now() - within;
}

/* The log counts as room. It shrinks after each failed attempt, which must not cause the next. */
void DiskGuard::when_room_grows(std::function<void()> retry)
{
	const std::lock_guard lock(mutex_);
	const DiskSpace disk = DiskSpace::at(storage_);
	retries_.emplace(std::max(room_of(disk), disk.headroom()) + disk.headroom() / 2 + wal_.bytes(), std::move(retry));
}

/* ---- the thread ---- */

/* It looks again before the fastest writer can have taken half of what is free. */
void DiskGuard::step()
{
	const DiskSpace disk = DiskSpace::at(storage_);
	if (disk.total == 0)
		return;
	const std::chrono::milliseconds pause(disk.free / 2 / kFastestBytesPerMillisecond);
	task_.set_next_pause(std::clamp(pause, kShortestDiskPause, kLongestDiskPause));
	look(disk);
}

void DiskGuard::look(const DiskSpace &disk)
{
	has_plenty_ = disk.free >= kPlentyBytes && !is_full();
	draw_on_reserve(disk);
	cancel_growth(disk);
	brake_->look(disk);
	if (steady_clock::now() < next_tending_)
		return;
	next_tending_ = steady_clock::now() + 100ms;
	refilling_.attempt([&] { refill_reserve(disk); });
	run_retries(DiskSpace::at(storage_));
	tend_wal(disk);
}

/* Only while the space shrinks. On a disk that stays full, payloads and vectors can be deleted. */
void DiskGuard::cancel_growth(const DiskSpace &disk)
{
	const uint64_t step = disk.headroom() / 8;
	most_free_ = std::max(most_free_, disk.free);
	if (disk.free >= 6 * step || disk.free + step > most_free_)
		return;
	note_shortage();
	const auto cancel = [this](Connection &connection, Deadline deadline) {
		const std::lock_guard lock(growing_mutex_);
		connection.command(fmt::format(kCancelGrowth, fmt::join(growing_, ",")), deadline);
	};
	if (send(cancel))
		most_free_ = disk.free;
}

/* Another program that is filling the disk would take the space at once. So it gets time to fail,
 * unless our own log grows. The last quarter is kept for make_room(). */
void DiskGuard::draw_on_reserve(const DiskSpace &disk)
{
	const std::lock_guard lock(mutex_);
	if (!reserve_.is_needed(disk) || reserve_.held() <= reserve_.size() / 4) {
		empty_since_ = Time::max();
	} else if (empty_since_ == Time::max()) {
		empty_since_ = steady_clock::now();
		wal_when_empty_ = wal_.bytes();
	} else if (steady_clock::now() - empty_since_ > 100ms || wal_.bytes() > wal_when_empty_) {
		reserve_.release();
		empty_since_ = Time::max();
	}
}

/* After a shortage, space must stay free for a while. A starting etcd frees the 64 MB of its log and allocates them
 * again. A refill in between would take the room that was released for the start. */
void DiskGuard::refill_reserve(const DiskSpace &disk)
{
	const std::lock_guard lock(mutex_);
	const bool has_room = disk.free > reserve_.size();
	next_refill_ = has_room ? std::min(next_refill_, steady_clock::now() + kRefillDelay) : Time::max();
	/* Without room, refill() only notices a deleted file. */
	if (!has_room || steady_clock::now() >= next_refill_)
		reserve_.refill(disk);
}

/* Only a checkpoint removes segments, and none comes soon while writes pause or are refused. */
void DiskGuard::tend_wal(const DiskSpace &disk)
{
	if (!has_plenty_)
		wal_.allocate();
	const uint64_t limit = server_->fit_wal_to_disk() << 20;
	const bool can_checkpoint = disk.free > (1 << 20) && steady_clock::now() >= next_checkpoint_;
	if (is_full() && can_checkpoint && wal_.bytes() > 2 * limit && send(checkpoint))
		next_checkpoint_ = steady_clock::now() + 10s;
	else if (can_checkpoint &&
			 trimming_.is_due(steady_clock::now(), wal_.bytes(), [&] { return wal_.table_bytes(); }) &&
			 send(checkpoint))
		trimming_.note_checkpoint();
}

void DiskGuard::run_retries(const DiskSpace &disk)
{
	std::unique_lock lock(mutex_);
	if (retries_.empty() || is_full_ || retries_.begin()->first > room_of(disk) + wal_.bytes())
		return;
	const auto due = retries_.extract(retries_.begin());
	lock.unlock();
	due.mapped()();
}

/* In another thread, since the server may be slow now. False while the last statement runs. */
bool DiskGuard::send(Work work)
{
	if (sending_.valid() && sending_.wait_for(0s) != std::future_status::ready)
		return false;
	sending_ = std::async(std::launch::async, [this, work = std::move(work)] {
		try {
			const Deadline deadline = steady_clock::now() + 2s;
			Connection connection(conninfo_, deadline);
			work(connection, deadline);
		} catch (const std::exception &error) {
			spdlog::debug("the guard of the disk got no answer from PostgreSQL: {}", error.what());
		}
	});
	return true;
}

/* ---- disk_room.h ---- */

RoomClaim::RoomClaim(uint64_t collection, Growth growth)
	: bytes_(kCopiesOfData * growth.bytes), adds_rows_(growth.adds_rows)
{
	if (bytes_ == 0) {
		make_disk_room();
	} else if (the_guard) {
		the_guard->claim(bytes_, the_guard->reusable().of(collection));
		the_guard->reusable().take(collection, growth.bytes + growth.bytes / 2);
	}
}

RoomClaim::~RoomClaim()
{
	if (the_guard)
		the_guard->end_claim(bytes_);
}

uint64_t fitting_step_bytes(uint64_t collection)
{
	return the_guard ? the_guard->fitting_step(the_guard->reusable().of(collection)) : 0;
}

void begin_growth(int backend)
{
	if (the_guard)
		the_guard->begin_growth(backend);
}

void end_growth(int backend)
{
	if (the_guard)
		the_guard->end_growth(backend);
}

bool is_disk_guarded()
{
	return the_guard != nullptr;
}

DiskSpace guarded_disk()
{
	return the_guard ? the_guard->space() : DiskSpace();
}

bool lacks_room_to_vacuum()
{
	return the_guard && the_guard->lacks_room_to_vacuum();
}

bool is_disk_full()
{
	return the_guard && the_guard->is_full();
}

void require_disk_room()
{
	if (the_guard)
		the_guard->claim(0, 0);
}

uint64_t reusable_disk_bytes()
{
	return the_guard ? the_guard->reusable().total() : 0;
}

bool lacks_room_for_rows()
{
	return the_guard && the_guard->is_full(reusable_disk_bytes());
}

void require_room_for_rows()
{
	if (the_guard)
		the_guard->claim(0, reusable_disk_bytes());
}

void set_disk_quota(uint8_t percent)
{
	if (the_guard)
		the_guard->set_quota(percent);
}

void make_disk_room()
{
	if (the_guard)
		the_guard->make_room();
}

void note_disk_shortage()
{
	if (the_guard)
		the_guard->note_shortage();
	make_disk_room();
}

bool had_disk_shortage(std::chrono::seconds within)
{
	return the_guard && the_guard->had_shortage(within);
}

void when_disk_room_grows(std::function<void()> retry)
{
	if (the_guard)
		the_guard->when_room_grows(std::move(retry));
}

} /* namespace vecext::postgres */
