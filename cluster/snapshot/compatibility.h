/*
 * compatibility.h: whether a snapshot fits a collection. The checks read no point, and throw model::Error.
 */
#pragma once

#include "collection/catalog/stored_collection.h"
#include "snapshot/contents.h"

namespace vecext::snapshot {

/* While points move between shards, some are in two of them, and the ring is about to change. */
void require_no_migration(const model::CollectionMetadata &collection);

/* The names of the vectors, the sharding method and the number of shards. */
void check_settings(const CollectionContents &contents, const model::CollectionConfig &existing);

/* For a cluster, where a collection keeps its ring and its shard keys. Keys that it lacks must have free ids. */
void check_routing(const CollectionContents &contents, const model::CollectionMetadata &existing);

/* The sizes, distances and datatypes of the segments' vectors. */
void check_collection_segments(const CollectionContents &contents, const collection::StoredCollection &definition);
void check_shard_segments(const ShardsContents &shards, const collection::StoredCollection &definition);

} /* namespace vecext::snapshot */
