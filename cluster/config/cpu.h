/* cpu.h: Qdrant's settings that limit the CPU of searches, updates and index builds. */
#pragma once

#include "config/reader.h"

namespace vecext::config {

/* Call it after the sections `storage` and `postgres` were read. Throws ConfigError. */
void read_cpu_limits(Layers &layers, const char *const *environment, Loaded &loaded);

/* The embedded server's max_parallel_maintenance_workers; unset if no setting limits it. */
std::optional<int> maintenance_workers(const CpuSettings &cpu, int cores);

} /* namespace vecext::config */
