/*
 * hot_updates.h: the setting vecext.hot_payload_updates.
 *
 * PostgreSQL adds an updated row to all indexes if any indexed column differs. A payload is one column, so a change
 * of any key would index the row's vectors and texts again. With the setting, the update is heap-only (HOT) if no
 * indexed field differs and the page has room.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

struct RowChange {
	TupleTableSlot *before, *after;
	AttrNumber column; /* of type jsonb; no other indexed column differs */
};

/* Whether the row's entries in all indexes of the target also describe its next version. */
using KeepsEntries = bool (*)(const RowChange &change, const ResultRelInfo *target, EState *executor);

/* Once, when the library is loaded. */
void define_hot_updates(KeepsEntries test);

/* Call it after the executor has started. */
void allow_hot_updates(const QueryDesc *query);

} /* namespace vecext::pg */
