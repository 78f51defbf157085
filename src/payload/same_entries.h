/*
 * same_entries.h: whether the index entries of a row also describe its next version.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/execnodes.h"
}

namespace vecext::payload {

struct RowChange {
	TupleTableSlot *before, *after;
	AttrNumber column; /* of type jsonb; no other indexed column differs */
};

/* False if in doubt. The target's indexes must be open. It allocates in the current memory context. */
bool keeps_index_entries(const RowChange &change, const ResultRelInfo *target, EState *executor);

} /* namespace vecext::payload */
