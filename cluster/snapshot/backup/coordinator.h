/*
 * coordinator.h: writes and restores a backup of all collections and aliases. README.md has the protocol.
 */
#pragma once

#include "snapshot/backup/job.h"
#include "snapshot/new_archive.h"
#include "snapshot/tar_index.h"

namespace vecext::snapshot::backup {

/* One attempt, which may throw Disturbed. `stamp` is for the names of the inner snapshots. */
void write(Service &service, const std::string &stamp, Task &task, NewArchive *sink);

/* Checks everything first. After a later failure, each shard has its old points or the backup's. */
void restore(Service &service, const Entry &archive, Task &task);

} /* namespace vecext::snapshot::backup */
