/*
 * staged_shards.h: tables that are filled beside a collection, and then become its shards at once.
 *
 * They are named staged_TOKEN_sSHARD, and the catalog does not know them. So no request sees them, and
 * a crash loses nothing: the next start drops them.
 */
#pragma once

#include "collection/catalog/catalog_script.h"
#include "collection/metadata/metadata_change.h"

namespace vecext::collection {

/* What staged tables bring along that a request to create a collection cannot say. */
struct Amendment {
	std::optional<model::CollectionParamsDiff> params{};
	std::map<std::string, model::PayloadFieldSchema> fields{}; /* a path that has an index keeps it */
	std::optional<model::RingVersion> ring{};
	std::vector<std::string> lists{}; /* the vectors whose graphs would be too large */
};

model::CollectionMetadata amended(model::CollectionMetadata collection, const Amendment &amendment,
								  const ChangeRules &rules);

/* `definition` with lists for the vectors that have them in `now`. */
StoredCollection with_lists_of(StoredCollection definition, const model::CollectionMetadata &now);

class StagedShards {
public:
	/* Creates a table without indexes for each shard. `definition` has the columns and indexes. */
	StagedShards(std::shared_ptr<postgres::Pool> pool, StoredCollection definition,
				 const std::vector<model::ShardId> &shards);
	~StagedShards(); /* drops those that have not become shards; close their connections first */

	StagedShards(const StagedShards &) = delete;
	StagedShards &operator=(const StagedShards &) = delete;

	const StagedTables &tables() const { return tables_; }
	std::string table(model::ShardId shard) const; /* with its schema */

	/* The steps after a table is loaded, in this order. Of rows with one id, the highest version stays. */
	void add_primary_key(postgres::Connection &connection, model::ShardId shard) const;
	void index_payloads(postgres::Connection &connection, model::ShardId shard) const;
	void index_vectors(postgres::Connection &connection, model::ShardId shard) const;
	void finish(postgres::Connection &connection, model::ShardId shard, uint64_t operation);

	/* Gives the tables that are still staged the lists that their collection has got meanwhile. False if it has none. */
	bool follow_lists(postgres::Connection &connection, const model::CollectionMetadata &now);

	/* Whether the tables have the columns and indexes that this collection wants. */
	bool fit(const StoredCollection &wanted) const;

	/* As the catalog has them once the tables have become shards. */
	std::vector<shard::ShardState> counters_after(std::vector<shard::ShardState> before) const;

private:
	const std::shared_ptr<postgres::Pool> pool_;
	StoredCollection definition_;
	StagedTables tables_;
};

/* At the start, while there are no StagedShards. */
void drop_abandoned_tables(postgres::Pool &pool);

} /* namespace vecext::collection */
