/*
 * storage_upgrade.h: brings the extension and the catalog of an earlier release up to date.
 */
#pragma once

#include "postgres/pool.h"

namespace vecext::collection {

/* Does all of it in one transaction, or nothing. Throws for storage of a later release,
 * and where the extension is too old and cannot be updated. Payload indexes are only
 * marked as outdated; their collections rebuild them (collection_index.cpp). */
void upgrade_storage(postgres::Pool &pool);

/* The options of payload indexes. Every lookup reads GIN's whole pending list, and only the writes to a text index
 * gain from a long one. */
inline constexpr char kShortPendingList[] = "(gin_pending_list_limit = 64)";

} /* namespace vecext::collection */
