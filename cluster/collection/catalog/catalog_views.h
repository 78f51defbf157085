/*
 * catalog_views.h: the SQL of a collection's views in the schemas qdrant and qdrant_local. All functions are pure.
 *
 * No view takes writes. One in qdrant shows each point once, or raises SQLSTATE 55000.
 */
#pragma once

#include "collection/catalog/catalog_script.h"

namespace vecext::collection {

/* Replaces the views that `before` has. They keep their grants, their options and the users' views on them.
 * It fails if a user's object needs a column that goes, or has the name of a new view. */
std::string views_script(const StoredCollection &before, const StoredCollection &after,
						 const StagedTables &staged = {});

std::string drop_views_script(const StoredCollection &collection);

/* Creates the function that a peer's views call. */
std::string view_check_script();

/* The numbers of the collections with a view that a version before 0.3.0 has written. */
std::string outdated_views_query();

} /* namespace vecext::collection */
