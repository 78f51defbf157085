/*
 * shard_keys.h: the shard keys that the transaction has met, by the hashes that a PointName has of them.
 *
 * A read by ids asks the shards of all keys, and fails if one of them is down. With this, it can name its keys.
 */
#pragma once

#include "foreign/remote_read.h"

namespace vecext::foreign {

/* Like PointName(id, key), but the key is remembered until the transaction ends. */
PointName remembered_point(const IdBytes &id, rows::Field key);

/* A read of these points, which may also return their ids under each other's keys. It is in the current memory
 * context, and lacks its columns. `key_column` is empty for none. */
ReadRequest read_of_points(const RemoteTable &table, std::string_view key_column, std::span<const PointName> points);

/* For transaction.h. */
void forget_shard_keys();

} /* namespace vecext::foreign */
