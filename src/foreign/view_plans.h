/*
 * view_plans.h: renews a session's plans of a peer's views around a transaction's writes.
 *
 * A plan that reads the local tables (local_reads.h) cannot show pending writes. One that was made for those should
 * not outlast them, because it lacks the transaction's snapshot.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::foreign {

enum class PlanSource : uint8_t { kLocalTables, kWrapperForWrites };

/* `table` is the view's foreign table. */
void note_plan(Oid table, PlanSource source);

/* Does nothing unless the table has such a plan. It reads no catalog. */
void renew_plans(Oid table, PlanSource source);
void renew_all_plans(PlanSource source);

} /* namespace vecext::foreign */
