/*
 * interrupts.h: how long work learns that its caller has something else to do.
 *
 * In a PostgreSQL backend that is to look after signals, most of which do not end the
 * query. Both functions are called on the thread that called for the work, must not leave
 * by exception or longjmp, and may end the process; null stands for never.
 */
#pragma once

namespace vecext {

struct Interrupts {
	/* Whether there is something to do. Asked at least every 50 ms while threads are at work. */
	bool (*pending)(void *context) = nullptr;
	/* Does it, while no other thread works; true ends the work. */
	bool (*process)(void *context) = nullptr;
	void *context = nullptr;

	bool are_pending() const { return pending != nullptr && pending(context); }
	/* For work by one thread: true ends it. */
	bool check() const { return are_pending() && process(context); }
};

} /* namespace vecext */
