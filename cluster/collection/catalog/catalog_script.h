/*
 * catalog_script.h: the SQL that creates, changes and drops a collection: its rows in the catalog,
 * its tables, indexes and views. All functions are pure; Catalog runs a script as one transaction.
 */
#pragma once

#include "collection/catalog/stored_collection.h"
#include "postgres/lock_holders.h"

namespace vecext::collection {

/* Appended to the name of an index while it is built to replace another. */
inline constexpr char kNextIndex[] = "_next";

std::string create_script(const StoredCollection &collection);

/* Leads from any earlier form of the collection to a later one. It builds only the indexes of new
 * vectors and of new tables that are not bare; the caller builds the others. */
std::string alter_script(const StoredCollection &before, const StoredCollection &after);

/* Whether the peer only gains or loses replicas or shard keys, so that the next function may serve. */
bool can_views_wait(const StoredCollection &before, const StoredCollection &after);

/* Like alter_script(), but it waits for no reader. The views stay as they are, and the table of a lost replica stays
 * as a retired one. renew_views_script() does the rest. The view in qdrant reads no retired table meanwhile.
 * A new replica in `reused` gets its shard's retired table, without the rows. */
std::string alter_beside_readers_script(const StoredCollection &before, const StoredCollection &after,
										const std::vector<model::ShardId> &reused);

/* The statements for the columns and indexes of a table, to compare them. */
std::string whole_definition(const StoredCollection &collection);

/* Whether alter_script() would only raise the revision, and rewrite the rows of existing shards and replicas. */
bool alters_only_replicas(const StoredCollection &before, const StoredCollection &after);

/* Whether alter_script() locks the shards' tables. */
bool alters_tables(const StoredCollection &before, const StoredCollection &after);

/* What a change of vectors or payload indexes must lock, or a drop if `after` is another collection. Replicas that
 * come or go do not count, since they need not wait for readers. */
postgres::WantedLocks locks_for_change(const StoredCollection &before, const StoredCollection &after);

/* A successor, of create_from_staged_script(), takes the name and the views over. */
std::string drop_script(const StoredCollection &collection, const std::string &successor_script);

/* Points each alias at the collection of that number, or deletes it. */
std::string aliases_script(const std::map<std::string, std::optional<uint64_t>> &changes);

/* The parts of a shard's table, each by itself. `table` is without its schema. */
std::string columns_script(const StoredCollection &collection, const std::string &table);
std::string payload_indexes_script(const StoredCollection &collection, const std::string &table);
std::string vector_indexes_script(const StoredCollection &collection, const std::string &table);
std::string primary_key_script(const std::string &table);

/* A table that has all these parts and its points, but is not in the catalog yet. */
struct StagedTable {
	std::string name;
	uint64_t operation = 0, points = 0;
};
using StagedTables = std::map<model::ShardId, StagedTable>;

/* As create_script(), on a single node. Shards without a staged table are empty. */
std::string create_from_staged_script(const StoredCollection &collection, const StagedTables &staged,
									  const StoredCollection &predecessor = {});

/* `after` may differ in its ring and in added payload indexes. The view stays the same object, with
 * its privileges and all that depends on it. */
std::string replace_shards_script(const StoredCollection &before, const StoredCollection &after,
								  const StagedTables &staged);

/* On a peer. The exchange is an operation of that epoch, and the journal begins after it. */
std::string replace_replica_script(const StoredCollection &collection, model::ShardId shard, const StagedTable &staged,
								   uint64_t epoch);

} /* namespace vecext::collection */
