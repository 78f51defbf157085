/*
 * session_pause.h: how vecextd holds the sessions of its embedded server, so that a checkpoint can overtake them.
 *
 * A pause lasts while vecextd holds a read lock (fcntl) on all of kPauseFolder. So it also ends when vecextd dies.
 * The signal makes a process look at that lock, at its next check for interrupts. There it holds nothing that a
 * checkpoint needs. SIGSTOP would mostly stop a writer of WAL while it does.
 *
 * PostgreSQL does not use this signal, and a process without the extension's handler ignores it.
 */
#pragma once

#include <csignal>

namespace vecext {

inline constexpr int kPauseSignal = SIGWINCH;
inline constexpr char kPauseFolder[] = "pg_wal"; /* in the data directory */

} /* namespace vecext */
