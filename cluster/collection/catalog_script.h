/*
 * catalog_script.h: the SQL that creates, changes and drops a collection: its rows in the catalog,
 * its tables, indexes and views. All functions are pure; Catalog runs a script as one transaction.
 */
#pragma once

#include "collection/stored_collection.h"

namespace vecext::collection {

/* Appended to the name of an index while it is built to replace another. */
inline constexpr char kNextIndex[] = "_next";

std::string create_script(const StoredCollection &collection);

/* Leads from any earlier form of the collection to a later one with the same local shards. It
 * builds only the indexes of new vectors; the caller builds the others. */
std::string alter_script(const StoredCollection &before, const StoredCollection &after);

/* Whether alter_script() locks the shards' tables. */
bool alters_tables(const StoredCollection &before, const StoredCollection &after);

std::string drop_script(const StoredCollection &collection);

} /* namespace vecext::collection */
