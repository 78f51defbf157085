/*
 * storage_guard.h: keeps a DROP from destroying collections that it does not name.
 *
 * The tables of vecextd have a schema of their own, but their ids and vectors have the extension's types.
 * Dropping the extension, or the schema that holds it, would drop those columns.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::guards {

inline constexpr char kStorageSchema[] = "qdrant_storage";

/* Raises an error if DROP SCHEMA, DROP EXTENSION or DROP OWNED is about to do so. `schema` holds the extension. */
void refuse_loss_of_collections(Oid extension, Oid schema, const Node *command);

} /* namespace vecext::guards */
