/*
 * seats.h: the cores on which statements and the threads that wait for them take turns.
 *
 * For a server of this machine. A thread that sends a statement sleeps while a backend
 * carries it out: on one core neither has to wake another core, which takes long where
 * the machine is a virtual one, and each finds in its caches what it left there. More
 * statements at a time than there are cores only take the caches from each other, so who
 * finds no seat waits for one. A statement that takes long, for a disk perhaps, must not
 * keep others waiting: its seat is taken over and the scheduler places it as it likes.
 * Where many take long the seats are closed for a while: those who wait need no core.
 *
 * Not locked: who uses it does that. What the system does not allow is left undone.
 */
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/scheduling/slow_turns.h"

namespace vecext::scheduling {

/* The numbers of those that this process may run on. */
std::vector<int> usable_cores();

/* The same with the threads of each physical core side by side, which Linux numbers
 * apart on many machines: halves of this share as little as can be. `folder`: where
 * Linux describes processors. */
std::vector<int> siblings_together(const std::vector<int> &cores,
								   const std::string &folder = "/sys/devices/system/cpu");

/* The process or thread `id`, 0 for the calling thread. False: the system does not
 * allow it, as for processes of other users to a container's root. */
bool keep_on(pid_t id, const std::vector<int> &cores);

class Seats {
public:
	using Time = std::chrono::steady_clock::time_point;

	struct Seat {
		size_t place;
		uint64_t turn; /* of those who sat there */
	};

	/* None: there are no seats. */
	explicit Seats(std::vector<int> cores);

	size_t size() const { return places_.size(); }

	/* Whether nobody is to take one now. */
	bool are_closed(Time now) const { return slow_.are_many(now); }

	/* The calling thread's core if it can be had, else another; none while all are
	 * taken, until next_overdue(). Those of the first half first, if these are preferred. */
	std::optional<Seat> take(Time now);
	Time next_overdue(); /* while all are taken */
	void prefer_first_half(bool preferred) { first_preferred_ = preferred; }
	void give_back(const Seat &seat);

	/* Takes those over that have been held for long. */
	void free_overdue(Time now);

	/* `backend`, which keeps to a core, may use all. */
	void set_free(pid_t backend) const { keep_on(backend, cores_); }

	/* False once another has taken it over. */
	bool is_held(const Seat &seat) const { return places_[seat.place].turn == seat.turn; }
	int core_of(const Seat &seat) const { return places_[seat.place].core; }

	/* Moves the process that serves the seat's holder to its core, where it stays when
	 * the seat is given back. False when the holder has it no more, or the process
	 * cannot be moved. */
	bool bring(const Seat &seat, pid_t backend, bool is_there);

	/* The calling thread, to the seat's core; where it could be before, for
	 * stand_up(). */
	std::vector<int> sit(const Seat &seat) const;
	static void stand_up(const std::vector<int> &before) { keep_on(0, before); }

private:
	struct Place {
		int core;
		uint64_t turn = 0;
		bool taken = false;
		Time since;
		pid_t backend = 0; /* of who holds it */
	};

	std::vector<Place>::iterator best_free();    /* the end: none */
	std::vector<Place>::iterator longest_held(); /* while all are taken */
	void take_over(Place *place, Time now);

	std::vector<int> cores_;
	std::vector<Place> places_;
	bool first_preferred_ = false;
	unsigned turns_ = 0;
	SlowTurns slow_;
};

} /* namespace vecext::scheduling */
