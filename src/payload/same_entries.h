/*
 * same_entries.h: whether the index entries of a row also describe its next version.
 */
#pragma once

#include "pg/storage/hot_updates.h"

namespace vecext::payload {

/* False if in doubt. The target's indexes must be open. It allocates in the current memory context. */
bool keeps_index_entries(const pg::RowChange &change, const ResultRelInfo *target, EState *executor);

} /* namespace vecext::payload */
