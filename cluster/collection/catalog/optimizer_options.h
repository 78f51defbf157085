/*
 * optimizer_options.h: turns a collection's optimizers_config into options of its tables and indexes.
 *
 * Qdrant's defaults set no option, and so leave the choice to PostgreSQL. docs/server/storage.md has the rules.
 */
#pragma once

#include "collection/catalog/stored_collection.h"

namespace vecext::collection {

bool have_same_options(const StoredCollection &a, const StoredCollection &b);

/* Alters those local relations that have other options. It removes only options that it has set, and not an
 * operator's. It blocks neither searches nor updates. "" if there is no table of our own. */
std::string optimizer_options_script(const StoredCollection &stored);

} /* namespace vecext::collection */
