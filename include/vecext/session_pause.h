/*
 * session_pause.h: how vecextd holds the sessions of its embedded server, so that a checkpoint can overtake them.
 *
 * A pause lasts while vecextd holds a read lock (fcntl) on kPauseFolder. So it also ends when vecextd dies.
 * The signal makes a process look at that lock, at its next check for interrupts. There it holds nothing that a
 * checkpoint needs. SIGSTOP would mostly stop a writer of WAL while it does.
 *
 * PostgreSQL does not use this signal, and a process without the extension's handler ignores it.
 */
#pragma once

#include <fcntl.h>

#include <csignal>

namespace vecext {

inline constexpr int kPauseSignal = SIGWINCH;
inline constexpr char kPauseFolder[] = "pg_wal"; /* in the data directory */

inline struct flock whole_file_lock(short type)
{
	struct flock lock = {};
	lock.l_type = type;
	lock.l_whence = SEEK_SET;
	return lock;
}

} /* namespace vecext */
