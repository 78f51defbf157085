/*
 * view_writes.h: the trigger by which SQL writes a collection of a single node, in the caller's transaction.
 *
 * It must not lock the row in qdrant_storage.shards, which every update of the API needs. So it appends the change of
 * the count to sql_writes, and LocalShard::fold_sql_writes() moves that over. All functions are pure.
 */
#pragma once

#include "collection/catalog/stored_collection.h"

namespace vecext::collection {

/* Creates or replaces the trigger and its function. It does nothing on a peer, or with an extension before 0.3.0. */
std::string view_writes_script(const StoredCollection &collection);

std::string end_view_writes_script(uint64_t collection);  /* it waits for the transactions that have written */
std::string drop_view_writes_script(uint64_t collection); /* the same, and forgets their counts */

/* For all shards, before they are opened. */
std::string fold_view_writes_script();

/* The numbers of the collections that have the function, and of those that lack a working trigger. */
std::string writable_views_query();
std::string unwritable_views_query();

} /* namespace vecext::collection */
