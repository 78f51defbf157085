/*
 * budget.h: the worker slots that vecext may fill, and who has them.
 *
 * vecext takes at most half of max_worker_processes. The launcher has one of these slots, and workers and merge
 * helpers share the others. A slot is reserved before its process is registered, and is free only when the postmaster
 * has reaped that process. A ticket names one reservation, so a process that comes too late finds no slot.
 *
 * The budget is a part of the shared state (shared_state.h), whose lock the caller holds.
 */
#pragma once

#include <span>

#include "workers/job.h"

namespace vecext::workers {

/* A clock that wraps. Only differences have a meaning. */
using Milliseconds = uint32;
Milliseconds clock_now();

/* 0 is no ticket. */
using Ticket = uint32;

enum class SlotState : uint8 { kFree, kReserved, kRunning, kExiting };

struct Slot {
	Ticket ticket;
	pid_t pid;
	Milliseconds reserved_at;
	SlotState state;
	bool is_helper;
	JobKind kind; /* of a worker */

	bool is_worker() const { return !is_helper && (state == SlotState::kReserved || state == SlotState::kRunning); }
};

/* The slots for workers and helpers. It is 0 if max_worker_processes is below 4. */
int worker_slots();

/* Zero bytes are a budget with all slots free. */
class Budget {
public:
	static constexpr int kMostSlots = 64;

	std::span<Slot> slots() { return {slots_, static_cast<size_t>(worker_slots())}; }

	/* Null if no slot is free. */
	Slot *reserve_for_worker(JobKind kind, Milliseconds now);
	Slot *reserve_for_helper(Milliseconds now);

	/* Null if the reservation has expired. */
	Slot *find(Ticket ticket);

	/* Frees the slots whose processes have ended, or have not come for half a minute. */
	void reap(Milliseconds now);

	int count(SlotState state);
	int count_workers(JobKind kind);

private:
	Ticket last_ticket_;
	Slot slots_[kMostSlots];
};

} /* namespace vecext::workers */
