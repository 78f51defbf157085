/*
 * session_pause.h: how vecextd holds the sessions of its embedded server, so that a checkpoint can overtake them.
 *
 * vecextd keeps a read lock (fcntl) on a range of kPauseFolder. A session waits while the number of free bytes on that
 * disk lies in the range. So no wait outlasts vecextd.
 *
 *  - For a pause, the range is everything.
 *  - Otherwise it ends somewhat below the free space that vecextd saw last. So sessions cannot fill the disk while
 *    vecextd waits for a CPU.
 *
 * The signal makes a session test the lock. Linux sends it for each new segment (F_NOTIFY), and vecextd during a pause.
 * The session then waits at its next check for interrupts, where it holds nothing that a checkpoint needs. SIGSTOP
 * would mostly stop a writer of WAL while it does.
 *
 * PostgreSQL does not use this signal, and a process without the extension's handler ignores it.
 */
#pragma once

#include <csignal>

namespace vecext {

inline constexpr int kPauseSignal = SIGWINCH;
inline constexpr char kPauseFolder[] = "pg_wal";                  /* in the data directory */
inline constexpr char kPauseVariable[] = "VECEXT_SESSION_PAUSES"; /* set in the environment of an embedded server */
inline constexpr char kUnpausedApplication[] = "vecextd_brake";   /* it counts only for the first superuser */

} /* namespace vecext */
