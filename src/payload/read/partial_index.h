/*
 * partial_index.h: the rows of is_null and is_empty, for which a payload index has no keys.
 *
 * A B-tree with `WHERE payload ~@ condition` holds exactly those rows, whatever its columns are.
 */
#pragma once

#include "payload/read/table.h"

namespace vecext::payload {

/* The index of the rows for which a leaf holds if it is `wanted`, or null. */
Relation partial_index_for(const PayloadTable &table, const filter::Condition &leaf);

/* Adds all its rows, and to `unseen` those that may be invisible. False if the budget is not enough. */
bool read_partial_index(PayloadTable &table, Relation index, double budget, RowSet &rows, RowSet &unseen);

} /* namespace vecext::payload */
