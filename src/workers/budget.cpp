/*
 * budget.cpp: see budget.h.
 */
#include <algorithm>

#include "workers/budget.h"

extern "C" {
#include "miscadmin.h"
#include "postmaster/bgworker.h"
#include "utils/timestamp.h"
}

namespace vecext::workers {

Milliseconds clock_now()
{
	return static_cast<Milliseconds>(GetCurrentTimestamp() / 1000);
}

/* pg_upgrade drops databases and replaces files, so no worker may use them. */
int worker_slots()
{
	return IsBinaryUpgrade || !IsUnderPostmaster ? 0 : std::clamp(max_worker_processes / 2 - 1, 0, Budget::kMostSlots);
}

Slot *Budget::reserve_for_worker(JobKind kind, Milliseconds now)
{
	for (Slot &slot : slots()) {
		if (slot.state != SlotState::kFree)
			continue;
		last_ticket_ = last_ticket_ % PG_UINT32_MAX + 1;
		slot = {last_ticket_, 0, now, SlotState::kReserved, false, kind};
		return &slot;
	}
	return nullptr;
}

/* A session's helpers stay as long as its VACUUM, so they leave a slot to the queue. */
Slot *Budget::reserve_for_helper(Milliseconds now)
{
	const auto helpers = std::ranges::count_if(slots(), &Slot::is_helper);
	Slot *slot = helpers + 1 < worker_slots() ? reserve_for_worker(JobKind::kMerge, now) : nullptr;
	if (slot != nullptr)
		slot->is_helper = true;
	return slot;
}

Slot *Budget::find(Ticket ticket)
{
	for (Slot &slot : slots())
		if (slot.ticket == ticket && ticket != 0)
			return &slot;
	return nullptr;
}

void Budget::reap(Milliseconds now)
{
	constexpr Milliseconds kTimeToArrive = 30000;
	for (Slot &slot : slots())
		if ((slot.state == SlotState::kReserved && now - slot.reserved_at > kTimeToArrive) ||
			(slot.state == SlotState::kExiting && GetBackgroundWorkerTypeByPid(slot.pid) == nullptr))
			slot = {};
}

int Budget::count(SlotState state)
{
	return static_cast<int>(std::ranges::count(slots(), state, &Slot::state));
}

int Budget::count_workers(JobKind kind)
{
	const auto has_kind = [&](const Slot &slot) { return slot.is_worker() && slot.kind == kind; };
	return static_cast<int>(std::ranges::count_if(slots(), has_kind));
}

} /* namespace vecext::workers */
