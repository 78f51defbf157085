/*
 * process.h: figures of this process and its machine, read when asked for (/proc).
 */
#pragma once

#include <unistd.h>

#include <cstdint>
#include <optional>
#include <string>

namespace vecext::telemetry {

struct ProcessFigures {
	uint64_t threads = 0, open_mmaps = 0, max_mmaps = 0, open_fds = 0, max_fds = 0;
	uint64_t minor_page_faults = 0, major_page_faults = 0;
};

/* Of the allocator, in bytes. */
struct MemoryFigures {
	uint64_t active = 0, allocated = 0, metadata = 0, resident = 0, retained = 0;
};

ProcessFigures process_figures();
MemoryFigures memory_figures();

/* Memory of a process and those it has started, in bytes: a server of our own
 * among them. What they share counts once. */
uint64_t resident_bytes_of_family(pid_t root = getpid());

/* Where the kernel tells of control groups, of either version. */
struct ControlGroups {
	std::string folder = "/sys/fs/cgroup", membership = "/proc/self/cgroup";
};

/* Memory that the machine, our control group and those above it let us use. */
uint64_t memory_limit_bytes(const ControlGroups &groups = {});

/* How many processors these control groups let us keep busy, rounded up: their quota
 * of time, not which ones. Unset: no limit. */
std::optional<unsigned> processor_limit(const ControlGroups &groups = {});

struct DiskUsage {
	uint64_t total = 0, free = 0; /* bytes; 0 when unknown */
};

DiskUsage disk_usage(const std::string &path);

/* "kubernetes", "docker", "other" or "none". */
const char *container_runtime();

} /* namespace vecext::telemetry */
