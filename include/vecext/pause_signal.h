/*
 * pause_signal.h: how vecextd slows down the sessions of its embedded server, so that a checkpoint can overtake them.
 *
 * A process that gets the signal sleeps for a moment, unless that is likely to hold up a checkpoint. So the sender
 * repeats the signal for as long as the pause is to last. SIGSTOP would mostly stop a writer of WAL at such a point.
 * PostgreSQL does not use this signal, and a process without the extension's handler ignores it.
 */
#pragma once

#include <chrono>
#include <csignal>

namespace vecext {

inline constexpr int kPauseSignal = SIGWINCH;
inline constexpr std::chrono::milliseconds kPauseTime{40};
inline constexpr std::chrono::microseconds kBetweenPauseSignals{80};

/* A sleeper may hold a spinlock. Each signal ends a sleep of those who wait for it, and PostgreSQL panics after a
 * thousand. So a process uses this much CPU time before it sleeps again. */
inline constexpr std::chrono::microseconds kWorkBetweenPauses{50};
static_assert(kPauseTime / kBetweenPauseSignals <= 1000 / 2);

} /* namespace vecext */
