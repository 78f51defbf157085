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

} /* namespace vecext::collection */
