/*
 * disk_room.h: what writers ask the guard of the disk (disk_guard.h). Safe to use from many threads.
 *
 * A process has at most one embedded server, and so at most one guard. Without one, as with an
 * external server, nothing is refused.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include "postgres/disk_reserve.h"

namespace vecext::postgres {

/* Room for `bytes` of new data with their log and indexes, which others cannot claim meanwhile.
 * An update that adds nothing claims 0 bytes. It is never refused, and may draw on the reserve. */
class RoomClaim {
public:
	explicit RoomClaim(uint64_t bytes); /* throws kInsufficientStorage */
	~RoomClaim();

	RoomClaim(const RoomClaim &) = delete;
	RoomClaim &operator=(const RoomClaim &) = delete;

private:
	const uint64_t bytes_;
};

bool is_disk_guarded();
DiskSpace guarded_disk(); /* all 0 without a guard */

/* Whether new data is refused. require_disk_room() then throws kInsufficientStorage. */
bool is_disk_full();
void require_disk_room();

/* Before work that must succeed on a full disk. It draws on the reserve if that is needed. */
void make_disk_room();

/* When PostgreSQL reports that it found no space. */
void note_disk_shortage();

/* Whether PostgreSQL found no space within this time, or statements were cancelled to prevent that. */
bool had_disk_shortage(std::chrono::seconds within);

/* The guard's thread calls `retry` once, when there is clearly more room than now. */
void when_disk_room_grows(std::function<void()> retry);

} /* namespace vecext::postgres */
