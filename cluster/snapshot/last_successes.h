/*
 * last_successes.h: when this node last made a snapshot of each collection.
 *
 * The times are kept in a file, so that an alert about old snapshots outlasts a restart. The store
 * would know them too, but it may be far away. For one thread at a time.
 */
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace vecext::snapshot {

/* Seconds since 1970, by the collection's number. A name could pass on to a new collection. */
using SuccessTimes = std::map<uint64_t, int64_t>;

/* None if the file is missing; of a damaged one, what comes before the damage. */
SuccessTimes read_success_times(const std::string &storage_path);

/* A failure is only logged, since the snapshot is there. */
void write_success_times(const std::string &storage_path, const SuccessTimes &times);

} /* namespace vecext::snapshot */
