/*
 * launcher.h: the one process of a server that starts workers for the queue, and runs the duties.
 *
 * A preloaded library has it from the start. Otherwise the first request starts it, and it ends when it has had
 * nothing to do for two seconds. PostgreSQL restarts it after an error, a termination or a crash. It belongs to no
 * database, and holds no lock, pin or snapshot while it waits.
 */
#pragma once

#include "workers/budget.h"

namespace vecext::workers {

/* What a duty returns if the launcher may end. */
constexpr Milliseconds kNoMoreWork = PG_UINT32_MAX;

/* Work that needs a lasting process, such as holding shared memory. The launcher calls it whenever it wakes, in a
 * memory context that it resets afterwards. The duty must return soon, with the time until it is due again. */
using Duty = Milliseconds (*)();

/* In _PG_init. */
void define_duty(Duty duty);
void define_launcher();

/* Makes the launcher run its duties soon, and starts it if there is none. False if no slot is free for it. Publish the
 * work first. This never waits and raises no error. */
bool call_launcher();

/* The same, but it starts none. */
void wake_launcher();

} /* namespace vecext::workers */
