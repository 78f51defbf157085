/*
 * listing.h: the rows of a scan's payload conditions, for pg/filter_rows.h.
 *
 * It uses the indexes of all conditions, where the planner often takes one. It is also several times as fast
 * as a bitmap scan of GIN, and it can give up early.
 */
#pragma once

#include "pg/filter_rows.h"

namespace vecext::payload {

pg::Listed list_matching_rows(const pg::RowListing &listing);

} /* namespace vecext::payload */
