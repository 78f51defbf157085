/*
 * server_processes.h: the processes of a PostgreSQL on this machine, as /proc shows them.
 */
#pragma once

#include <sys/types.h>

#include <set>
#include <string>

namespace vecext::postgres {

/* Of a process with one thread. */
std::set<pid_t> children_of(pid_t pid);

/* Empty if the process has gone. */
std::string title_of(pid_t pid);

} /* namespace vecext::postgres */
