/*
 * transfer_comments.h: the progress of transfers in words. They begin as Qdrant's, which scripts parse.
 */
#pragma once

#include "resharding/shard_jobs.h"
#include "replication/transfer_meter.h"

namespace vecext::dispatch {

/* `points` is the size of the shard. */
std::string comment_on(const replication::TransferMeter &meter, uint64_t points);
std::string comment_on(const resharding::RelayProgress &relay);

} /* namespace vecext::dispatch */
