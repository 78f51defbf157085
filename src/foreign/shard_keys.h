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

/* The result is in the current memory context. It also covers the points' ids under each other's keys. */
IdsUnderKeys ids_under_keys(std::span<const PointName> points);

/* A read of these points, in the current memory context. It lacks its columns. `key_column` is empty for none. */
ReadRequest read_of_points(const RemoteTable &table, std::string_view key_column, const IdsUnderKeys &points);

/* For transaction.h. */
void forget_shard_keys();

} /* namespace vecext::foreign */
