/*
 * view_plans.cpp: see view_plans.h.
 */
#include "foreign/view_plans.h"

extern "C" {
#include "storage/sinval.h"
#include "utils/memutils.h"
}

namespace vecext::foreign {

namespace {

List *&tables_planned_for(PlanSource source)
{
	static List *tables[2];
	return tables[static_cast<size_t>(source)];
}

} /* namespace */

void note_plan(Oid table, PlanSource source)
{
	MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
	tables_planned_for(source) = list_append_unique_oid(tables_planned_for(source), table);
	MemoryContextSwitchTo(before);
}

/* Other sessions keep their plans, and this one those of other tables. */
void renew_plans(Oid table, PlanSource source)
{
	List *&tables = tables_planned_for(source);
	if (!list_member_oid(tables, table))
		return;
	tables = list_delete_oid(tables, table);
	SharedInvalidationMessage message{};
	message.rc = {SHAREDINVALRELCACHE_ID, MyDatabaseId, table};
	LocalExecuteInvalidationMessage(&message);
}

void renew_all_plans(PlanSource source)
{
	while (tables_planned_for(source) != NIL)
		renew_plans(linitial_oid(tables_planned_for(source)), source);
}

} /* namespace vecext::foreign */
