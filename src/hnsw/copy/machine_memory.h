/*
 * machine_memory.h: how much memory the machine and the server's control groups have left.
 *
 * A control group that runs out of memory kills a process instead of refusing it. So copies look first.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::hnsw {

/* Bytes, each the least of the machine and its groups. The page cache counts as available. */
struct MachineMemory {
	uint64 total, available;
};

/* Reads /proc and /sys/fs/cgroup, of version 1 or 2. What cannot be read sets no limit.
 * `root` is put before these paths; it is empty except in tests. */
MachineMemory read_machine_memory(const char *root);

} /* namespace vecext::hnsw */
