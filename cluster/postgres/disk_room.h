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

#include "base/scheduling/adds_rows.h"
#include "postgres/disk_reserve.h"

namespace vecext::postgres {

/* What one or more updates do to the disk. */
struct Growth {
	uint64_t bytes = 0;     /* of new data, as far as they are known in advance */
	bool adds_rows = false; /* or versions of rows; only a deletion of points adds none */

	Growth &operator+=(const Growth &other) { return *this = {bytes + other.bytes, adds_rows || other.adds_rows}; }
};

/* Room for new data with their log and indexes, which others cannot claim meanwhile. A claim of 0 bytes is never
 * refused, and may draw on the reserve.
 *
 * It lives on the stack of the thread that sends the statements. If they add rows, the guard cancels them
 * before the disk is full. They then throw kInsufficientStorage. */
class RoomClaim {
public:
	RoomClaim(uint64_t collection, Growth growth); /* throws kInsufficientStorage */
	~RoomClaim();

	RoomClaim(const RoomClaim &) = delete;
	RoomClaim &operator=(const RoomClaim &) = delete;

private:
	const uint64_t bytes_;
	const scheduling::AddsRows adds_rows_;
};

/* The new data in one step of a long write, so that its steps can use all room. It is 0 without a guard. */
uint64_t fitting_step_bytes(uint64_t collection);

/* The pool names each backend that it lends to a thread which adds rows. No cancel arrives after the second call. */
void begin_growth(int backend);
void end_growth(int backend);

bool is_disk_guarded();
DiskSpace guarded_disk(); /* all 0 without a guard */

/* Whether so little is left, without the reserve, that even a vacuum must stop. */
bool lacks_room_to_vacuum();

/* Whether new files are refused. require_disk_room() then throws kInsufficientStorage. */
bool is_disk_full();
void require_disk_room();

/* The same for new rows, which can also take the room of deleted ones. A RoomClaim gets only its own collection's. */
bool lacks_room_for_rows();
void require_room_for_rows();

/* That room in all collections. It is 0 unless the disk is almost full, or its files take more than the quota. */
uint64_t reusable_disk_bytes();
void set_disk_quota(uint8_t percent); /* at most 100, which means none */

/* Before work that must succeed on a full disk. It draws on the reserve if that is needed. */
void make_disk_room();

/* When PostgreSQL reports that it found no space. */
void note_disk_shortage();

/* Whether PostgreSQL found no space within this time, or statements were cancelled to prevent that. */
bool had_disk_shortage(std::chrono::seconds within);

/* The guard's thread calls `retry` once, when there is clearly more room than now. */
void when_disk_room_grows(std::function<void()> retry);

} /* namespace vecext::postgres */
