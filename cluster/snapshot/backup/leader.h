/*
 * leader.h: a leader's work for a backup or a restore. Both calls run in the part's task, and throw model::Error.
 */
#pragma once

#include "snapshot/backup/part.h"

namespace vecext::snapshot::backup {

/* Takes the part from STARTED to CONFIRMED, and then sends the segments of each collection. */
void save_shards(const Context &context, const pb::Request &request, Part &part);

/* `archive` is the snapshot of that collection. */
void restore_shards(const Context &context, const pb::Collection &wanted, const files::BytesPtr &archive, Task &task);

} /* namespace vecext::snapshot::backup */
