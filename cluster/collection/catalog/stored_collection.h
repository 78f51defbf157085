/*
 * stored_collection.h: a collection as this node stores it: its metadata, the shards that have
 * a table here, and the indexes that are built. No function does I/O.
 */
#pragma once

#include "model/cluster_state.h"
#include "shard/local_shard.h"

namespace vecext::collection {

/* The key version of a payload index that has no keys yet. */
inline constexpr int kNotBuilt = 0;

struct StoredVector {
	std::string name, column;
	std::string index;        /* as index_sql() wrote the index that is there; "" for none */
	bool was_scanned = false; /* by a search, for lack of an index; not stored */
};

struct StoredCollection {
	uint64_t number = 0;
	std::string name;
	model::CollectionConfig config;
	std::vector<StoredVector> vectors;
	std::map<std::string, shard::PayloadIndex> payload_indexes;
	std::vector<shard::ShardState> shards; /* those with a table here, as they were when loaded */
	model::Placement placement;            /* of all shards; empty on a single node, which has them all */
	model::RingVersion ring = model::RingVersion::kOriginal;
	uint32_t last_column = 0, last_index = 0;
	model::Revision revision = 0; /* of the metadata that the tables follow */
	model::Sharding sharding{};
	std::shared_ptr<const shard::AttachedTable> attached{}; /* null if the tables are our own */
};

model::CollectionMetadata metadata_of(const StoredCollection &stored);

/* What `self` stores of a new collection. Its tables are empty, so all indexes are built. */
StoredCollection new_collection(const model::CollectionMetadata &wanted, model::PeerId self);

/* `before` with the wanted metadata. Existing indexes stay as they are built, a new vector has
 * its index, and a new payload index is kNotBuilt. Tables come and go with the replicas of `self`. */
StoredCollection changed_collection(const StoredCollection &before, const model::CollectionMetadata &wanted,
									model::PeerId self);

/* While indexing is paused, takes the graphs from the vectors that `before` lacks. Not for a recovery,
 * whose tables must have the graphs that the other shards may have. */
void put_off_new_indexes(const StoredCollection &before, StoredCollection *after);

/* Throws if `self` lacks the table of an active replica. An empty one would pass for the lost one. */
void refuse_lost_tables(const StoredCollection &before, const model::CollectionMetadata &wanted, model::PeerId self);

/* As much of `wanted` as needs no new table of `self`. A shard that needs one keeps its old replicas. A new shard key
 * that needs one is left out. */
model::Placement placement_without_new_tables(const StoredCollection &before, model::Placement wanted,
											  model::PeerId self);

/* Null when it has no such table, column or suffix. */
const shard::ShardState *find_table(const StoredCollection &stored, model::ShardId shard, model::Stamp stamp);
const StoredVector *find_column(const StoredCollection &stored, const std::string &column);
const shard::PayloadIndex *find_payload_index(const StoredCollection &stored, const std::string &suffix);

/* An index that is not built as the metadata asks. */
struct MissingIndex {
	std::string task;       /* its name in GET .../optimizations */
	std::string subject;    /* for the log */
	std::string definition; /* what follows the table in CREATE INDEX; "" for no index */
};

/* By what follows the table's name in the index's name: "v1", "p3". */
std::map<std::string, MissingIndex> missing_indexes(const StoredCollection &stored);
std::map<std::string, std::string> table_indexes(const StoredCollection &stored); /* definitions for a new table */
void mark_as_built(const std::string &suffix, const MissingIndex &index, StoredCollection *stored);

/* What follows the table in CREATE INDEX for a payload field. */
std::string payload_index_definition(const std::string &path, const model::PayloadFieldSchema &schema);

/* The definitions of all that a payload index is made of, by their suffixes. */
std::map<std::string, std::string> field_indexes(const std::string &path, const shard::PayloadIndex &index);

/* The name of the vector's index on a shard's table. */
std::string vector_index_name(const std::string &table, const StoredVector &vector);

/* The same for any index, also of an attached table. If that has none, it is a name that nothing has. */
std::string index_of(const StoredCollection &stored, const std::string &table, const std::string &suffix);

shard::ShardSchema schema_of(const StoredCollection &stored);

shard::VectorColumn vector_column(const model::CollectionConfig &config, const StoredVector &vector);

} /* namespace vecext::collection */
