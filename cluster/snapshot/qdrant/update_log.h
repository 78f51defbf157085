/*
 * update_log.h: a shard's write-ahead log. Updates that came while Qdrant made the snapshot are only here.
 *
 *   wal/closed-N       entries from number N on
 *   wal/open-K         further entries, by ascending K
 *   wal/first-index    {"ack_index": N}: the segments have all operations before N, and were flushed during or after N
 *
 * A file is "wal", a zero byte and a u32 seed. Each entry is a u64 length, that many bytes of CBOR,
 * (4 - length) mod 8 zero bytes, and a u32 CRC-32C of these three. The CRC's register begins as the
 * CRC before it, or the seed, with its bits reversed. A file ends at the first wrong CRC.
 */
#pragma once

#include <functional>

#include "snapshot/tar_index.h"
#include "snapshot/tar_writer.h"

namespace vecext::snapshot::qdrant {

/* The ack_index, or 0 without one. */
uint64_t last_flushed_update(const Folder &wal);

/* Visits the operations from number `first` on, each as JSON. The folder may be empty. */
void for_each_update(const Folder &wal, uint64_t first,
					 const std::function<void(uint64_t number, const std::string &json)> &visit);

/* Qdrant ignores an update whose number is below the point's version. So `next` must exceed all versions. */
void write_empty_update_log(TarWriter *archive, const std::string &wal, uint64_t next);

} /* namespace vecext::snapshot::qdrant */
