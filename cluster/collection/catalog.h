/*
 * catalog.h: what PostgreSQL knows of collections: the tables of schema
 * qdrant_storage, and a view for each collection in schema qdrant.
 * docs/sidecar-storage.md describes both.
 *
 * A change of the catalog and of the tables that it speaks of is one transaction, carried
 * out once though its connection is lost (postgres/transaction.h), and only by the sidecar
 * that owns the database: the last that started. What has lost it, while PostgreSQL was
 * away perhaps, gets kStorageLocked from every session that it opens and every change.
 */
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/cluster_state.h"
#include "model/collection_config.h"
#include "model/payload_index.h"
#include "model/quota.h"
#include "postgres/pool.h"
#include "shard/local_shard.h"

namespace vecext::collection {

struct StoredVector {
	std::string name, column;
	std::string index; /* as index_sql() wrote the index that is there; "" for none */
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
};

class Catalog {
public:
	/* `node_id`: by which it is known as the database's owner. */
	Catalog(std::shared_ptr<postgres::Pool> pool, std::string node_id);

	/* Creates the extension and the catalog where they are missing, and upgrades both. */
	void install();

	/* Throws kStorageLocked while sessions of another sidecar are in the database:
	 * two would count each other's operations and points wrongly. Waits a while
	 * for those of one that has just died. */
	void refuse_other_sidecars();

	/* After install(). From now on every new session of the pool is checked. */
	void take_ownership();

	std::vector<StoredCollection> load();
	std::optional<StoredCollection> load(uint64_t number);
	std::map<std::string, uint64_t> load_aliases(); /* to numbers of collections */

	/* Tables, indexes and view of a new collection. */
	StoredCollection create(const std::string &name, const model::CollectionConfig &config);
	void drop(const StoredCollection &collection);
	void save_config(uint64_t number, const model::CollectionConfig &config);

	/* Points each alias at the collection of that number, or deletes it. */
	void change_aliases(const std::map<std::string, std::optional<uint64_t>> &changes);

	/* The name of a new vector's column; the config comes with it. */
	StoredVector add_vector(const StoredCollection &collection, const std::string &name);
	void drop_vector(const StoredCollection &collection, const StoredVector &vector);
	void save_vector_index(uint64_t number, const StoredVector &vector);

	std::string next_index_suffix(uint64_t number);
	void save_payload_index(uint64_t number, const std::string &path, const shard::PayloadIndex &index);
	void delete_payload_index(uint64_t number, const std::string &path);

	/* The node's quota; unset until one is saved. */
	std::optional<model::QuotaConfig> load_quota();
	void save_quota(const model::QuotaConfig &config);

private:
	struct Tables {
		postgres::Result collections, vectors, payload_indexes, shards;
	};
	Tables read_tables();

	using Work = std::function<void(postgres::Connection &)>;
	void change(const Work &work);
	void run(const std::string &script); /* change() of it */

	std::shared_ptr<postgres::Pool> pool_;
	std::string node_id_;
};

/* Throws kStorageLocked when the database is another node's. */
void require_ownership(postgres::Connection &connection, const std::string &node_id,
					   postgres::Deadline deadline = postgres::kNoDeadline);

/* What follows the table in CREATE INDEX for a payload field. */
std::string payload_index_definition(const std::string &path, const model::PayloadFieldSchema &schema);

/* The name of the vector's index on a shard's table. */
std::string vector_index_name(const std::string &table, const StoredVector &vector);

shard::VectorColumn vector_column(const model::CollectionConfig &config, const StoredVector &vector);

} /* namespace vecext::collection */
