/*
 * direct_read.cpp: see direct_read.h.
 *
 * It starts a statement without rows instead of calling the permission hook. The hook's users expect that an executor
 * is starting, but our functions also run in the planner.
 */
#include "pg/direct_read.h"

extern "C" {
#include "parser/analyze.h"
#include "tcop/tcopprot.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
}

namespace vecext::pg {

namespace {

/* It skips the rewriter, because a policy of the table may call the function that reports. */
void start_and_end(const char *sql)
{
	Query *query = parse_analyze_fixedparams(linitial_node(RawStmt, pg_parse_query(sql)), sql, nullptr, 0, nullptr);
	QueryDesc *statement = CreateQueryDesc(pg_plan_query(query, sql, 0, nullptr), sql, GetActiveSnapshot(),
										   InvalidSnapshot, None_Receiver, nullptr, nullptr, 0);
	ExecutorStart(statement, 0);
	ExecutorFinish(statement);
	ExecutorEnd(statement);
	FreeQueryDesc(statement);
}

} /* namespace */

void report_direct_read(Relation table, const Bitmapset *columns)
{
	if (ExecutorCheckPerms_hook == nullptr)
		return;
	MemoryContext caller =
		MemoryContextSwitchTo(AllocSetContextCreate(CurrentMemoryContext, "direct read", ALLOCSET_DEFAULT_SIZES));
	StringInfo names = makeStringInfo();
	for (int i = bms_next_member(columns, -1); i >= 0; i = bms_next_member(columns, i)) {
		const auto column = static_cast<AttrNumber>(i + FirstLowInvalidHeapAttributeNumber);
		const char *name =
			column == InvalidAttrNumber ? "*" : quote_identifier(get_attname(RelationGetRelid(table), column, false));
		appendStringInfo(names, "%s%s", names->len > 0 ? ", " : "", name);
	}
	const char *source =
		quote_qualified_identifier(get_namespace_name(RelationGetNamespace(table)), RelationGetRelationName(table));
	start_and_end(psprintf("SELECT %s FROM ONLY %s WHERE false", names->data, source));
	MemoryContextDelete(MemoryContextSwitchTo(caller));
}

} /* namespace vecext::pg */
