/*
 * catalog_views.h: the SQL of a collection's views in the schemas qdrant and qdrant_local. All functions are pure.
 *
 * A view in qdrant shows each point once, or raises an error. On a peer with the schema qdrant_remote, it reads and
 * writes the foreign table there (src/foreign/README.md). On a single node it takes writes by view_writes.h.
 */
#pragma once

#include "collection/catalog/catalog_script.h"

namespace vecext::collection {

/* For a renewal that can be tried again later. New readers queue behind an attempt, so it is short. */
inline constexpr char kViewLockLimit[] = "SET LOCAL lock_timeout = '100ms';";

/* Interim views are replaced again in the same transaction. */
enum class Views : uint8_t { kInterim, kFinal };

/* Replaces the views that `before` has. They keep their grants, their options and the users' views on them.
 * It fails if a user's object needs a column that goes, or has the name of a new view. */
std::string views_script(const StoredCollection &before, const StoredCollection &after, const StagedTables &staged = {},
						 Views stage = Views::kFinal);

/* The same, whichever tables the views have now. It then drops the retired tables. */
std::string renew_views_script(const StoredCollection &collection);

/* A retired table has outlived its replica, because a reader held it. No view may use it any more. */
std::string drop_retired_tables_script(const StoredCollection &collection);
std::string retired_shards_query(uint64_t collection);

/* Makes sessions choose again between the local tables and the wrapper. It waits for no reader. */
std::string replan_script(const StoredCollection &collection);

std::string drop_views_script(const StoredCollection &collection);

/* Creates the functions that a peer's views call. */
std::string view_check_script();

/* The numbers of the collections with a view that a version before 0.3.0 has written, that does not fit
 * the presence of qdrant_remote, or that lacks a table. Also those with a retired table. */
std::string outdated_views_query();

} /* namespace vecext::collection */
