/*
 * refusals.h: what the API does not do to an attached table. Each error names the SQL to use instead.
 *
 * The functions do nothing for an ordinary collection.
 */
#pragma once

#include "collection/catalog/stored_collection.h"
#include "collection/metadata/metadata_change.h"

namespace vecext::collection {

void refuse_drop_of_table(const StoredCollection &stored);
void refuse_snapshot_of_table(const StoredCollection &stored);
void refuse_rows_of_table(const StoredCollection &stored); /* through the foreign data wrapper */

/* Lets strict mode and metadata pass, and a payload index that the schema already has. */
void refuse_edit_of_table(const StoredCollection &stored, const CollectionEdit &edit);

} /* namespace vecext::collection */
